/** A MongoDB replica set on three hosts. */
import { fileURLToPath } from "node:url";
import type { Hosts } from "../hosts.ts";
import { CLIENT, type Database } from "../three-nodes/database.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { until } from "../until.ts";
import type { Variant } from "../variant.ts";
import { chooseLayout, configureHosts, LOGIN, SERVER } from "./configuration.ts";

export const NODES = ["mongo-1", "mongo-2", "mongo-3"];
export const LONG = { deadlineMs: 4 * 60_000 };
export const HELLO = { hello: 1 };

export function mongodb(variant: Variant): Database {
  const { tls, layout, server = "8.3" } = variant;
  const { unit, port } = chooseLayout(variant);
  const database: Database = {
    product: "mongodb",
    cluster: "docs",
    says: "a MongoDB replica set, and a client that writes with w:1 all the time",
    nodes: NODES,
    packages: ["python3-pymongo"],
    conda: [`mongodb=${server}`, "mongo-tools"],
    servers: ["5.0", "6.0", "7.0", "8.0", "8.3"],
    unit,
    writer: fileURLToPath(new URL("writer.py", import.meta.url)),
    clusterFile: async () => writeClusterFile("member"),

    async create(hosts) {
      await configureHosts(hosts, NODES, variant);
      await runSystemctl(hosts, "start", NODES, unit);
      await Promise.all(NODES.map((host) => send(hosts, host, HELLO, "isreplicaset")));
      const members = NODES.map((host, _id) => ({
        _id,
        host: layout === "other" ? `${hosts.address(host)}:${port}` : host,
      }));
      await send(hosts, "mongo-1", { replSetInitiate: { _id: "docs", members } });
      await database.revive(hosts);
      if (tls) await createUsers(hosts, !layout);
    },

    readVersion: async (hosts) =>
      `MongoDB ${/[\d.]+/.exec(await hosts.run("mongo-1", ["/opt/conda/bin/mongod", "--version"], LONG))?.[0]}`,

    // On another port, so that only its process shows it.
    async startOutsideUnit(hosts, host) {
      const properties = ["--unit=by-hand", "--collect", "--uid=mongodb", "--service-type=exec"];
      await hosts.run(host, ["systemd-run", ...properties, ...SERVER, "--port=27117"]);
      return () => hosts.run(host, ["systemctl", "stop", "by-hand"], LONG);
    },

    async revive(hosts) {
      await runSystemctl(hosts, "start", NODES, unit);
      for (const host of NODES) await send(hosts, host, HELLO, "setName");
      await hosts.exec(CLIENT, ["lab-mongo", NODES.join(","), '{"replSetFreeze": 0}'], LONG);
      await send(hosts, "mongo-1", HELLO, '"primary"');
      await until("all members follow one primary", LONG.deadlineMs, () => database.inStep(hosts));
    },

    // Alone, the primary takes writes for another 10 s.
    async losePower(hosts) {
      const { primary, others } = await findPrimary(hosts);
      await untilItWrites(hosts);
      await Promise.all(others.map((host) => hosts.crash(host)));
      await untilItWrites(hosts);
      await hosts.crash(primary);
    },

    async inStep(hosts) {
      const all = await greetAll(hosts);
      const follows = ({ primary, secondary, arbiterOnly }: Hello) => primary && (secondary || arbiterOnly);
      return all.some((one) => one.isWritablePrimary) && all.filter(follows).length === NODES.length - 1;
    },

    async held(hosts) {
      const { primary } = await findPrimary(hosts);
      const read = { distinct: "writes", key: "_id", $db: "lab" };
      return new Set((await send<{ values: string[] }>(hosts, primary, read)).values);
    },
  };
  return database;
}

export const writeClusterFile = (thirdRole: string): string =>
  `cluster: docs\nproduct: mongodb\nnodes:\n${NODES.map((name, i) => `  ${name}: { roles: [${i < 2 ? "member" : thirdRole}] }\n`).join("")}`;

export const runSystemctl = (hosts: Hosts, verb: string, nodes: readonly string[], unit = "mongod"): Promise<unknown> =>
  Promise.all(nodes.map((host) => hosts.run(host, ["systemctl", verb, unit], LONG)));

/** As an administrator on that host. Repeats the command until its reply matches the pattern. */
export async function send<Reply>(hosts: Hosts, host: string, command: object, pattern = ""): Promise<Reply> {
  const words = ["lab-mongo", "localhost", JSON.stringify(command), pattern];
  const { exitCode, stdout, stderr } = await hosts.exec(host, words, LONG);
  if (exitCode !== 0) throw new Error(`${host}: ${words.join(" ")}: ${stdout}${stderr}`);
  return JSON.parse(stdout);
}

type Hello = Partial<{ isWritablePrimary: boolean; secondary: boolean; arbiterOnly: boolean; primary: string }>;

async function greetAll(hosts: Hosts): Promise<Hello[]> {
  const { stdout } = await hosts.exec(CLIENT, ["lab-mongo", NODES.join(","), JSON.stringify(HELLO)], LONG);
  return JSON.parse(`[${stdout.trim().replaceAll("\n", ",")}]`);
}

export async function findPrimary(hosts: Hosts): Promise<{ primary: string; others: string[] }> {
  const primary = await until("a member is the primary", LONG.deadlineMs, async () => {
    return NODES[(await greetAll(hosts)).findIndex((one) => one.isWritablePrimary)] ?? null;
  });
  return { primary, others: NODES.filter((host) => host !== primary) };
}

/** Muster's user has the rights that docs/products/mongodb.md names. */
async function createUsers(hosts: Hosts, forMuster: boolean): Promise<void> {
  const { primary } = await findPrimary(hosts);
  const actions = [
    "replSetGetStatus",
    "replSetGetConfig",
    "getDefaultRWConcern",
    "replSetStateChange",
    "inprog",
    "getParameter",
  ];
  await send(hosts, primary, { createUser: "root", pwd: "of-the-lab", roles: ["root"] });
  if (!forMuster) return;
  for (const command of [
    { createRole: "muster", privileges: [{ resource: { cluster: true }, actions }], roles: [] },
    { createUser: LOGIN.user, pwd: LOGIN.pwd, roles: ["muster"] },
  ])
    await send(hosts, primary, command);
}
