/** The storms of every test run. test/long/simulation.test.ts has more, random ones, and every deliberate bug. */
import { describe, expect, test } from "vitest";
import { allProducts, loadProduct } from "./products/all.ts";
import { catchBug, simulate } from "./simulate.ts";

const SEEDS = process.env.MUSTER_LONG ? 10 : 3;

describe.each(await allProducts())("$name", { timeout: 600_000 }, (product) => {
  test("keeps every promise through storms, and most runs end done", async () => {
    let [runs, done] = [0, 0];
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const storm = await simulate(seed, product);
      expect(storm.faults, `npm run -s simulate -- --seed ${seed} --product ${product.name} --trace`).toEqual([]);
      runs += storm.runs;
      done += storm.done;
    }
    expect(done / runs).toBeGreaterThan(0.6);
  });

  test("has the same storm twice for the same seed", { tags: ["long"] }, async () => {
    const [first, second] = [[], []] as [string[], string[]];
    await simulate(19, product, { tell: (line) => first.push(line) });
    await simulate(19, product, { tell: (line) => second.push(line) });
    expect(second).toEqual(first);
  });

  test("exposes a controller that believes exit codes", async () => {
    expect(await catchBug("believe-the-exit-code", product, 50)).not.toBeNull();
  });
});

test.each([
  ["search-the-text-for-people", "singlestore", /harm: .*(has not gone yet|still ran)/],
  ["trust-an-unread-copy", "atscale", /harm: writes-lost/],
])(
  "the bug %s is detected by the harm that it does to %s",
  { tags: ["long"], timeout: 600_000 },
  async (bug, name, harm) => {
    expect((await catchBug(bug, await loadProduct(name), 50))?.faults[0]).toMatch(harm);
  },
);
