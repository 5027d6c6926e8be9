/** The power cuts of every test run. test/long/simulation.test.ts has random ones, and every deliberate bug. */
import { expect, test } from "vitest";
import { simulatePower } from "./simulate-power.ts";

test("power cuts keep every promise", { timeout: 600_000 }, async () => {
  let outages = 0;
  for (const seed of [9, 12]) {
    const storm = await simulatePower(seed);
    expect(storm.faults, `npm run -s simulate -- --power --seed ${seed} --trace`).toEqual([]);
    outages += storm.outages;
  }
  expect(outages).toBeGreaterThan(0);
});
