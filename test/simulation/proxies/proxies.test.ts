/** The proxies of every test run. test/long/simulation.test.ts has random seeds. */
import { expect, test } from "vitest";
import { proxyBugs } from "../bugs/proxy-bugs.ts";
import { loadProduct } from "../products/all.ts";
import { simulateProxies } from "./simulate-proxies.ts";

const SLOW = { timeout: 600_000 };

test("runs behind proxies keep every promise", SLOW, async () => {
  let pauses = 0;
  for (let seed = 1; seed <= 12; seed += 1) {
    const storm = await simulateProxies(seed, await loadProduct("patroni"));
    expect(storm.faults, `npm run -s simulate -- --proxies --product patroni --seed ${seed} --trace`).toEqual([]);
    pauses += storm.pauses;
  }
  expect(pauses).toBeGreaterThan(0);
});

test.each([
  ["forget-to-resume", /only the timer ended a pause/],
  ["forget-to-drain", /was stopped without a drain/],
  ["forget-to-put-back", /still drained after a start/],
])("the bug %s is caught", SLOW, async (bug, fault) => {
  const [product, flaws] = [await loadProduct("patroni"), proxyBugs[bug]];
  for (let seed = 1; seed <= 40; seed += 1)
    if (fault.test((await simulateProxies(seed, product, flaws && { flaws })).faults.join())) return;
  expect.fail("no seed catches it");
});
