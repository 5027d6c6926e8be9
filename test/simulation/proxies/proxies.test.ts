/** The proxies of every test run. test/long/simulation.test.ts has random seeds. */
import { expect, test } from "vitest";
import { proxyBugs } from "../bugs/proxy-bugs.ts";
import { loadProduct } from "../products/all.ts";
import { simulateProxies } from "./simulate-proxies.ts";

const SLOW = { timeout: 600_000 };

test("runs behind proxies keep every promise", SLOW, async () => {
  let pauses = 0;
  // In the last one NATS loses a drain, and the next leader has nothing left to do but end the run.
  for (const seed of [2, 4, 9, 12, 807800348]) {
    const storm = await simulateProxies(seed, await loadProduct("patroni"));
    expect(storm.faults, `npm run -s simulate -- --proxies --product patroni --seed ${seed} --trace`).toEqual([]);
    pauses += storm.pauses;
  }
  expect(pauses).toBeGreaterThan(0);
});

test.each([
  ["forget-to-resume", 12, /only the timer ended a pause/],
  ["forget-to-drain", 2, /was stopped without a drain/],
  ["forget-to-put-back", 4, /still drained after a start/],
])("the bug %s is caught", SLOW, async (bug, seed, fault) => {
  const [product, flaws] = [await loadProduct("patroni"), proxyBugs[bug]];
  expect((await simulateProxies(seed, product, flaws && { flaws })).faults[0]).toMatch(fault);
});
