import { expect, test } from "vitest";
import { visitInSlices } from "../../shared/slices.ts";

test.each([
  [1, [1, 2, 3, 4], undefined],
  [10, [1, 2, "turn", 3, 4], undefined],
  [50, [1, "turn", 2, 3, "turn", 4], 50],
])("items of %i ms are visited as %j", async (eachMs, expected, lateAfterMs) => {
  let now = 0;
  const done: unknown[] = [];
  const clock = { now: () => now, sleep: async () => void done.push("turn") };
  await visitInSlices(
    clock,
    [1, 2, 3, 4],
    (item) => {
      now += eachMs;
      done.push(item);
    },
    lateAfterMs,
  );
  expect(done).toEqual(expected);
});
