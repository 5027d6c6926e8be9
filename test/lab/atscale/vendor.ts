/**
 * The vendor's commands as an operator types them on the hosts, and Patroni's information about the leader.
 */
import type { Finished, Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { PATRONI_SCOPE } from "./configuration.ts";
import { CLIENT, ENGINES, type Engine, HOSTS, type Host, qualified } from "./hosts.ts";

const ROOT = "/opt/atscale";
const PATRONICTL = `${ROOT}/current/python/bin/python3 ${ROOT}/current/bin/database/patronictl -c ${ROOT}/conf/patroni.yml`;
const REST_PORT = 10521;
const ANSWER_WITHIN_MS = 3_000;
const SHUTDOWN_WITHIN_MS = 120_000;
const MAINTENANCE_WITHIN_MS = 120_000;
/** Patroni gives up a lost leader after 30 s (ttl); an election and a copy that catches up take additional time. */
const LED_WITHIN_MS = 180_000;

export function asAtScale(hosts: Hosts, host: Host, command: string): Promise<Finished> {
  return hosts.exec(host, ["su", "-", "atscale", "-c", command], { deadlineMs: 60_000 });
}

export async function start(hosts: Hosts, ...named: readonly Host[]): Promise<void> {
  await Promise.all(named.map((host) => asAtScale(hosts, host, `${ROOT}/bin/atscale_start`)));
}

/** A supervisor that is shutting down takes no start. Returns at once on any other host. */
export async function awaitShutdown(hosts: Hosts, host: Host): Promise<void> {
  await until(`no shutdown is in progress on ${host}`, SHUTDOWN_WITHIN_MS, async () => {
    const { stdout, stderr } = await asAtScale(hosts, host, `${ROOT}/bin/atscale_service_control status`);
    return !(stdout + stderr).includes("SHUTDOWN_STATE");
  });
}

function patronictl(hosts: Hosts, engine: Engine, words: string): Promise<Finished> {
  return asAtScale(hosts, engine, `${PATRONICTL} ${words}`);
}

/** Retries until the listing shows it: right after a start the store has no majority yet and accepts no command. */
export async function maintenance(hosts: Hosts, engine: Engine, mode: "on" | "off"): Promise<void> {
  await until(`maintenance mode is ${mode}`, MAINTENANCE_WITHIN_MS, async () => {
    await patronictl(hosts, engine, `${mode === "on" ? "pause" : "resume"} ${PATRONI_SCOPE}`);
    const { exitCode, stdout } = await patronictl(hosts, engine, "list");
    return exitCode === 0 && stdout.includes("Maintenance mode: on") === (mode === "on");
  });
}

/** Each Patroni learns of the mode in its next loop, up to ten seconds after the listing shows it. */
export async function knowsOfMaintenance(hosts: Hosts, engine: Engine): Promise<boolean> {
  const signal = AbortSignal.timeout(ANSWER_WITHIN_MS);
  const answer = await fetch(`http://${hosts.address(engine)}:${REST_PORT}/patroni`, { signal });
  return ((await answer.json()) as { pause?: boolean }).pause === true;
}

/**
 * Waits until the other copy receives every row: Patroni lists a copy as running before that, promotes it when told to, and the rows that it
 * lacks are lost.
 */
export async function switchover(hosts: Hosts, from: Engine, to: Engine): Promise<void> {
  await until(`${to} receives what ${from} writes`, LED_WITHIN_MS, async () => {
    const leader = `host=${qualified(from)} port=10520 user=postgres password=postgres dbname=postgres connect_timeout=3`;
    const streaming = "select count(*) from pg_stat_replication where state = 'streaming'";
    return (await hosts.exec(CLIENT, ["psql", leader, "-Atc", streaming])).stdout.trim() === "1";
  });
  // Patroni 2 knows only --master.
  const flag = (await patronictl(hosts, from, "switchover --help")).stdout.includes("--leader") ? "leader" : "master";
  await patronictl(
    hosts,
    from,
    `switchover ${PATRONI_SCOPE} --${flag} ${qualified(from)} --candidate ${qualified(to)} --force`,
  );
}

/** Resolves when `leader` leads and the other engine follows it; moves the leadership if necessary. */
export async function untilLedBy(hosts: Hosts, leader: Engine): Promise<void> {
  const [other = leader] = ENGINES.filter((engine) => engine !== leader);
  await until(`${leader} leads and ${other} follows`, LED_WITHIN_MS, async () => {
    if ((await answersAs(hosts, leader, "primary")) && (await answersAs(hosts, other, "replica"))) return true;
    if ((await answersAs(hosts, other, "primary")) && (await answersAs(hosts, leader, "replica")))
      await switchover(hosts, other, leader);
    return false;
  });
}

export async function answersAs(hosts: Hosts, engine: Engine, role: "primary" | "replica"): Promise<boolean> {
  try {
    const signal = AbortSignal.timeout(ANSWER_WITHIN_MS);
    return (await fetch(`http://${hosts.address(engine)}:${REST_PORT}/${role}`, { signal })).status === 200;
  } catch {
    return false;
  }
}

export interface Command {
  readonly host: Host;
  readonly name: string;
  readonly user: string;
  /** Seconds since 1970; all hosts use this machine's clock. */
  readonly at: number;
}

/** Every start and stop that the hosts themselves recorded, oldest first. */
export async function commandsSince(hosts: Hosts, since: number): Promise<Command[]> {
  const notes = await Promise.all(
    HOSTS.map(async (host) => {
      const { stdout } = await hosts.exec(host, ["cat", `${ROOT}/log/commands.log`]);
      const lines = stdout.split("\n").map((line) => line.split(" "));
      return lines.map(([at, name = "", user = ""]) => ({ host, name, user, at: Number(at) }));
    }),
  );
  return notes
    .flat()
    .filter(({ at, name }) => name && at >= since)
    .sort((a, b) => a.at - b.at);
}
