/** An excuse that is used more often than its ceiling and chance explain fails the search. */
import { expect, test } from "vitest";
import { EXCUSES } from "./catalogue.ts";
import { countAllowed, ExcuseTally } from "./tally.ts";

const skip = { name: "person-skipped", node: "n1", run: "db.1", cause: "n2 began before n1 was up" } as const;

test("the allowance for chance shrinks as the sample grows", () => {
  expect(countAllowed(1, 0.0001)).toBe(1);
  expect(countAllowed(10, 0.5)).toBe(9);
  expect(countAllowed(200, 0.01)).toBe(8);
  expect(countAllowed(100_000, 0.05) / 100_000).toBeCloseTo(0.052, 3);
});

test("a storm counts once, and the storms of one product do not dilute those of another", () => {
  const tally = new ExcuseTally();
  for (let seed = 1; seed <= 1_000; seed += 1)
    tally.addStorm({ seed, product: "etcd", excuses: seed === 7 ? [skip, { ...skip, node: "n2" }] : [] });
  expect(tally.describeUses()).toEqual([expect.stringMatching(/person-skipped \(etcd\): 1 of 1000 storms.*seeds 7$/)]);
  expect(tally.describeExcesses()).toEqual([]);
  for (let seed = 1; seed <= 5; seed += 1) tally.addStorm({ seed, product: "redis", excuses: [skip] });
  expect(tally.describeExcesses()).toEqual([expect.stringContaining("person-skipped (redis): 5 of 5 storms")]);
});

test("every ceiling can be exceeded", () => {
  expect(Object.entries(EXCUSES).filter(([, { ceiling }]) => !(ceiling > 0 && ceiling < 1))).toEqual([]);
});
