/** Consul's voters change while AtScale stops, and the next start needs those that remained. */
import { expect, test } from "vitest";
import { PAIR, starts } from "./atscale-clusters.ts";
import { scenario } from "./scenario.ts";

test.each(["*:consul-leaves", "*:consul-drops-voters"])(
  "with %s a restart needs nobody",
  { tags: ["long"], timeout: 240_000 },
  async (fault) => {
    await using scene = await scenario({ text: PAIR, faults: [fault], speed: 60 });
    await scene.begin("restart");
    expect((await scene.settled()).state).toBe("done");
    expect((await scene.stage.judge()).harm).toEqual([]);
  },
);

test("a start that lacks a voter pauses early, names Consul, and continues after the repair", {
  timeout: 240_000,
}, async () => {
  const faults = ["*:consul-drops-voters", "e1:volume-empty"];
  // At a higher speed the step's deadline shrinks to the same floor as the wait for an election.
  await using scene = await scenario({ text: PAIR, leader: "e1", start: "stopped", faults, speed: 25 });
  await scene.begin("start", { leader: "e2" });
  const { pause } = await scene.settled("stay");
  expect(pause).toMatchObject({
    rule: "stalled",
    node: "e2",
    reason: expect.stringContaining("Run only Consul there"),
  });
  expect(await scene.begun()).toEqual(starts("c1", "e2"));
  await scene.fault("*:consul-drops-voters", false);
  await scene.resume();
  expect((await scene.settled()).state).toBe("done");
});
