import { randomInt } from "node:crypto";
import { expect, test } from "vitest";
import { playDrift } from "./play-drift.ts";

async function playSeeds(first: number, count: number) {
  const trials = [];
  for (let seed = first; seed < first + count; seed += 1)
    trials.push(
      await playDrift(seed).catch((error) => ({ outcome: "threw", violations: [`seed ${seed}: ${error.stack}`] })),
    );
  return trials;
}

test("a cluster that changes under its file comes to no harm, and gets no false verdict", {
  timeout: 600_000,
}, async () => {
  const trials = await playSeeds(1, 18);
  expect(trials.flatMap(({ violations }) => violations)).toEqual([]);
  expect(new Set(trials.map(({ outcome }) => outcome.split(" ")[1]))).toEqual(new Set(["refused", "paused", "ended"]));
});

test("the same from a random seed", { tags: ["long"], timeout: 1_200_000 }, async () => {
  const first = randomInt(1e9);
  const trials = await playSeeds(first, 300);
  const counts = [...Map.groupBy(trials, ({ outcome }) => outcome)].map(
    ([outcome, same]) => `${outcome}: ${same.length}`,
  );
  console.log(`from seed ${first}: ${counts.sort().join(", ")}`);
  expect(trials.flatMap(({ violations }) => violations)).toEqual([]);
});

test.for(["trusts-the-file", "searches-no-host"] as const)(
  "the deliberate bug %s is caught",
  { tags: ["long"], timeout: 600_000 },
  async (bug) => {
    const violations = [];
    for (let seed = 1; seed < 200 && violations.length === 0; seed += 1)
      violations.push(...(await playDrift(seed, bug)).violations.filter((text) => text.includes("safe to power off")));
    expect(violations).not.toEqual([]);
  },
);
