/** Every member runs and counts as up, and yet the stop of a leader would end all writes. */
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { ask, findLeader, LONG, runAsPostgres } from "../patroni/database.ts";
import { MEMBERS, SCOPE } from "../patroni/hosts.ts";
import {
  database,
  expectExit,
  expectNoHarm,
  findRoles,
  hosts,
  SEEN_WITHIN_MS,
  WITHIN_MS,
} from "../patroni/operator.ts";
import { breakLink } from "../three-nodes/break-link.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { restore } from "../three-nodes/shared-cluster.ts";
import { expectOnlyProblem, expectRefusal, untilGreen } from "../three-nodes/status.ts";
import { until } from "../until.ts";
import { STORE } from "./cluster.ts";

const limit = { timeout: WITHIN_MS };
const listStops = (host: string, cluster: string): string[] => [
  `ok-to-stop ${host}`,
  `host drain ${host} --dry-run`,
  `plan roll ${cluster}`,
];

beforeEach(() => restore(hosts, database), WITHIN_MS);
afterEach(expectNoHarm, WITHIN_MS);

const query = (host: string, sql: string): Promise<string> => runAsPostgres(hosts, host, `psql -Atc "${sql}"`);

/** A report reads a table on each of these replicas, and the leader truncates it. Returns what ends the reports. */
async function blockReplay(replicas: readonly string[]): Promise<() => Promise<void>> {
  const release = async (): Promise<void> => {
    for (const host of replicas) {
      await query(host, "select pg_terminate_backend(pid) from pg_stat_activity where query like 'select pg_sleep%'");
      await query(host, "alter system reset max_standby_streaming_delay");
      await query(host, "select pg_reload_conf()");
    }
  };
  onTestFinished(release, WITHIN_MS);
  const awaitWait = (host: string, event: string): Promise<true> =>
    until(`${host} waits in ${event}`, SEEN_WITHIN_MS, async () => {
      return (await query(host, `select 1 from pg_stat_activity where wait_event = '${event}'`)) !== "";
    });
  const table = `reports_${Date.now()}`;
  await ask(hosts, `create table ${table} as select 1`);
  for (const host of replicas) {
    await query(host, "alter system set max_standby_streaming_delay = -1");
    await query(host, "select pg_reload_conf()");
    await until("the table is there", SEEN_WITHIN_MS, () => query(host, `table ${table}`).catch(() => null));
    await hosts.run(host, [
      "systemd-run",
      "--collect",
      "--uid=postgres",
      "psql",
      "-c",
      `select pg_sleep(900) from ${table}`,
    ]);
    await awaitWait(host, "PgSleep");
  }
  await ask(hosts, `truncate ${table}`);
  for (const host of replicas) await awaitWait(host, "relation");
  return release;
}

test("while no replica can replay, that is a problem, and the leader may not stop", limit, async () => {
  const { leader, first, second } = await findRoles();
  const release = await blockReplay([first, second]);
  for (const line of listStops(leader, SCOPE))
    expect(await expectRefusal(hosts, line), line).toMatch(/may hand over to pg-\d or pg-\d, whose WAL replay/);
  expect(await expectOnlyProblem(hosts, SCOPE, "no-replay")).toMatch(/cannot replay/);
  expect(await findLeader(hosts)).toBe(leader);
  await release();
  await untilGreen(hosts);
});

test("the switchover passes over a replica that cannot replay", limit, async () => {
  const { leader } = await findRoles();
  const plan = await expectExit(0, `plan roll ${SCOPE} --nodes ${leader} -o wide`);
  const [, usual = ""] = /--candidate (pg-\d)/.exec(plan) ?? [];
  const release = await blockReplay([usual]);
  expect(await expectRefusal(hosts, `ok-to-stop ${leader}`)).toContain(`may hand over to ${usual},`);
  const roll = expectExit(0, `roll ${SCOPE} --nodes ${leader} --yes`);
  const next = await until("another member takes writes", SEEN_WITHIN_MS, async () => {
    const now = await findLeader(hosts);
    return now !== "" && now !== leader && now;
  });
  expect(next).not.toBe(usual);
  await untilItWrites(hosts);
  // The replica reaches the new timeline only by replaying, and the roll waits for that.
  await release();
  await roll;
});

async function findStoreLeader(): Promise<string> {
  const rows = await Promise.all(MEMBERS.map((host) => hosts.run(host, ["etcdctl", "endpoint", "status"], LONG)));
  return MEMBERS[rows.findIndex((row) => row.split(", ")[4] === "true")] ?? "";
}

test("a broken link between etcd's followers is a problem, and its leader may not stop", limit, async () => {
  const leader = await findStoreLeader();
  const [first = "", second = ""] = MEMBERS.filter((host) => host !== leader);
  const repair = await breakLink(hosts, first, second, 2380);
  expect(await expectOnlyProblem(hosts, STORE, "broken-link")).toMatch(
    new RegExp(`${first}.*${second}|${second}.*${first}`),
  );
  for (const line of listStops(leader, STORE))
    expect(await expectRefusal(hosts, line), line).toContain(`no connection between ${first} and ${second}`);

  // The leader still reaches the other follower, so one of them may go.
  await expectExit(0, `ok-to-stop ${first}`);
  await expectExit(0, `roll ${STORE} --nodes ${first} --yes`);
  await hosts.run(second, ["etcdctl", "put", "after-the-roll", "yes"], LONG);
  await repair();
  await untilGreen(hosts);
});
