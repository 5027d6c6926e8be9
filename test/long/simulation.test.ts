/** More of the simulation than `.ci/run` has time for. */

import { randomInt } from "node:crypto";
import { expect, test } from "vitest";
import { FUTILE } from "../simulation/advised-person.ts";
import { DELIBERATE_BUGS } from "../simulation/bugs/catalogue.ts";
import { crashEverywhere } from "../simulation/crash-points.ts";
import { allProducts } from "../simulation/products/all.ts";
import { playStorm } from "../simulation/storm/play-storm.ts";
import { drawScript } from "../simulation/storm/script.ts";
import { catchBug } from "../simulation/storm/search.ts";

const LONG = { timeout: 3_600_000 };
const products = await allProducts();

test("random storms keep every promise", LONG, async () => {
  const first = randomInt(1e8);
  const futile = [];
  for (let seed = first; seed < first + 200; seed += 1) {
    const { faults } = await playStorm(drawScript(seed, products));
    const harmful = faults.filter((fault) => !FUTILE.test(fault));
    expect(harmful, `npm run -s simulate -- --seed ${seed} --trace`).toEqual([]);
    if (faults.length > 0) futile.push(seed);
  }
  // With the budget of 3 in 1,000 used up, one search in 40 would have more.
  expect(futile.length, `futile advice, seeds ${futile}`).toBeLessThanOrEqual(2);
});

test.each(products)("$name has the same storm twice for the same seed", LONG, async (product) => {
  const traces: string[][] = [[], []];
  for (const trace of traces) await playStorm(drawScript(19, [product]), { tell: (line) => trace.push(line) });
  expect(traces[1]).toEqual(traces[0]);
});

test.each(products)(
  "a restart of $name survives a crash at the first and the last call of each kind",
  LONG,
  async (product) => {
    expect(await crashEverywhere(product, (calls) => calls.toSpliced(1, Math.max(0, calls.length - 2)))).toEqual([]);
  },
);

// A waiver of one proxy is too rare to be drawn: test/simulation/proxies/proxies.test.ts catches that bug.
const DRAWN = [...DELIBERATE_BUGS.keys()].filter((bug) => bug !== "waive-every-proxy");

test.each(DRAWN)("the bug %s is caught, by a seed that passes without it", LONG, async (bug) => {
  const caught = await catchBug(bug, 2_000);
  console.log(`${bug}: seed ${caught?.seed}: ${caught?.faults[0]?.split("\n")[0]}`);
  expect(caught).not.toBeNull();
});
