/** Leaves that come back without their data, with a virtual clock. Judged by the simulated cluster's own record. */
import { expect, test } from "vitest";
import { WH_FLAT, WH_PAIR } from "../../../../scenarios/singlestore-clusters.ts";
import { clean, done } from "../../../../simulation/cases/checks.ts";
import { type SingleStoreScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";

const LONG = { tags: ["long"] };
const QUICK = { attachDelaySeconds: 2, faults: ["*:slow-recovery=4"] };

async function expectPause({ fleet }: SingleStoreScene, rule: string, text: string): Promise<void> {
  expect((await fleet.settled()).status, fleet.sentence).toMatchObject({
    is: "paused",
    rule,
    reason: expect.stringContaining(text),
  });
}

async function repairAndResume(scene: SingleStoreScene): Promise<void> {
  scene.hosts.fault("l2:empty-disk", false);
  await scene.fleet.pass(60_000);
  await scene.fleet.ask({ do: "resume", who: "test", accept: [] });
  expect((await scene.fleet.settled()).status, scene.fleet.sentence).toMatchObject({ how: "done" });
  clean(scene);
}

function dropDatabase({ hosts: { world } }: SingleStoreScene): void {
  Object.assign(world.setup, { databases: { sales: world.setup.databases.sales } });
  Object.assign(world.metadata, { partitions: world.metadata.partitions.filter(({ database }) => database !== "hr") });
  for (const { copies } of Object.values(world.nodes))
    for (const name of Object.keys(copies)) if (name.startsWith("hr_")) delete copies[name];
}

test.each([
  ["restart", "up", "l2 lacks sales_1 and"],
  ["start", "stopped", "l2 holds no partition"],
] as const)("a %s leaves the master down until an empty leaf has its disk back", async (verb, start, text) => {
  const scene = singlestoreScene({ text: WH_FLAT, start, ...QUICK });
  scene.hosts.fault("l2:empty-disk");
  await scene.fleet.start(verb);
  await expectPause(scene, "data-missing", text);
  expect(scene.begun()).not.toContain("m1 start-node");
  await repairAndResume(scene);
});

test.each([
  ["lacks sales_1 since", ({ hosts }: SingleStoreScene) => delete hosts.world.nodes.l2?.copies.sales_1],
  [
    "has the MemSQL ID EEEE",
    ({ hosts }: SingleStoreScene) => Object.assign(hosts.world.setup.nodes.l2 ?? {}, { id: "E".repeat(40) }),
  ],
])("a replaced disk is seen: the leaf %s", LONG, async (text, replace) => {
  const scene = singlestoreScene({ text: WH_FLAT, ...QUICK });
  await done(scene, "stop");
  replace(scene);
  await scene.fleet.pass(60_000);
  await scene.fleet.start("start");
  await expectPause(scene, "data-missing", `l2 ${text}`);
});

test("a roll does not attach an empty leaf", LONG, async () => {
  const scene = singlestoreScene({ text: WH_PAIR, ...QUICK });
  scene.hosts.fault("l2:empty-disk");
  await scene.fleet.start("roll", { nodes: ["l2"] });
  await expectPause(scene, "data-kept", "lacks sales_0 and");
  await repairAndResume(scene);
});

test("nor does the start after that roll was aborted", LONG, async () => {
  const scene = singlestoreScene({ text: WH_PAIR, ...QUICK });
  scene.hosts.fault("l2:empty-disk");
  await scene.fleet.start("roll", { nodes: ["l2"] }, "abort");
  await scene.fleet.settled();
  expect((await scene.fleet.plan("start")).refused).toMatchObject([{ rule: "data-kept" }]);
});

test.each([{}, { tiny: 1 }])("leaves that never held a partition may restart: %j", LONG, async (databases) => {
  const scene = singlestoreScene({
    text: WH_FLAT,
    ...QUICK,
    setup: { databases: databases as Record<string, number> },
  });
  await done(scene, "restart");
  clean(scene);
});

test("a database that was dropped since the last restart is not missed after a blackout", LONG, async () => {
  const scene = singlestoreScene({ text: WH_FLAT, ...QUICK });
  await done(scene, "restart");
  dropDatabase(scene);
  await scene.fleet.pass(60_000);
  expect((await scene.fleet.plan("start")).nodes.map(({ isNow }) => isNow)).toEqual(["up", "up", "up"]);
  scene.hosts.fault("*:dead-host");
  scene.hosts.fault("*:dead-host", false);
  await scene.fleet.pass(60_000);
  await done(scene, "start");
});
