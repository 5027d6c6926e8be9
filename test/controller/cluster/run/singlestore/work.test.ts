/** Running work and pipelines, with a virtual clock. Judged by the simulated cluster's own record. */
import { expect, test } from "vitest";
import { WH_ONE, WH_PAIR } from "../../../../scenarios/singlestore-clusters.ts";
import { clean, done } from "../../../../simulation/cases/checks.ts";
import { type SingleStoreScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";

const LONG = { tags: ["long"] };
const WORK = ["backup-runs", "restore-runs", "rebalance-runs", "long-write", "dr-lags"].map((name) => `m1:${name}`);
const createScene = (text: string, ...faults: string[]): SingleStoreScene =>
  singlestoreScene({ text, attachDelaySeconds: 2, faults: ["*:slow-recovery=4", ...faults] });
const readWarnings = async ({ fleet }: SingleStoreScene, verb: string, nodes: string[] = []): Promise<string> =>
  (await fleet.plan(verb, { nodes })).warnings.join("\n");

test.each([
  ["stop", []],
  ["roll", ["l1", "l2"]],
])("the plan of a %s names each kind of work once", async (verb, nodes) => {
  expect(await readWarnings(createScene(WH_PAIR), verb, nodes)).not.toContain("m1");
  const warnings = await readWarnings(createScene(WH_PAIR, ...WORK), verb, nodes);
  for (const text of [
    "a backup of sales",
    "a restore of 12m",
    "promoting partitions of sales",
    "a write of 12m (user etl, connection 812",
    "sales is 340 MB behind",
  ])
    expect(warnings.split(text), warnings).toHaveLength(2);
});

test("a missing view hides no other", async () => {
  const warnings = await readWarnings(createScene(WH_ONE, "m1:views-missing", ...WORK), "stop");
  expect(warnings).toContain("Not checked: backup-ends on m1: Unknown table 'MV_BACKUP_STATUS'");
  expect(warnings).toContain("a restore of 12m");
});

test("a user who may not see the work of others does not conclude that there is none", async () => {
  const warnings = await readWarnings(createScene(WH_ONE, "m1:no-rights", ...WORK), "stop");
  expect(warnings.match(/Not checked: .*PROCESS/g), warnings).toHaveLength(5);
});

test.each(["views-missing", "no-rights"])("%s does not hold up a restart", LONG, async (fault) => {
  expect(await done(createScene(WH_ONE, `m1:${fault}`), "restart")).toMatch(/Not checked: pipelines on m1: .*PIPELINE/);
});

test.each(WORK.slice(0, 3))("no leaf is detached during %s", LONG, async (fault) => {
  const scene = createScene(WH_PAIR, fault);
  await scene.fleet.start("roll", { nodes: ["l2"] });
  await scene.fleet.pass(60_000);
  expect(scene.begun()).toEqual([]);
  scene.hosts.fault(fault, false);
  expect((await scene.fleet.settled()).status).toMatchObject({ how: "done" });
  clean(scene);
});

test.each([
  ["restart", []],
  ["roll", ["l2"]],
])("a %s names only the pipelines that failed during it", LONG, async (verb, nodes) => {
  const scene = createScene(WH_PAIR, "l2:pipeline-fails");
  expect(await done(scene, verb, { nodes })).toContain("PIPELINES IN ERROR since the stop: sales.orders");
  expect(await done(scene, verb, { nodes })).not.toMatch(/pipeline/i);
});

test("a start without a stop does not claim that a pipeline worked before", async () => {
  const faults = ["*:slow-recovery=4", "l1:pipeline-fails"];
  const scene = singlestoreScene({ text: WH_ONE, start: "stopped", attachDelaySeconds: 2, faults });
  expect(await done(scene, "start")).toContain("(their earlier state is not known): sales.orders");
});

test("a roll does not speak of a master that is down", async () => {
  const { phases } = await createScene(WH_PAIR).fleet.plan("roll");
  expect(JSON.stringify(phases)).not.toContain("master is down");
});

test("new command processes are no restarts of the engine", LONG, async () => {
  const scene = singlestoreScene({
    text: WH_ONE,
    start: "stopped",
    attachDelaySeconds: 2,
    faults: ["l1:slow-recovery=60"],
  });
  await scene.fleet.start("start");
  for (const offset of [100, 200, 300, 400, 500]) {
    scene.hosts.childPidOffset = offset;
    await scene.fleet.pass(10_000);
  }
  expect((await scene.fleet.settled()).status).toMatchObject({ how: "done" });
});
