/** The time that a plan gives, against the virtual clock and the processes of the simulated hosts. */

import { describe, expect, test } from "vitest";
import type { Estimate } from "../../shared/wire/generated/muster/controller/v1/Estimate.ts";
import { openOutageSite } from "../simulation/outages/outage-site.ts";
import { type attachSite, openSharedSite, openSite, type SiteSetup } from "./unfinished/site.ts";

type Site = Awaited<ReturnType<typeof attachSite>>;

/** A patch takes a minute, and a task half of that. */
async function openSlowSite(setup: SiteSetup): Promise<Site> {
  const site = await openSite(setup);
  const { clock, hosts, world } = site.stage;
  world.runOnHost = async (host, action) => {
    if (action === "reboot") clock.after(500, () => hosts.get(host)?.losePower());
    if (action === "patch") await clock.sleep(60_000);
    return 0;
  };
  site.tasks.perform = () => clock.sleep(29_000);
  return site;
}

const readPlan = async ({ exits }: Site, line: string): Promise<{ id: string; estimate: Estimate }> =>
  JSON.parse(await exits(0, `plan ${line} -o json`));

/** `downMs`: from the first moment at which no server runs, until the last. */
async function measure(site: Site, line: string): Promise<{ totalMs: number; downMs: number }> {
  await site.begin(line);
  const beganMs = site.stage.clock.nowMs;
  const down: number[] = [];
  await site.until(() => {
    if (site.listRunning().length === 0) down.push(site.stage.clock.nowMs);
    return !site.isMoving();
  });
  const totalMs = site.stage.clock.nowMs - beganMs;
  await site.pass(40_000);
  return { totalMs, downMs: (down.at(-1) ?? 0) - (down[0] ?? 0) };
}

function expectNear(estimatedMs: number, realMs: number): void {
  expect(Math.abs(estimatedMs / realMs - 1), `${estimatedMs} ms estimated, ${realMs} ms taken`).toBeLessThan(0.2);
}

async function expectPredicted(site: Site, line: string): Promise<Estimate> {
  const { estimate } = await readPlan(site, line);
  expect(estimate.unmeasured).toEqual([]);
  const { totalMs, downMs } = await measure(site, line);
  expectNear(estimate.totalMs, totalMs);
  expect(estimate.outages.length).toBe(downMs > 0 ? 1 : 0);
  for (const { ms } of estimate.outages) expect(ms).toSatisfy(() => ms >= downMs && ms <= estimate.totalMs);
  return estimate;
}

describe.each(["atscale", "ocient", "singlestore"] as const)("%s", (product) => {
  test("a stop and a start predict a restart, and change no plan's id", async () => {
    const site = await openSlowSite({ product });
    const first = await readPlan(site, "restart db");
    expect(first.estimate.unmeasured).toEqual(["the stop", "the start"]);
    const stop = await measure(site, "stop db");
    const start = await measure(site, "start db");
    expect(first.estimate.totalMs).toSatisfy((ms: number) => ms > 0 && ms < stop.totalMs + start.totalMs);
    expect((await readPlan(site, "restart db")).id).toBe(first.id);
    await expectPredicted(site, "restart db");
  });

  test("a patch with an outage predicts the next", async () => {
    const site = await openSlowSite({ product });
    const line = "patch db --outage db --reboot always";
    const first = await readPlan(site, line);
    expect(first.estimate.unmeasured).toEqual(["the stop", "the patch", "the reboot", "the start"]);
    await measure(site, line);
    expect((await readPlan(site, line)).id).toBe(first.id);
    await expectPredicted(site, line);
  });
});

test.each([
  ["ocient", "patch db --reboot always"],
  ["singlestore", "patch db --reboot always --while-down change --soak 1m"],
  ["singlestore", "patch db --reboot never --by-group"],
  ["singlestore", "roll db --while-down change"],
  ["singlestore", "restart db --canary --while-down change"],
  ["ocient", "roll db"],
] as const)("%s: the first `%s` predicts the second", { tags: ["long"] }, async (product, line) => {
  const site = await openSlowSite({ product });
  await measure(site, line);
  await expectPredicted(site, line);
});

test.each([
  ["atscale", false, "patch db --outage db --reboot always --parallel 5 --no-canary"],
  ["ocient", true, "patch db --outage db --reboot always --parallel 8 --no-canary"],
  ["ocient", false, "patch db --outage db --reboot always --parallel 3 --canary"],
  ["singlestore", true, "patch db --outage db --reboot always --parallel 6 --no-canary"],
] as const)(
  "%s, starting at boot %s: the first `%s` predicts the second",
  { tags: ["long"] },
  async (product, startsAtBoot, line) => {
    const site = await openOutageSite({ product, startsAtBoot });
    await measure(site, line);
    await expectPredicted(site, line);
  },
);

test.each(["patch db --outage db --reboot never", "restart db --while-down change"])(
  "`%s` predicts what it takes with --parallel",
  async (line) => {
    const site = await openSlowSite({});
    await measure(site, line);
    await expectPredicted(site, `${line} --parallel 2`);
    await expectPredicted(site, `${line} --parallel 3`);
  },
);

test("the turn of one node predicts the roll of all, with a soak that has never run", async () => {
  const site = await openSlowSite({});
  await measure(site, "roll db --nodes a,b --while-down change");
  await expectPredicted(site, "roll db --while-down change --soak 2m");
});

test("without a history, short prescribed waits are no estimate, and a longer minimum says what it lacks", async () => {
  const { exits, carryOut } = await openSlowSite({ product: "atscale" });
  expect(await exits(0, "plan restart db")).not.toContain("Takes");
  await carryOut("restart db");
  expect(await exits(0, "plan restart db")).toMatch(/Takes about 6 min; db is down for about 6 min/);
  expect(await exits(0, "plan restart db --while-down change")).toMatch(/at least.*yet timed task change here/);
  expect(await exits(0, "plan patch db --outage db --reboot never")).toMatch(/at least.*yet timed the patch here/);
});

test("SingleStore: tasks before the stop, and what follows once the nodes are up, are no part of the outage", async () => {
  const site = await openSlowSite({ product: "singlestore", tasks: { change: {}, other: {} } });
  await measure(site, "restart db --before change --after other");
  const { totalMs, outages } = (await readPlan(site, "restart db --before change --after other")).estimate;
  expect(totalMs - (outages[0]?.ms ?? 0)).toBeGreaterThan(2 * 6 * 30_000 + 5_000);
});

test("an edited task has no estimate from the old command", async () => {
  const site = await openSlowSite({});
  const line = "restart db --while-down change";
  const readTimes = () =>
    site.session.call("MakePlan", { cluster: "db", verb: "restart", options: { whileDown: "change" } });
  await measure(site, line);
  expect(await readTimes()).toMatchObject({ estimate: { unmeasured: [] }, usual: { runs: 1 } });
  for (const host of site.stage.hosts.values()) Object.assign(host.tasks.change ?? {}, { run: ["/opt/edited"] });
  expect(await readTimes()).toMatchObject({ estimate: { unmeasured: ["task change"] }, usual: null });
  site.tasks.perform = () => site.stage.clock.sleep(200_000);
  await measure(site, line);
  await expectPredicted(site, line);
});

test("a run that has paused teaches nothing", async () => {
  const site = await openSlowSite({});
  site.failTask(1);
  await site.carryOut("restart db --while-down change");
  await site.exits(0, `retry db ${site.tasks.begun[0]?.split(" ")[0]}`);
  await site.settle();
  await site.pass(40_000);
  expect((await readPlan(site, "restart db")).estimate.unmeasured).toEqual(["the stop", "the start"]);
});

test("`why` gives the time left of a first patch once a host is done, and none while it is paused or overdue", async () => {
  const site = await openSlowSite({ product: "ocient" });
  const { begin, exits, pass, settle, stage } = site;
  const readLeft = async (): Promise<number> => JSON.parse(await exits(0, "why order.1 -o json")).leftMs;
  await begin("patch db --reboot never");
  expect(await readLeft()).toBe(-1);
  await pass(200_000);
  expect(await exits(0, "why order.1")).toMatch(/so far · ~\d+ min left/);
  const [leftMs, atMs] = [await readLeft(), stage.clock.nowMs];
  await settle();
  expectNear(leftMs, stage.clock.nowMs - atMs);

  stage.world.runOnHost = () => stage.clock.sleep(600_000).then(() => 0);
  await begin("patch db --reboot never");
  expect(await exits(0, "why order.2")).toContain(" left");
  await pass(200_000);
  expect(await exits(0, "why order.2")).not.toContain(" left");
});

test("clusters that need each other are down for different times", async () => {
  const site = await openSharedSite({}, ["keys"]);
  await measure(site, "restart db keys");
  const { estimate } = await readPlan(site, "restart db keys");
  const [db, keys] = ["db", "keys"].map((name) => estimate.outages.find(({ cluster }) => cluster === name)?.ms ?? 0);
  expect(keys).toSatisfy((ms: number) => ms > 0 && ms < (db ?? 0));
  expectNear(estimate.totalMs, (await measure(site, "restart db keys")).totalMs);
});
