/**
 * Rules that can refuse a plan and may change are checked again before each command of its run. Judged by the simulated cluster's log of
 * commands and harm.
 */
import { describe, expect, test } from "vitest";
import { choicesOf } from "../../../../../controller/cluster/run/pause-options.ts";
import { pausesOf } from "../../../../simulation/cases/checks.ts";
import { atscaleScene, type Scene } from "../../../../simulation/cases/scenes.ts";
import { FIVE, THREE } from "../../../../simulation/products/atscale.ts";

const who = "ann";
const FOUR = { ...THREE, e3: ["engine"] } as const;

/** The stop is running, and Patroni is paused right after that command began. */
async function pausedPatroniAfter(command: string, nodes: typeof THREE = THREE): Promise<Scene> {
  const scene = atscaleScene({ nodes, leader: "e2" });
  await scene.fleet.start("stop");
  await scene.fleet.until(() => scene.begun().at(-1) === command, command);
  scene.hosts.fault("*:paused");
  return scene;
}

test("a healthy run prints no remedy while it repeats its checks", async () => {
  const { fleet } = atscaleScene({ nodes: THREE, leader: "e2" });
  await fleet.start("stop");
  expect((await fleet.settled()).status).toMatchObject({ is: "ended", how: "done" });
  expect(fleet.sentences.join("\n")).toContain("Before the next command");
  expect(fleet.sentences.join("\n")).not.toMatch(/patronictl|resume/);
});

describe("maintenance mode that is switched on after the plan", () => {
  test("pauses the run before its next command, with the plan's own sentence, and never reaches the leader", async () => {
    const scene = await pausedPatroniAfter("stop q1", FIVE);
    const run = await scene.fleet.settled();
    expect(run.status).toMatchObject({ is: "paused", rule: "paused", node: "e2" });
    expect(run.status.is === "paused" && run.status.reason).toContain("maintenance mode");
    expect(scene.begun()).toEqual(["stop q1"]);
    expect(scene.harms()).toEqual([]);
  });

  test("offers to continue once it is off, and does so", async () => {
    const scene = await pausedPatroniAfter("stop q1", FIVE);
    const { fleet } = scene;
    const run = await fleet.settled();
    const commands = choicesOf(run, fleet.definition).map(({ command }) => command);
    expect(commands).toEqual(["muster resume bi.1", "muster resume bi.1 --override paused:e2", "muster abort bi.1"]);
    await fleet.ask({ do: "resume", who, accept: [] });
    expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "paused" });
    scene.hosts.fault("*:paused", false);
    await fleet.ask({ do: "resume", who, accept: [] });
    expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
    expect(scene.begun()).toEqual(["stop q1", "stop q2", "stop e1", "stop e2", "stop c1"]);
    expect(scene.harms()).toEqual([]);
  });

  test("can be overridden only by a person, by name, and that is recorded", async () => {
    const scene = await pausedPatroniAfter("stop q1", FIVE);
    const { fleet } = scene;
    await fleet.settled();
    await fleet.ask({ do: "resume", who, accept: ["paused:e2"] });
    await fleet.until(() => scene.begun().length > 1, "the next command");
    expect(fleet.run.plan.overridden).toEqual(["paused:e2: accepted by ann"]);
    expect(fleet.events().find((event) => event.type === "resumed")).toMatchObject({ who, accept: ["paused:e2"] });
  });

  test("in a restart is not checked while nodes start", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e2" });
    await scene.fleet.start("restart");
    expect((await scene.fleet.settled()).status, scene.fleet.sentence).toMatchObject({ is: "ended", how: "done" });
    expect(pausesOf(scene.fleet.events())).toEqual([]);
  });
});

describe("a replica that falls behind after the plan", () => {
  test("is given a minute to catch up, and then pauses the run", async () => {
    const { scene, fleet } = await beginStop();
    scene.hosts.fault("e1:replica-lag=40");
    const run = await fleet.settled();
    expect(run.status).toMatchObject({ is: "paused", rule: "replica-lag", node: "e1" });
    expect(scene.begun()).toEqual(["stop q1"]);
    expect(fleet.sentences.some((sentence) => sentence.startsWith("Before the next command: e1 is 40 MB behind"))).toBe(
      true,
    );
  });

  test("and catches up in time does not block the run", async () => {
    const { scene, fleet } = await beginStop();
    scene.hosts.fault("e1:replica-lag=40");
    await fleet.until(() => fleet.sentence.includes("40 MB behind"), "the lag is seen");
    scene.hosts.fault("e1:replica-lag=40", false);
    expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
    expect(pausesOf(fleet.events())).toEqual([]);
  });

  test("stays overridden where the plan was made with --override, needed then or not", async () => {
    for (const override of ["replica-lag", "replica-lag:e1"]) {
      const scene = atscaleScene({ leader: "e2" });
      const { fleet } = scene;
      await fleet.start("stop", { overrides: [override] });
      await fleet.until(() => scene.begun().length === 1, "the first stop");
      scene.hosts.fault("e1:replica-lag=40");
      expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
    }
  });
});

describe("a rule that has become unknown", () => {
  test("pauses the run after a minute, and says what cannot be seen", async () => {
    const { scene, fleet } = await beginStop();
    scene.hosts.fault("e2:store-down");
    const run = await fleet.settled();
    expect(run.status).toMatchObject({ is: "paused", rule: "paused", node: "e2" });
    expect(run.status.is === "paused" && run.status.reason).toMatch(/e2 cannot be checked: /);
    expect(scene.begun()).toEqual(["stop q1"]);
  });

  test("does not block a stop whose own commands have ended the listing", async () => {
    const scene = atscaleScene({ nodes: FOUR, leader: "e2" });
    const { fleet } = scene;
    await fleet.start("stop");
    await fleet.until(() => scene.begun().at(-1) === "stop e3", "the last replica stops");
    scene.hosts.fault("*:store-down");
    expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
    expect(scene.begun()).toEqual(["stop e1", "stop e3", "stop e2", "stop c1"]);
    expect(scene.harms()).toEqual([]);
  });
});

/** A stop whose first command has begun. */
async function beginStop() {
  const scene = atscaleScene({ leader: "e2" });
  const { fleet } = scene;
  await fleet.start("stop");
  await fleet.until(() => scene.begun().length === 1, "the first stop");
  return { scene, fleet };
}
