/** Where partitions are: large clusters, spread replicas, and states that a person caused. Judged by the simulated cluster's own record. */
import { expect, test } from "vitest";
import { WH_PAIR, WH_PROD } from "../../../../scenarios/singlestore-clusters.ts";
import { clean, done } from "../../../../simulation/cases/checks.ts";
import { type SingleStoreScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";
import { writeCluster } from "../../../../simulation/products/model.ts";

const QUICK = { attachDelaySeconds: 4, faults: ["*:slow-recovery=8"] };

async function listRefusals({ fleet }: SingleStoreScene, verb: string, without: string[] = []): Promise<string> {
  const { refused } = await fleet.plan(verb, { without });
  return refused.map(({ rule, message, passesWhen }) => `${rule}: ${message}. ${passesWhen}`).join("\n");
}

async function runByHand({ hosts, fleet }: SingleStoreScene, statement: string): Promise<void> {
  const id = hosts.world.setup.nodes.m1?.id ?? "";
  await Promise.all([hosts.call("m1", "memsqlctl", "query", "--memsql-id", id, "-e", statement), fleet.pass(10_000)]);
}

function createLarge(options: Record<string, string>, partitions: number): SingleStoreScene {
  const leaves = Array.from({ length: 64 }, (_, i) => [`l${i + 1}`, { roles: ["leaf"] }]);
  const nodes = { m1: { roles: ["master-aggregator"] }, c1: { roles: ["child-aggregator"] } };
  const text = writeCluster("wh", "singlestore", { ...nodes, ...Object.fromEntries(leaves) }, options);
  const databases = Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`warehouse${i}`, 64 * partitions]));
  return singlestoreScene({ text, ...QUICK, setup: { databases, fanout: "load_balanced" } });
}

test("64 leaves with 20 databases may be stopped", { tags: ["long"] }, async () => {
  expect(await listRefusals(createLarge({}, 8), "stop")).toBe("");
});

test.each([
  ["memsqlctl", 8],
  ["sdb-admin", 16],
])(
  "64 leaves that %s lists, of %i partitions each, may be rolled until one copy is offline",
  { tags: ["long"] },
  async (tool, partitions) => {
    const scene = createLarge({ nodeTool: `/usr/bin/${tool}` }, partitions);
    expect(await listRefusals(scene, "roll")).toBe("");
    expect(await listRefusals(scene, "stop", ["l1", "l3"])).toBe("");
    expect(new Set((await scene.fleet.plan("start")).nodes.map(({ isNow }) => isNow))).toEqual(new Set(["up"]));
    scene.hosts.fault("l2:degraded");
    expect(await listRefusals(scene, "roll")).toMatch(/^last-copy: .*last copy of warehouse0_0\b/);
  },
);

test("with spread replicas, leaves of one availability group may be left out, but not of both", async () => {
  const scene = singlestoreScene({ text: WH_PROD, setup: { fanout: "load_balanced" } });
  const holders = scene.hosts.world.metadata.partitions.map(({ master, replica }) => `${master} ${replica}`);
  expect(holders).toContain("leaf-1 leaf-4");
  expect(await listRefusals(scene, "stop", ["leaf-1", "leaf-2"])).toBe("");
  expect(await listRefusals(scene, "stop", ["leaf-1", "leaf-4"])).toContain("leaf-pair");
});

test("pairs count only while leaf_failover_fanout is paired", async () => {
  const scene = singlestoreScene({ text: WH_PROD });
  expect(await listRefusals(scene, "stop", ["leaf-1", "leaf-4"])).toBe("");
  scene.hosts.world.metadata.variables.leaf_failover_fanout = "load_balanced";
  expect(await listRefusals(scene, "stop", ["leaf-1", "leaf-4"])).toContain("leaf-pair");
});

test("a database that was offline before the drain does not hold up the return", async () => {
  const scene = singlestoreScene({ text: WH_PAIR, ...QUICK });
  scene.hosts.fault("l2:degraded");
  await scene.fleet.runOnHost("drain", "l2");
  await scene.fleet.runOnHost("return", "l2");
  expect(scene.fleet.run.status).toMatchObject({ how: "done" });
  expect(await listRefusals(scene, "roll")).toContain("last-copy");
  clean(scene);
});

test("the remedies for a leaf that was detached by hand lead to a roll", async () => {
  const scene = singlestoreScene({ text: WH_PAIR, ...QUICK });
  const { address, port } = scene.hosts.world.setup.nodes.l2 ?? {};
  await runByHand(scene, `DETACH LEAF '${address}':${port}`);
  expect(await listRefusals(scene, "roll")).toMatch(/last-copy: .*is detached.*ATTACH LEAF/);
  expect(await listRefusals(scene, "stop")).toMatch(/not-online: .*ATTACH LEAF/);
  const { notes } = await scene.fleet.plan("start");
  await runByHand(scene, /ATTACH LEAF '\S+/.exec(notes.join("\n"))?.[0] ?? "");
  expect(await listRefusals(scene, "roll")).toMatch(/^partitions-balanced: .*REBALANCE PARTITIONS/);
  for (const database of ["sales", "hr"]) await runByHand(scene, `REBALANCE PARTITIONS ON ${database}`);
  expect(await listRefusals(scene, "roll")).toBe("");
});

test("a start reports the leaves whose masters changed since the stop", async () => {
  const scene = singlestoreScene({ text: WH_PROD, ...QUICK });
  await done(scene, "stop");
  for (const partition of scene.hosts.world.metadata.partitions.slice(0, 1))
    Object.assign(partition, { master: partition.replica, replica: partition.master });
  expect(await done(scene, "start")).toContain("partitions moved on 0 of 4 leaves, failovers on 2");
});

test("with master aggregator redundancy, only one child aggregator may be down", async () => {
  const { fleet } = singlestoreScene({ text: WH_PROD, faults: ["agg-1:consensus-enabled"] });
  expect(await fleet.listStopRules("agg-2")).toEqual([]);
  expect(await fleet.listStopRules("agg-2", "agg-3")).toEqual(["voting-members"]);
});
