/** The coordinator loses its power first. Consul takes its vote away, so the coordinator and the leader are no majority at the next start. */
import { beforeEach, expect, test } from "vitest";
import { expectDone } from "../adopt.ts";
import { until } from "../until.ts";
import { awaitVoters, lendVote } from "./consul.ts";
import { ADMIN, CLUSTER, ENGINES, HOSTS } from "./hosts.ts";
import { muster } from "./muster.ts";
import { currentRun } from "./run.ts";
import { countWrites } from "./seen.ts";
import { restore, sharedCluster } from "./shared-cluster.ts";
import { answersAs } from "./vendor.ts";

const MINUTE = 60_000;
const hosts = sharedCluster();

beforeEach(() => restore(hosts), 10 * MINUTE);

test("after a blackout that cost Consul a voter, the advice brings back every row", { timeout: 30 * MINUTE }, async ({
  task,
}) => {
  await Promise.all([ADMIN, "at-coord", "at-qe1", "at-qe2"].map((host) => hosts.crash(host)));
  await awaitVoters(hosts, "at-eng1", ENGINES);
  await until("at-eng1 takes writes", 2 * MINUTE, () => answersAs(hosts, "at-eng1", "primary"));
  await Promise.all(ENGINES.map((host) => hosts.crash(host)));
  await Promise.all([ADMIN, ...HOSTS].map((host) => hosts.start(host)));
  await until(
    "a start can be planned",
    3 * MINUTE,
    async () => (await muster(hosts, `plan start ${CLUSTER}`)).exitCode === 0,
  );

  console.log((await muster(hosts, `start ${CLUSTER} --yes`, 10 * MINUTE)).stdout);
  const { pause } = await currentRun(hosts);
  expect(pause).toMatchObject({
    rule: "stalled",
    node: "at-eng1",
    reason: expect.stringContaining("Run only Consul there"),
  });
  await lendVote(hosts, "at-eng2");
  await expectDone(hosts, ADMIN, `resume ${CLUSTER}`);
  await expectDone(hosts, ADMIN, `watch ${CLUSTER}`);
  expect((await countWrites(hosts, task)).missing).toBe(0);
});
