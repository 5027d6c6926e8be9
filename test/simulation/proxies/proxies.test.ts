/** The proxies of every test run. test/long/simulation.test.ts has random seeds. */
import { expect, test } from "vitest";
import { openProxiedSite } from "../../released/proxied-site.ts";
import { proxyBugs } from "../bugs/proxy-bugs.ts";
import { ProxyJudge } from "../judge/proxies.ts";
import { dice } from "../kernel/dice.ts";
import { Operator } from "../operator.ts";
import { loadProduct } from "../products/all.ts";
import { loadBundled } from "../products/model.ts";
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

test.each([
  { bug: "waive-every-proxy", faults: [expect.stringContaining("was stopped without a drain")] },
  { bug: "no bug", faults: [] },
])("a waiver of the pooler does not cover the balancer: $bug", SLOW, async ({ bug, faults }) => {
  const { definition } = await loadProduct("patroni");
  const { stage, desk, proxies } = openProxiedSite(
    definition,
    ["haproxy", "pgbouncer"].map(loadBundled),
    proxyBugs[bug],
  );
  const operator = new Operator(stage, dice(1));
  new ProxyJudge(stage, proxies);
  await desk.apply(stage.scene.text);
  await operator.start("roll", null);
  proxies.database.cannotPause = "it pools sessions";
  await desk.until(() => operator.run?.life.is === "paused");
  proxies.reload();
  await stage.pass(70_000);
  await operator.ask({ do: "resume", who: "ann", accept: ["proxy-unusable:pool"] });
  await stage.clock.until(() => operator.open === null, 120_000);
  expect(stage.witness.faults).toEqual(faults);
  expect(stage.witness.excuses).toMatchObject([{ name: "proxy-waived", node: "pool", run: "db.1" }]);
});

/** A roll, at the moment when the pool is paused for the switchover. */
async function rollUntilPause(bug = "no bug") {
  const { definition } = await loadProduct("patroni");
  const { stage, desk, proxies } = openProxiedSite(
    definition,
    ["haproxy", "pgbouncer"].map(loadBundled),
    proxyBugs[bug],
  );
  new ProxyJudge(stage, proxies);
  await desk.apply(stage.scene.text);
  await new Operator(stage, dice(1)).start("roll", null);
  expect(await stage.clock.until(() => proxies.isPaused, 120_000)).toBe(true);
  return { stage, proxies };
}

test.each([
  { bug: "forget-to-resume", awayMs: 1_000, faults: [expect.stringContaining("only the timer")], excuses: [] },
  { bug: "no bug", awayMs: 1_000, faults: [], excuses: [] },
  { bug: "no bug", awayMs: 30_000, faults: [], excuses: [{ name: "pause-ran-out" }] },
])("only a lasting fault excuses a pause that runs out: $bug, NATS away for $awayMs ms", SLOW, async (row) => {
  const { stage } = await rollUntilPause(row.bug);
  stage.nats.led = false;
  await stage.pass(row.awayMs);
  stage.nats.led = true;
  await stage.pass(40_000);
  expect(stage.witness.faults).toEqual(row.faults);
  expect(stage.witness.excuses).toMatchObject(row.excuses);
});

test("a switchover that could not be sent during its pause waits for another pause", SLOW, async () => {
  const { stage, proxies } = await rollUntilPause();
  stage.network.cut("m1", proxies.findLeader() ?? "");
  await stage.clock.until(() => !proxies.isPaused, 30_000);
  stage.network.heal();
  await stage.pass(40_000);
  expect(stage.witness.faults).toEqual([]);
  expect(stage.witness.starts.filter(({ id }) => id.includes("/hand-over/"))).toHaveLength(1);
  expect(proxies.pauses).toBe(2);
});
