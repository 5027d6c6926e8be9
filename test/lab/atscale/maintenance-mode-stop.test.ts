/**
 * In Patroni's maintenance mode ("pause"), a stop does not stop Postgres.
 */
import { beforeEach, expect, test } from "vitest";
import { until } from "../until.ts";
import { CLUSTER } from "./hosts.ts";
import { muster } from "./muster.ts";
import { advisedResume, advisedShutdown, currentRun, untilItRests } from "./run.ts";
import { acknowledged, runsPostgres } from "./seen.ts";
import { restore, sharedCluster } from "./shared-cluster.ts";
import { asAtScale, commandsSince, knowsOfMaintenance, maintenance } from "./vendor.ts";

const MINUTE = 60_000;
const DELAYS_STOP = "/run/lab-delays-stop";
const hosts = sharedCluster();
const now = () => Date.now() / 1000;

beforeEach(() => restore(hosts), 10 * MINUTE);

test("if it is switched on after the plan, the stop does not reach the leader until it is off again", {
  timeout: 15 * MINUTE,
}, async () => {
  const began = now();
  const told = async (host: string) => (await commandsSince(hosts, began)).some((command) => command.host === host);
  expect((await muster(hosts, `stop ${CLUSTER} --yes --detach`)).exitCode).toBe(130);
  await until("the replica is told to stop", 5 * MINUTE, () => told("at-eng2"));
  // The run is paused while the replica stops: an earlier maintenance mode would keep the replica's Postgres running too.
  await muster(hosts, `pause ${CLUSTER}`);
  await until("the replica is gone", 2 * MINUTE, async () => !(await runsPostgres(hosts, "at-eng2")));
  await maintenance(hosts, "at-eng1", "on");
  await muster(hosts, `resume ${CLUSTER}`);
  await until("the run pauses, or tells the leader to stop", 5 * MINUTE, async () => {
    return (await currentRun(hosts)).state !== "running" || (await told("at-eng1"));
  });
  expect(await told("at-eng1")).toBe(false);
  const paused = await currentRun(hosts);
  const { state, pause } = paused;
  expect({ state, rule: pause?.rule, node: pause?.node }).toEqual({ state: "paused", rule: "paused", node: "at-eng1" });

  await asAtScale(hosts, "at-eng1", advisedResume(paused) ?? "no advice");
  await muster(hosts, `resume ${CLUSTER}`);
  expect((await untilItRests(hosts, 10 * MINUTE)).state).toBe("done");
  const stopped = now();
  const commands = await commandsSince(hosts, began);
  expect(commands.map(({ host, name }) => `${name} ${host}`)).toEqual(
    ["at-qe1", "at-qe2", "at-eng2", "at-eng1", "at-coord"].map((host) => `atscale_stop ${host}`),
  );
  expect((await acknowledged(hosts)).filter(({ at }) => at > stopped)).toEqual([]);
});

test("switched on while a replica stops, its Postgres runs on: that is named, and the advised command shuts it down cleanly", {
  timeout: 15 * MINUTE,
}, async () => {
  const began = now();
  await hosts.write("at-eng2", DELAYS_STOP, "");
  await muster(hosts, `stop ${CLUSTER} --yes --detach`);
  await until("the replica is told to stop", 5 * MINUTE, async () =>
    (await commandsSince(hosts, began)).some(({ host }) => host === "at-eng2"),
  );
  await maintenance(hosts, "at-eng1", "on");
  await until("the replica's Patroni knows of it", MINUTE, () => knowsOfMaintenance(hosts, "at-eng2"));
  await hosts.run("at-eng2", ["rm", DELAYS_STOP]);
  const left = await untilItRests(hosts, 5 * MINUTE);
  expect({ state: left.state, rule: left.pause?.rule, node: left.pause?.node }).toEqual({
    ...{ state: "paused", rule: "blocked", node: "at-eng2" },
  });
  expect(await runsPostgres(hosts, "at-eng2")).toBe(true);

  await asAtScale(hosts, "at-eng2", advisedShutdown(left) ?? "no advice");
  await until("the replica's Postgres is gone", MINUTE, async () => !(await runsPostgres(hosts, "at-eng2")));
  const { stdout } = await asAtScale(
    hosts,
    "at-eng2",
    "/opt/atscale/current/bin/database/pg_controldata /opt/atscale/data/postgres",
  );
  expect(stdout).toMatch(/^Database cluster state: +shut down in recovery$/m);
  await muster(hosts, `resume ${CLUSTER}`);
  const next = await untilItRests(hosts, 5 * MINUTE);
  expect({ state: next.state, rule: next.pause?.rule, node: next.pause?.node }).toEqual({
    ...{ state: "paused", rule: "paused", node: "at-eng1" },
  });
});
