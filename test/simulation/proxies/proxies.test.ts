/** Each excuse of proxies covers its own cause, and not a deliberate bug right beside it. */
import { expect, test } from "vitest";
import { openProxiedSite } from "../../released/proxied-site.ts";
import { proxyBugs } from "../bugs/proxy-bugs.ts";
import { ProxyJudge } from "../judge/proxies.ts";
import { dice } from "../kernel/dice.ts";
import { Operator } from "../operator.ts";
import { loadProduct } from "../products/all.ts";
import type { AnyHosts } from "../products/any-product.ts";
import { loadBundled } from "../products/model.ts";

const SLOW = { timeout: 600_000 };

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
  await desk.until(() => operator.run?.status.is === "paused");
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
  { bug: "forget-to-resume", unavailableMs: 1_000, faults: [expect.stringContaining("only the timer")], excuses: [] },
  { bug: "no bug", unavailableMs: 1_000, faults: [], excuses: [] },
  { bug: "no bug", unavailableMs: 30_000, faults: [], excuses: [{ name: "pause-ran-out" }] },
])("only a lasting fault excuses a pause that runs out: $bug, NATS away for $awayMs ms", SLOW, async (row) => {
  const { stage } = await rollUntilPause(row.bug);
  stage.nats.led = false;
  await stage.pass(row.unavailableMs);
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

test("a balancer that is reloaded just before its route is told again, before clients are let through", async () => {
  const { stage, proxies } = await rollUntilPause();
  await stage.clock.until(() => stage.witness.starts.some(({ id }) => id.includes("/lb/route/")), 60_000);
  proxies.reload();
  expect(await stage.clock.until(() => !proxies.isPaused, 5_000)).toBe(true);
  expect(proxies.delays).toEqual([]);
});

test("a result that arrives while the end of its run is written is not added to the closed log", async () => {
  const { stage, proxies } = await rollUntilPause();
  const types: string[] = [];
  const ending = Promise.withResolvers<void>();
  const run = proxies.run.bind(proxies);
  proxies.run = (action, argv) => (action === "undrain" ? ending.promise.then(() => 0) : run(action, argv));
  stage.witness.onEvent.add((_log, _n, { type }) => {
    types.push(type);
    if (type !== "run-ended") return;
    stage.nats.led = false;
    ending.resolve();
    stage.clock.after(3_000, () => Object.assign(stage.nats, { led: true }));
  });
  await stage.pass(90_000);
  expect(types.at(-1)).toBe("run-ended");
});

test("a route to the old leader does not count for its successor", async () => {
  const { definition } = await loadProduct("patroni");
  const { stage, desk, proxies } = openProxiedSite(definition, ["haproxy", "pgbouncer"].map(loadBundled));
  const world = stage.world as AnyHosts;
  await desk.apply(stage.scene.text);
  // One health check of each server has passed, which is not enough for writes.
  proxies.onPause = () => {
    for (const server of proxies.servers) server.health ||= 1;
  };
  const [replica = ""] = world.listSuccessors();
  stage.witness.onEvent.add((_log, _n, { type }) => type === "run-created" && world.moveLead(replica));
  const options = { overrides: [], without: [], leader: null, nodes: [replica] };
  const about = { pin: "", who: "ann", reason: "", ticket: "", onPause: "ask" } as const;
  await desk.call((office) => office.start({ cluster: "db", verb: "roll", options, ...about }));
  await stage.pass(60_000);
  expect([proxies.pauses, proxies.delays]).toEqual([1, []]);
});
