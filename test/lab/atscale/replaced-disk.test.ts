/**
 * The leader's data are lost between a stop and a start. The test does only what Muster prints, and is judged by the rows in PostgreSQL.
 */
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Finished } from "../hosts.ts";
import { until } from "../until.ts";
import { lendVote } from "./consul.ts";
import { ACKNOWLEDGED } from "./first-start.ts";
import { CLIENT, CLUSTER, ENGINES, type Engine, qualified, ROLES } from "./hosts.ts";
import { muster } from "./muster.ts";
import { currentRun } from "./run.ts";
import { restore, sharedCluster } from "./shared-cluster.ts";
import { asAtScale, commandsSince } from "./vendor.ts";

const MINUTE = 60_000;
const DATA = "/opt/atscale/data/postgres";
const hosts = sharedCluster();

function query(engine: Engine, sql: string): Promise<Finished> {
  return hosts.exec(CLIENT, [
    "psql",
    `host=${qualified(engine)} port=10520 user=postgres password=postgres`,
    "-Atc",
    sql,
  ]);
}

/** What Muster printed, without its line breaks. */
async function runMuster(line: string, ...exits: number[]): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, 12 * MINUTE);
  expect(exits, `muster ${line}\n${stdout}\n${stderr}`).toContain(exitCode);
  return `${stdout} ${stderr}`.replaceAll(/\s+/g, " ");
}

/** Returns the last rows that the replica showed. Once it is down, the leader writes `bytes` more of WAL. */
async function stopCluster(bytes: number): Promise<string[]> {
  let rows: string[] = [];
  const followReplica = async (): Promise<void> => {
    await until("the replica is down", 10 * MINUTE, async () => {
      const { exitCode, stdout } = await query("at-eng2", "select id from rows");
      if (exitCode === 0) rows = stdout.trim().split("\n");
      return exitCode !== 0;
    });
    const written = await query("at-eng1", `select pg_logical_emit_message(true, 'lab', repeat('x', ${bytes}))`);
    expect(written.exitCode, written.stderr).toBe(0);
  };
  await Promise.all([runMuster(`stop ${CLUSTER} --yes`, 0), followReplica()]);
  // New rows could take the ids of lost ones.
  await hosts.run(CLIENT, ["systemctl", "kill", "--signal=STOP", "writer"]);
  return rows;
}

async function expectRefusal(cause: string): Promise<string> {
  const named = await runMuster(`start ${CLUSTER} --yes --leader at-eng1`, 3);
  const plain = await runMuster(`start ${CLUSTER} --yes`, 3);
  for (const said of [named, plain]) expect(said).toContain(`at-eng1 must not start first: its copy ${cause}`);
  return plain;
}

beforeEach(() => restore(hosts), 10 * MINUTE);

// Rows that only the lost disk had must not count against later tests.
afterEach(async () => {
  await hosts.run(CLIENT, ["truncate", "--size=0", ACKNOWLEDGED]);
  await hosts.run(CLIENT, ["systemctl", "kill", "--signal=CONT", "writer"]);
}, MINUTE);

test.each([
  ["a few rows", false],
  ["more than Patroni tolerates", true],
])(
  "the leader's replaced disk is refused, and the advice brings back a replica that lacks %s",
  { timeout: 30 * MINUTE },
  async (_, lags) => {
    const surviving = await stopCluster(lags ? 4_000_000 : 1);
    expect(surviving.length).toBeGreaterThan(1);
    const stopped = Date.now() / 1000;

    await asAtScale(hosts, "at-eng1", `rm -r ${DATA} && /opt/atscale/current/pgsql/bin/initdb --no-sync ${DATA}`);
    await expectRefusal("belongs to another cluster");
    await hosts.run("at-eng1", ["find", DATA, "-mindepth", "1", "-delete"]);
    const advice = /use (--leader [\w-]+)/.exec(await expectRefusal("cannot be read"))?.[1];
    expect(await commandsSince(hosts, stopped)).toEqual([]);

    let said = await runMuster(`start ${CLUSTER} --yes ${advice} --override data-missing:at-eng1`, 0, 5);
    expect(said).toContain("The last writes are lost");
    // Whether Consul took the replica's vote away before the leader stopped is a matter of seconds.
    if (said.includes("Run only Consul there")) {
      await lendVote(hosts, "at-eng1");
      await runMuster(`resume ${CLUSTER}`, 0);
      said = await runMuster(`watch ${CLUSTER}`, 0, 5);
    }
    expect((await currentRun(hosts)).state, said).toBe(lags ? "paused" : "done");
    if (lags) {
      const failover = /\S+patronictl -c \S+ failover .*? --force/.exec(said)?.[0] ?? "false";
      expect((await asAtScale(hosts, "at-eng2", failover)).exitCode, said).toBe(0);
      await runMuster(`resume ${CLUSTER}`, 0);
      await runMuster(`watch ${CLUSTER}`, 0);
    }

    const started = (await commandsSince(hosts, stopped)).filter(({ host }) => ROLES[host] === "engine");
    expect(started.map(({ host }) => host)).toEqual(["at-eng2", "at-eng1"]);
    for (const engine of ENGINES) {
      const rows = new Set((await query(engine, "select id from rows")).stdout.split("\n"));
      expect(
        surviving.filter((row) => !rows.has(row)),
        engine,
      ).toEqual([]);
    }
  },
);
