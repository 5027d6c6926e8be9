/** Faults in a host's files, processes and output, which only real processes show. Judged by the simulator's own logs of commands and harm. */
import { expect, test } from "vitest";
import { rehearsed } from "../support/rehearsed.ts";
import { sharedScene } from "../support/shared-scene.ts";
import { ELSEWHERE, ONE_ENGINE, starts, stops } from "./atscale-clusters.ts";

const oneEngine = sharedScene(rehearsed, { text: ONE_ENGINE });

test(
  "a missing vendor command refuses the plan before anything is touched",
  { tags: ["long"], timeout: 180_000 },
  oneEngine(
    "up",
    async (scene) => {
      const { plan, run } = await scene.start("stop");
      expect(run).toBeNull();
      expect(plan?.refused.map((r) => r.rule)).toEqual(["roll-call"]);
      expect(plan?.refused[0]?.message).toContain("atscale_stop");
      expect(await scene.begun()).toEqual([]);
    },
    ["c1:missing-binary"],
  ),
);

test(
  "100 MB of output of a stop command change nothing about it",
  { tags: ["long"], timeout: 240_000 },
  oneEngine(
    "up",
    async (scene) => {
      await scene.begin("stop");
      const run = await scene.settled();
      expect(run.state, run.sentence).toBe("done");
      expect(await scene.begun()).toEqual(stops("e1", "c1"));
      expect((await scene.stage.judge()).harm).toEqual([]);
    },
    ["e1:huge-output"],
  ),
);

test.skipIf(process.getuid?.() !== 0)(
  "a start is refused where files of another user lie in the log folder, until overridden by name",
  { tags: ["long"], timeout: 240_000 },
  oneEngine(
    "stopped",
    async (scene) => {
      const { refused } = await scene.plan("start", { leader: "e1" });
      expect(refused.map(({ rule, override }) => `${rule} by ${override}`)).toEqual([
        "root-owned by --override root-owned:e1",
      ]);
      expect(refused[0]?.message).toContain("log/engine.log");
      const { plan } = await scene.begin("start", { leader: "e1", overrides: ["root-owned"] });
      expect(plan?.refused).toEqual([]);
      const run = await scene.settled();
      expect(run.state, run.sentence).toBe("done");
      expect(await scene.begun()).toEqual(starts("c1", "e1"));
    },
    ["e1:root-owned"],
  ),
);

test(
  "a disk that fills during a stop pauses with what the command printed; with free space again a retry finishes",
  {
    timeout: 240_000,
  },
  oneEngine(
    "up",
    async (scene) => {
      await scene.begin("stop");
      const paused = await scene.settled();
      expect(paused.pause?.rule, paused.sentence).toBe("command-failed");
      expect(paused.pause?.output.join("\n")).toContain("No space left on device");
      expect(await scene.begun()).toEqual(stops("e1"));
      await scene.fault("e1:disk-full", false);
      await scene.retry("e1");
      const run = await scene.settled();
      expect(run.state, run.sentence).toBe("done");
      expect(await scene.begun()).toEqual(stops("e1", "e1", "c1"));
      expect((await scene.stage.judge()).harm).toEqual([]);
    },
    ["e1:disk-full"],
  ),
);

test("a product installed elsewhere, on other ports, restarts; somebody else's process and a service that had exited are named, not waited for", {
  tags: ["long"],
  timeout: 240_000,
}, async () => {
  await using scene = await rehearsed({ text: ELSEWHERE, faults: ["e1:extra-process", "q1:exited-service"] });
  const { plan } = await scene.begin("restart");
  expect(plan?.refused).toEqual([]);
  expect(plan?.notes).toContainEqual(
    expect.stringMatching(/^e1 pid \d+ "\/.+" \(.+, .+\): not AtScale's, so it is ignored$/),
  );
  expect(plan?.notes).toContain("q1 egress was EXITED before the stop, so the next start does not wait for it");
  const run = await scene.settled();
  expect(run.state, run.sentence).toBe("done");
  expect(await scene.begun()).toEqual([...stops("q1", "e1", "c1"), ...starts("c1", "e1", "q1")]);
  expect((await scene.stage.judge()).harm).toEqual([]);
});
