import { expect, test } from "vitest";
import { isMissed } from "./judge.ts";

test.for([
  { costs: [100, 1500], missed: false },
  { costs: [100, 1501], missed: true },
  { costs: [0.1, 20], missed: false },
  { costs: [0.1, 40], missed: true },
  { costs: [100, "timed out"], missed: true },
  { costs: [Number.NaN, 100], missed: true },
  { costs: [100], missed: true },
])("a row that costs $costs misses the target: $missed", ({ costs, missed }) => {
  expect(isMissed({ name: "row", costs })).toBe(missed);
});
