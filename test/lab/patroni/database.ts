/**
 * Patroni and PostgreSQL on three hosts, and etcd on the same ones.
 */
import { fileURLToPath } from "node:url";
import { installCertificates } from "../certificates.ts";
import type { Hosts } from "../hosts.ts";
import { CLIENT, type Database } from "../three-nodes/database.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { until } from "../until.ts";
import type { Variant } from "../variant.ts";
import { CONFIG, configurationOf, SECRETS, selectPaths, UNIT_ENVIRONMENT, usesQuorumCommit } from "./configuration.ts";
import { MEMBERS, type Member, SCOPE } from "./hosts.ts";
import { otherLayout } from "./other-layout.ts";

export const LONG = { deadlineMs: 120_000 };
/** Patroni gives up a lost leader after 30 s (ttl); an election and copies that catch up take additional time. */
const FOLLOW_WITHIN_MS = 5 * 60_000;

const here = (name: string) => fileURLToPath(new URL(name, import.meta.url));

export const patroni = (variant: Variant): Database =>
  variant.layout === "other" ? { ...packaged(variant), ...otherLayout(variant, ask) } : packaged(variant);

const packaged = (variant: Variant): Database => ({
  product: "patroni",
  cluster: SCOPE,
  says: "Patroni and PostgreSQL, and a client that writes all the time",
  nodes: MEMBERS,
  packages: ["sudo", "patroni", "postgresql", "python3-etcd", "python3-psycopg2", "etcd-server"],
  prepare: here("prepare.sh"),
  unit: "patroni",
  typed: "postgres\n",
  writer: here("writer.py"),
  clusterFile: async () => formatClusterFile(MEMBERS, selectPaths(variant)),

  async create(hosts) {
    if (variant.tls) await installCertificates(hosts, { group: "postgres" });
    await Promise.all(MEMBERS.map((host) => configure(hosts, host, variant)));
    // All at once: a new store elects no leader without a majority of its members. It comes up at boot; the database is left to Muster.
    await Promise.all(MEMBERS.map((host) => hosts.run(host, ["systemctl", "enable", "--now", "etcd"], LONG)));
    await revive(hosts);
    if (variant.tls && !variant.layout) await ask(hosts, "create user muster password 'monitor' in role pg_monitor");
  },

  revive,

  // The lead has moved, and the new leader writes alone for a while: until it notices that the store has no majority.
  async losePower(hosts) {
    const from = await findLeader(hosts);
    const [to = "pg-1", ...others] = MEMBERS.toSorted((a, b) => Number(a === from) - Number(b === from));
    await until("the lead has moved", FOLLOW_WITHIN_MS, async () => {
      if ((await findLeader(hosts)) === from)
        await runAsPostgres(hosts, to, `${PATRONICTL} switchover --candidate ${to} --force`);
      return (await findLeader(hosts)) === to;
    });
    await untilAllFollow(hosts);
    await untilItWrites(hosts);
    await Promise.all(others.map((host) => hosts.crash(host)));
    if (!usesQuorumCommit(variant)) await untilItWrites(hosts);
    await hosts.crash(to);
  },

  inStep,

  held: async (hosts) => new Set((await ask(hosts, "select number from writes")).split("\n")),

  leader: findLeader,

  async readVersion(hosts) {
    const own = (await hosts.run("pg-1", ["patroni", "--version"], LONG)).split(" ")[1];
    const server = (await hosts.run("pg-1", [`${selectPaths(variant).programs}/postgres`, "--version"])).split(" ")[2];
    return `Patroni ${own}, PostgreSQL ${server}${usesQuorumCommit(variant) ? ", quorum commit" : ""}`;
  },

  // On no known port, and read-only: the copies must stay as the stop left them.
  async startOutsideUnit(hosts, host) {
    const { programs, data } = selectPaths(variant);
    const control = `${programs}/pg_ctl -D ${data} -l /tmp/by-hand.log`;
    await runAsPostgres(hosts, host, `${control} -o '-p 5599 -c default_transaction_read_only=on' start`);
    return () => runAsPostgres(hosts, host, `${control} stop`);
  },
});

export const PATRONICTL = `patronictl -c ${CONFIG}`;

/** A shell command, with the REST API's login if there is one. */
export const runAsPostgres = (hosts: Hosts, host: string, line: string): Promise<string> =>
  hosts.run(
    host,
    ["su", "postgres", "-c", `cd; set -a; [ ! -e ${UNIT_ENVIRONMENT} ] || . ${UNIT_ENVIRONMENT}; ${line}`],
    LONG,
  );

export const formatClusterFile = (members: readonly string[], options: object): string => `cluster: ${SCOPE}
product: patroni
nodes:
${members.map((host) => `  ${host}: { roles: [member], member: ${host} }\n`).join("")}options: ${JSON.stringify({ scope: SCOPE, ...options })}
`;

async function revive(hosts: Hosts): Promise<void> {
  await Promise.all(MEMBERS.map((host) => hosts.run(host, ["systemctl", "start", "etcd", "patroni"], LONG)));
  await untilAllFollow(hosts);
}

async function inStep(hosts: Hosts): Promise<boolean> {
  return (await ask(hosts, "select count(*) from pg_stat_replication where state = 'streaming'")) === "2";
}

export async function findLeader(hosts: Hosts): Promise<string> {
  const address = await ask(hosts, "select host(inet_server_addr())");
  return MEMBERS.find((member) => hosts.address(member) === address) ?? "";
}

const untilAllFollow = (hosts: Hosts) =>
  until("both replicas receive what the leader writes", FOLLOW_WITHIN_MS, () => inStep(hosts));

/** Asks the member that takes writes; empty if none does. */
export async function ask(hosts: Hosts, sql: string, port = 5432): Promise<string> {
  const leader = `host=${MEMBERS.map(hosts.address).join(",")} port=${port} user=postgres password=postgres dbname=postgres connect_timeout=3 target_session_attrs=read-write`;
  return (await hosts.exec(CLIENT, ["psql", leader, "-Atc", sql], LONG)).stdout.trim();
}

async function configure(hosts: Hosts, host: Member, variant: Variant): Promise<void> {
  for (const [path, content] of Object.entries(configurationOf(host, hosts.address, variant)))
    await hosts.write(host, path, content);
  if (variant.tls && !variant.layout) await hosts.run(host, ["chmod", "600", ...Object.keys(SECRETS)]);
  await hosts.run(host, ["chown", "-R", "postgres:", "/etc/patroni", "/var/lib/postgresql"]);
}
