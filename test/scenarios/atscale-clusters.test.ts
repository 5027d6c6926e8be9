/**
 * Rehearses clusters of every shape. Judged by the simulator's own logs of commands and harm.
 */
import { expect, test } from "vitest";
import { sortedFromEnd } from "../support/begun.ts";
import { sharedScene } from "../support/shared-scene.ts";
import { FIVE_QUERY_ENGINES, MIXED_NAMES, ONE_ENGINE } from "./atscale-clusters.ts";
import { scenario } from "./scenario.ts";

const both = (stop: readonly string[], start: readonly string[]) => [
  ...stop.map((node) => `${node} atscale_stop`),
  ...start.map((node) => `${node} atscale_start`),
];

const mixedNames = sharedScene(scenario, { text: MIXED_NAMES, leader: "bi-03" });

test("a cluster of one engine and no query engine restarts without harm", { timeout: 180_000 }, async () => {
  await using scene = await scenario({ text: ONE_ENGINE });
  await scene.begin("restart");
  const run = await scene.settled();
  expect(run.state, run.sentence).toBe("done");
  expect(await scene.begun()).toEqual(both(["e1", "c1"], ["c1", "e1"]));
  expect((await scene.stage.judge()).harm).toEqual([]);
});

test("five query engines are stopped first, one at a time, and started last, together", {
  tags: ["long"],
  timeout: 240_000,
}, async () => {
  await using scene = await scenario({ text: FIVE_QUERY_ENGINES });
  await scene.begin("restart");
  const run = await scene.settled();
  expect(run.state, run.sentence).toBe("done");
  const wide = ["q1", "q2", "q3", "q4", "q5"];
  expect(sortedFromEnd(await scene.begun(), 5)).toEqual(both([...wide, "e1", "c1"], ["c1", "e1", ...wide]));
  const { harm, commands } = await scene.stage.judge();
  expect(harm).toEqual([]);
  const underway = new Set<string>();
  for (const { node, event, command } of commands) {
    if (command === "atscale_start") continue;
    if (event === "began") underway.add(node);
    else underway.delete(node);
    expect(underway.size, `${[...underway].join(" and ")} at once`).toBeLessThanOrEqual(1);
  }
});

test(
  "a start without an earlier stop by Muster begins with the copy that led last, as the disks show",
  {
    timeout: 180_000,
  },
  mixedNames("stopped", async (scene) => {
    await scene.begin("start");
    const run = await scene.settled();
    expect(run.state, run.sentence).toBe("done");
    const engines = (await scene.begun()).filter((command) => /^bi-0[23] /.test(command));
    expect(engines).toEqual(["bi-03 atscale_start", "bi-02 atscale_start"]);
    expect((await scene.stage.judge()).harm).toEqual([]);
  }),
);

test(
  "members listed in mixed case and with full names are matched to their nodes",
  { timeout: 180_000 },
  mixedNames("up", async (scene) => {
    const { plan } = await scene.begin("restart");
    expect(plan?.refused).toEqual([]);
    const run = await scene.settled();
    expect(run.state, run.sentence).toBe("done");
    expect(await scene.begun()).toEqual(both(["bi-02", "bi-03", "bi-01"], ["bi-01", "bi-03", "bi-02"]));
    expect((await scene.stage.judge()).harm).toEqual([]);
  }),
);

test(
  "a stop remembers the leader, and the next start begins with it automatically",
  { timeout: 240_000 },
  mixedNames("up", async (scene) => {
    await scene.begin("stop");
    const stopped = await scene.settled();
    expect(stopped.verdict).toContain("SAFE TO POWER OFF");
    await scene.stage.controller.kill();
    await scene.stage.restartController();
    const { plan } = await scene.begin("start");
    expect(plan?.refused).toEqual([]);
    expect(plan?.bindings.map((b) => `${b.name} ${b.node} ${b.standing}`)).toEqual(["leader bi-03 confirmed-at-stop"]);
    const run = await scene.settled();
    expect(run.state, run.sentence).toBe("done");
    expect((await scene.begun()).slice(3)).toEqual(["bi-01", "bi-03", "bi-02"].map((node) => `${node} atscale_start`));
    expect((await scene.stage.judge()).harm).toEqual([]);
  }),
);
