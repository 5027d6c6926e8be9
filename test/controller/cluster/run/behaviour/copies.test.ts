/**
 * Disks that change between a stop and the first node's start. Judged by the commands that the hosts began.
 */
import { describe, expect, onTestFinished, test } from "vitest";
import { choicesOf } from "../../../../../controller/cluster/run/pause-options.ts";
import type { Yield } from "../../../../../shared/state/observation.ts";
import { atscaleScene, type Scene } from "../../../../simulation/cases/scenes.ts";
import { THREE } from "../../../../simulation/products/atscale.ts";

const who = "a person";
const gone = (): Yield => ({ result: "unknown", reason: "global/pg_control: No such file or directory" });
const changed =
  (fields: object) =>
  (value: object): Yield => ({ result: "seen", value: { ...value, ...fields } });

/** Changes what the leader's control file shows; returns a function that puts the right disk back. */
function swapDisk({ hosts }: Scene, show: (value: object) => Yield) {
  const real = hosts.probe.bind(hosts);
  hosts.probe = async (node, probe) => {
    const answer = await real(node, probe);
    return node === "e1" && probe === "controldata" && answer.result === "seen" ? show(answer.value as object) : answer;
  };
  return () => {
    hosts.probe = real;
  };
}

const startedEngines = (scene: Scene) => scene.begun().filter((command) => command.startsWith("start e"));

async function runUntilCoordinatorStarts(verb: string) {
  const scene = atscaleScene({ nodes: THREE, start: verb === "start" ? "stopped" : "up" });
  await scene.fleet.start(verb);
  await scene.fleet.until(() => scene.begun().includes("start c1"), "the coordinator starts");
  return scene;
}

describe.each([
  ["leader-unread", gone],
  ["leader-foreign", changed({ systemId: "42" })],
  ["leader-outdated", changed({ state: "in production", position: 1 })],
])("%s", (rule, disk) => {
  test("refuses the start after a stop", async () => {
    const scene = atscaleScene({ nodes: THREE });
    await scene.fleet.start("stop");
    await scene.fleet.settled();
    swapDisk(scene, disk);
    expect((await scene.fleet.plan("start")).refused).toMatchObject([{ rule }]);
  });

  test.each(["start", "restart"])("pauses a %s that was planned before, until the disk is back", async (verb) => {
    const scene = await runUntilCoordinatorStarts(verb);
    const { fleet } = scene;
    const putBack = swapDisk(scene, disk);
    expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule, node: "e1" });
    expect(startedEngines(scene)).toEqual([]);
    const [wait, override] = choicesOf(fleet.run, fleet.definition);
    expect(wait?.does).toContain("abort and run muster start bi --leader e2");
    expect(override?.follows).toContain("lose");
    putBack();
    await fleet.ask({ do: "resume", who, accept: [] });
    expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ how: "done" });
    expect(startedEngines(scene)).toEqual(["start e1", "start e2"]);
  });
});

test("a retry reads the copy again, the leader cannot be skipped instead, and an override lets it start", async () => {
  const scene = await runUntilCoordinatorStarts("start");
  const { fleet } = scene;
  scene.hosts.fault("e1:start-fails");
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", node: "e1" });
  await expect(fleet.ask({ do: "skip", who, node: "e1", reason: "it fails" })).rejects.toThrow("abort");
  swapDisk(scene, gone);
  await fleet.ask({ do: "retry", who, node: "e1" });
  expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "paused", rule: "leader-unread" });
  expect(startedEngines(scene)).toEqual(["start e1"]);
  await fleet.ask({ do: "resume", who, accept: ["leader-unread:e1"] });
  await fleet.settled();
  expect(startedEngines(scene).slice(0, 2)).toEqual(["start e1", "start e1"]);
});

/** A restart whose stop could record no copy, and whose leader does not name its database. Returns when the coordinator starts. */
async function restartWithoutRecord() {
  const scene = atscaleScene({ nodes: THREE });
  const real = scene.hosts.probe.bind(scene.hosts);
  scene.hosts.probe = async (node, probe) => {
    const answer = await real(node, probe);
    if (probe === "controldata" && !scene.begun().includes("start c1")) return gone();
    return probe === "postgres" && answer.result === "seen"
      ? changed({ systemId: null })(answer.value as object)
      : answer;
  };
  await scene.fleet.start("restart");
  await scene.fleet.until(() => scene.begun().includes("start c1"), "the coordinator starts");
  expect(scene.fleet.run.remembered.leader).toMatchObject({ identity: null });
  expect(scene.fleet.run.remembered.leader?.copies).toBeUndefined();
  return scene;
}

test("without a record, copies of two databases pause the start", async () => {
  const scene = await restartWithoutRecord();
  swapDisk(scene, changed({ systemId: "42" }));
  expect((await scene.fleet.settled()).status).toMatchObject({ is: "paused", rule: "leader-identity" });
  expect(startedEngines(scene)).toEqual([]);
});

test.each([
  ["leader-foreign", changed({ systemId: "42" })],
  ["leader-outdated", changed({ state: "in production", position: 1 })],
])("without a record, a retry compares with the copy of the first attempt: %s", async (rule, disk) => {
  const scene = await restartWithoutRecord();
  const { fleet } = scene;
  scene.hosts.fault("e1:start-fails");
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "command-failed" });
  swapDisk(scene, disk);
  await fleet.ask({ do: "retry", who, node: "e1" });
  expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "paused", rule });
  expect(startedEngines(scene)).toEqual(["start e1"]);
});

test("a start waits for an intrusive probe and says so, and pauses only after the probe's own deadline", async () => {
  const scene = await runUntilCoordinatorStarts("start");
  const { fleet } = scene;
  const { probes } = fleet.definition;
  const { controldata } = probes;
  Object.assign(probes, { controldata: { ...controldata, intrusive: "replays its log", within: 300_000 } });
  onTestFinished(() => void Object.assign(probes, { controldata }));
  const putBack = swapDisk(scene, () => ({
    result: "unknown",
    reason: "still running: it replays its log",
    code: "still-running",
  }));
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "probe-running", node: "e1" });
  await fleet.ask({ do: "resume", who, accept: [] });
  await fleet.until(() => /^Waiting for e1.*replays its log/.test(fleet.sentence), "it says why it waits");
  expect(startedEngines(scene)).toEqual([]);
  putBack();
  expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ how: "done" });
});
