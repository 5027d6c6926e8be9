/**
 * Power is lost after the leader has changed unnoticed: Muster remembers at-eng1, but only at-eng2's disk has the last rows.
 */
import { setTimeout as after } from "node:timers/promises";
import { beforeEach, expect, test } from "vitest";
import type { PlanDocument } from "../../../controller/cli/output/plan/plan-document.ts";
import { until } from "../until.ts";
import { ADMIN, CLUSTER, HOSTS, ROLES } from "./hosts.ts";
import { muster } from "./muster.ts";
import { untilItRests } from "./run.ts";
import { countWrites } from "./seen.ts";
import { restore, sharedCluster } from "./shared-cluster.ts";
import { answersAs, commandsSince, switchover } from "./vendor.ts";

const MINUTE = 60_000;
const hosts = sharedCluster();

beforeEach(() => restore(hosts), 10 * MINUTE);

test("the plan and its advice follow the disks, and no acknowledged row is lost", {
  timeout: 15 * MINUTE,
}, async ({ task }) => {
  await hosts.crash(ADMIN);
  await switchover(hosts, "at-eng1", "at-eng2");
  await until("at-eng2 leads and at-eng1 follows", 2 * MINUTE, async () => {
    return (await answersAs(hosts, "at-eng2", "primary")) && (await answersAs(hosts, "at-eng1", "replica"));
  });
  await hosts.crash("at-eng1");
  // Rows that only at-eng2 has.
  await after(10_000);
  await Promise.all(HOSTS.filter((host) => host !== "at-eng1").map((host) => hosts.crash(host)));
  await Promise.all([ADMIN, ...HOSTS].map((host) => hosts.start(host)));

  const plan = await until("every agent answers", 3 * MINUTE, async () => {
    const { stdout } = await muster(hosts, `plan start ${CLUSTER} -o json`);
    const { refused }: PlanDocument = JSON.parse(stdout || '{ "refused": [{ "rule": "agent-silent" }] }');
    return refused.some(({ rule }) => rule === "agent-silent") ? null : refused;
  });
  // Either the plan finds the leader itself, or it advises only the copy with all rows.
  const advice = plan.map(({ override }) => override);
  expect(advice.filter((flag) => flag !== "--leader at-eng2")).toEqual([]);

  const began = Date.now() / 1000;
  await muster(hosts, `start ${CLUSTER} --yes --detach ${advice.join(" ")}`);
  expect((await untilItRests(hosts, 12 * MINUTE)).state).toBe("done");
  const engines = (await commandsSince(hosts, began)).filter(({ host }) => ROLES[host] === "engine");
  expect(engines.map(({ host }) => host)).toEqual(["at-eng2", "at-eng1"]);
  expect((await countWrites(hosts, task)).missing).toBe(0);
});
