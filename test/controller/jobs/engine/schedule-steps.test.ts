import { expect, test } from "vitest";
import { scheduleSteps } from "../../../../controller/jobs/engine/schedule-steps.ts";
import { PATCH } from "../../../../controller/jobs/patch/kind.ts";
import { readSteps } from "../../../../controller/store/jobs/job.ts";
import type { PlannedCommand } from "../../../../controller/store/jobs/job-events.ts";

/** Steps of 10 s that wait for nothing. */
function schedule(given: readonly Partial<PlannedCommand>[], parallel = 10): readonly number[] {
  const steps = readSteps(
    given.map((more, i) => ({ cluster: "", host: `${i}`, verb: "reboot", batch: `${i}`, after: [], ...more })),
  );
  const options = { overrides: [], without: [], leader: null, parallel };
  const durations = steps.map(() => 10_000);
  return scheduleSteps(PATCH, { options, steps }, durations).beginsMs.map((ms) => ms / 1_000);
}

test("no more hosts begin than --parallel allows, and one of Muster's own goes alone", () => {
  expect(schedule([{}, {}, {}], 2)).toEqual([0, 0, 10]);
  expect(schedule([{}, { alone: true }, {}])).toEqual([0, 10, 0]);
});

test("a step waits for the last of those before it, and staggered reboots for each other", () => {
  const staggered = { batch: "outage", staggerMs: 3_000 };
  expect(schedule([staggered, staggered, staggered, { batch: "outage", after: [0, 2] }])).toEqual([0, 3, 6, 16]);
});
