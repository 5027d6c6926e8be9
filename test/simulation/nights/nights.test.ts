/** The patch nights of every test run. test/long/simulation.test.ts has random ones, and every deliberate bug. */
import { expect, test } from "vitest";
import { simulateNight } from "./simulate-night.ts";

test("patch nights keep every promise over several windows", { timeout: 600_000 }, async () => {
  const nights = [];
  for (const seed of [1, 2, 3]) {
    const storm = await simulateNight(seed);
    expect(storm.faults, `npm run -s simulate -- --nights --seed ${seed} --trace`).toEqual([]);
    nights.push(storm.nights);
  }
  expect(Math.max(...nights)).toBeGreaterThan(1);
});
