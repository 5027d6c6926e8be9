/**
 * Recoveries that fail, stall, or have an unknown state, with a virtual clock: the start pauses before the master and says whom to contact
 * with what. Judged by the simulated cluster's own record of commands and harm.
 */
import { describe, expect, test } from "vitest";
import { WH_ONE, WH_PAIR } from "../../../../scenarios/singlestore-clusters.ts";
import { done } from "../../../../simulation/cases/checks.ts";
import { type SingleStoreScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";
import { clean } from "../../../../support/singlestore-judge.ts";

/** The attach delay does not matter in these tests. */
const QUICK = { attachDelaySeconds: 10 };

/** Starts the stopped pair with that fault, until the run pauses. */
async function paused(fault: string, set?: Record<string, string>): Promise<SingleStoreScene> {
  const scene = singlestoreScene({ text: WH_PAIR, start: "stopped", ...QUICK, faults: [fault] });
  await scene.fleet.start("start", set === undefined ? {} : { set });
  expect((await scene.fleet.settled()).status, scene.fleet.sentence).toMatchObject({ is: "paused" });
  return scene;
}

/** No aggregator was started. */
const leavesOnly = (scene: SingleStoreScene) =>
  expect(scene.begun().toSorted()).toEqual(["l1 start-node", "l2 start-node"]);

describe("hopeless", () => {
  test.each([
    ["recovery-failed", /recovery failed.*\d\d:\d\d.* ERROR: .*cannot read log file: Input\/output error/],
    ["unrecoverable", /sales_\d unrecoverable.* ERROR: .*checksum mismatch in snapshot/],
    ["unknown-state", /in an unknown state/],
    ["crash-loop", /it restarted 2 times/],
  ])("%s on one leaf pauses before any aggregator, naming support and the bundle", async (fault, says) => {
    const scene = await paused(`l1:${fault}`);
    const { status } = scene.fleet.run;
    expect(status).toMatchObject({ is: "paused", rule: "hopeless", node: "l1" });
    expect(scene.fleet.sentence).toMatch(says);
    leavesOnly(scene);
    clean(scene);
  });
});

describe("pauses for a person", () => {
  test("without progress of a recovery for stalledAfter, and continues once there is progress", async () => {
    const scene = await paused("l1:stuck-recovery", { stalledAfter: "3m" });
    expect(scene.fleet.run.status).toMatchObject({ is: "paused", rule: "stalled", node: "l1" });
    expect(scene.fleet.clock.now()).toBeGreaterThanOrEqual(3 * 60_000);
    leavesOnly(scene);
    scene.hosts.fault("l1:stuck-recovery", false);
    await scene.fleet.ask({ do: "resume", who: "test", accept: [] });
    expect((await scene.fleet.settled()).status, scene.fleet.sentence).toMatchObject({ is: "ended", how: "done" });
    clean(scene);
  });
});

test.each([
  ["Leaves", "l1"],
  ["Master aggregator", "m1"],
])("a host that loses power after %s is not waited for: nothing starts its node again", async (phase, node) => {
  const scene = singlestoreScene({ text: WH_PAIR, start: "stopped", ...QUICK });
  const { phases } = await scene.fleet.start("start");
  const index = phases.findIndex(({ name }) => name === phase);
  await scene.fleet.journalled(`${phase} has ended`, (event) => event.type === "phase-ended" && event.phase === index);
  scene.hosts.fault(`${node}:dead-host`);
  scene.hosts.fault(`${node}:dead-host`, false);
  const { status } = await scene.fleet.settled();
  expect(status, scene.fleet.sentence).toMatchObject({ is: "paused", rule: "blocked", node });
  await scene.fleet.ask({ do: "abort", who: "test", reason: "as advised" });
  await scene.fleet.settled();
  expect(await done(scene, "start")).toMatch(/^UP/);
});

describe("does not pause", () => {
  test("for a recovery that takes longer than stalledAfter, as long as there is progress", {
    tags: ["long"],
  }, async () => {
    const scene = singlestoreScene({ text: WH_ONE, start: "stopped", ...QUICK, faults: ["l1:slow-recovery=400"] });
    expect(await done(scene, "start", { set: { stalledAfter: "2m" } })).toMatch(/^UP/);
    expect(scene.fleet.clock.now()).toBeGreaterThan(400_000);
    clean(scene);
  });

  test("for a leaf that has no LMV_RECOVERY_STATUS: its progress is read from memsql.log", async () => {
    const faults = ["l1:slow-recovery=200", "l1:lmv-missing"];
    const scene = singlestoreScene({ text: WH_ONE, start: "stopped", ...QUICK, faults });
    await scene.fleet.start("start");
    const told = () => scene.fleet.sentences.some((sentence) => /\w+_\d Replaying log: \d+%/.test(sentence));
    await scene.fleet.until(told, "progress is told");
    expect((await scene.fleet.settled()).status, scene.fleet.sentence).toMatchObject({ is: "ended", how: "done" });
    clean(scene);
  });
});

test("for a leaf that answers no SQL: it is unknown and opens no gate, and the start continues once it answers", async () => {
  const scene = singlestoreScene({
    text: WH_PAIR,
    start: "stopped",
    ...QUICK,
    faults: ["l2:sql-silent"],
  });
  await scene.fleet.start("start");
  await scene.fleet.pass(300_000);
  expect(scene.fleet.isSettled(), scene.fleet.sentence).toBe(false);
  leavesOnly(scene);
  scene.hosts.fault("l2:sql-silent", false);
  expect((await scene.fleet.settled()).status, scene.fleet.sentence).toMatchObject({ is: "ended", how: "done" });
  clean(scene);
});
