/**
 * Faults during a run: each ends in a paused step with an explanation and choices, never in a guess.
 * Judged by the simulator's own logs of commands and harm.
 */
import { expect, test } from "vitest";
import { sharedScene } from "../support/shared-scene.ts";
import { ALL_ROLES, ONE_ENGINE, PAIR } from "./atscale-clusters.ts";
import { scenario } from "./scenario.ts";

const pair = sharedScene(scenario, { text: PAIR, leader: "e2" });

test(
  "a listing garbled by invalid UTF-8 is unknown: the plan asks for the leader, and nothing runs",
  {
    timeout: 180_000,
  },
  pair(
    "up",
    async (scene) => {
      const { plan, run } = await scene.start("stop");
      expect(run).toBeNull();
      expect(plan?.refused.map((r) => r.rule)).toContain("leader-unknown");
      expect(await scene.begun()).toEqual([]);
    },
    ["*:garbage-output"],
  ),
);

test(
  "a supervisor without access is unknown, not stopped: the plan is refused and nothing runs",
  {
    timeout: 180_000,
  },
  pair(
    "up",
    async (scene) => {
      const { plan, run } = await scene.start("start", { leader: "e1" });
      expect(run).toBeNull();
      expect(plan?.refused.map((r) => r.rule)).toContain("unseen");
      expect(await scene.begun()).toEqual([]);
    },
    ["e1:supervisor-denied"],
  ),
);

test(
  "a stop command that fails pauses with its exit code, and a retry runs it once more",
  {
    timeout: 240_000,
  },
  pair(
    "up",
    async (scene) => {
      const { run: begun } = await scene.begin("stop");
      const paused = await scene.settled();
      expect(paused.pause?.rule, paused.sentence).toBe("command-failed");
      expect(paused.pause?.node).toBe("e1");
      expect(paused.pause?.reason).toContain("exited with 1");
      expect(paused.pause?.choices.map((c) => c.command)).toContain(`muster retry ${begun?.id} e1`);
      await scene.retry("e1");
      await scene.until("the retry has run", async () => (await scene.begun()).length === 2);
      const again = await scene.settled();
      expect(again.pause?.rule).toBe("command-failed");
      expect(await scene.begun()).toEqual(["e1 atscale_stop", "e1 atscale_stop"]);
      const aborted = await scene.ask("abort");
      expect(["aborting", "aborted"]).toContain(aborted.state);
      expect((await scene.settled()).state).toBe("aborted");
      expect((await scene.stage.judge()).harm).toEqual([]);
    },
    ["e1:stop-fails"],
  ),
);

test(
  "a service that is FATAL after its start is hopeless: the run pauses before anything else starts",
  {
    timeout: 240_000,
  },
  pair(
    "stopped",
    async (scene) => {
      await scene.begin("start", { leader: "e2" });
      const paused = await scene.settled();
      expect(paused.pause?.rule, paused.sentence).toBe("hopeless");
      expect(paused.pause?.reason).toContain("FATAL");
      expect(await scene.begun()).toEqual(["c1 atscale_start", "e2 atscale_start"]);
      expect((await scene.stage.judge()).harm).toEqual([]);
    },
    ["e2:fatal-service"],
  ),
);

test("a leader that moves after the plan pauses the run before the replica's stop, and today's roles can be accepted", {
  timeout: 240_000,
}, async () => {
  await using scene = await scenario({ text: ALL_ROLES, leader: "e1", faults: ["e1:leader-moves-after-stop=1"] });
  await scene.begin("stop");
  const paused = await scene.settled();
  expect(paused.pause?.rule, paused.sentence).toBe("roles-changed");
  expect(await scene.begun()).toEqual(["q1 atscale_stop"]);
  await expect(scene.resume()).rejects.toThrow("roles");
  await scene.resume(["roles-changed"]);
  const run = await scene.settled();
  expect(run.state, run.sentence).toBe("done");
  expect((await scene.begun()).slice(1)).toEqual(["e1 atscale_stop", "e2 atscale_stop", "c1 atscale_stop"]);
  const { harm } = await scene.stage.judge();
  expect(harm.filter((h) => h.harm !== "leader-moved")).toEqual([]);
});

test("maintenance mode that is switched on during a stop pauses it before the leader, whose Postgres would keep running", {
  timeout: 240_000,
}, async () => {
  await using scene = await scenario({ text: PAIR, leader: "e2", faults: ["*:paused-after-stop=1"] });
  await scene.begin("stop");
  const paused = await scene.settled();
  expect(paused.pause?.rule, paused.sentence).toBe("paused");
  expect(paused.pause?.choices.map(({ command }) => command)).toContain("muster resume bi-pair.1 --override paused:e2");
  expect(await scene.begun()).toEqual(["e1 atscale_stop"]);
  expect((await scene.stage.judge()).harm).toEqual([]);
});

test("a stop that hangs pauses at the phase's deadline and is never killed or run again", {
  timeout: 240_000,
}, async () => {
  await using scene = await scenario({ text: ONE_ENGINE, faults: ["e1:stop-hangs"], speed: 60 });
  await scene.begin("stop");
  const paused = await scene.settled("stay");
  expect(paused.pause?.rule, paused.sentence).toBe("deadline");
  expect(paused.pause?.reason).toContain("still running");
  expect(paused.pause?.reason).toMatch(/Still stopping: engine\. It is safe to wait.*Do not kill supervisord/);
  expect(paused.sentence).toContain("engine is stopping");
  expect(await scene.begun()).toEqual(["e1 atscale_stop"]);
});
