/** Rolls, drains and returns of SingleStore in virtual time, judged by the simulated cluster's own record. */
import { expect, test } from "vitest";
import { WH_FLAT, WH_PAIR, WH_PROD } from "../../../../scenarios/singlestore-clusters.ts";
import { abortAfter, clean, done } from "../../../../simulation/cases/checks.ts";
import { type SingleStoreScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";

const WITH_MASTER = `
cluster: wh
product: singlestore
nodes:
  m: { roles: [master-aggregator], host: wh-b, id: C1C1C1C1C1, port: 3306 }
  l1: { roles: [leaf], host: wh-b, id: A1A1A1A1A1, port: 3307 }
  l2: { roles: [leaf] }
  c: { roles: [child-aggregator] }
`;

/** With short recoveries: each simulated second costs a round of probes. */
const createScene = (text: string, faults: string[] = [], attachDelaySeconds = 4): SingleStoreScene =>
  singlestoreScene({ text, faults: ["*:slow-recovery=8", ...faults], attachDelaySeconds });
const listRefusals = async ({ fleet }: SingleStoreScene): Promise<string[]> => [
  ...new Set((await fleet.plan("roll")).refused.map(({ rule }) => rule)),
];
const listDebts = ({ fleet }: SingleStoreScene): string[] =>
  fleet.readClusterRecord().debts.map(({ node, what }) => `${node} ${what}`);

test("a roll detaches, restarts and attaches each leaf through the master, which goes last", async () => {
  const scene = createScene(WH_PAIR, [], 20);
  const before = structuredClone(scene.hosts.world.metadata.partitions);
  const { warnings } = await scene.fleet.start("roll");
  expect(warnings.join()).toMatch(/master aggregator restarts, schema changes/);
  // One takeover with a statement under way, one while the master cannot tell that the leaves are attached.
  for (const [type, command] of [
    ["command-issued", "detach-leaf"],
    ["command-ended", "m1/stop-node"],
  ] as const) {
    await scene.fleet.journalled(command, (event) => event.type === type && event.id.includes(command));
    await scene.fleet.pass(10);
    scene.fleet.takeOver();
  }
  expect((await scene.fleet.settled()).status).toMatchObject({ how: "done" });
  const restart = (node: string) => [`${node} stop-node`, `${node} start-node`];
  const rebalance = ["m1 rebalance partitions sales", "m1 rebalance partitions hr"];
  const rollLeaf = (node: string) => [
    `m1 detach leaf ${node}`,
    ...restart(node),
    `m1 attach leaf ${node}`,
    ...rebalance,
  ];
  expect(scene.begun()).toEqual([...rollLeaf("l1"), ...rollLeaf("l2"), ...restart("c1"), ...restart("m1")]);
  expect(scene.hosts.world.metadata).toMatchObject({ failovers: 0, partitions: before });
  expect(listDebts(scene)).toEqual([]);
  clean(scene);
});

test.each([
  ["l2:degraded", "last-copy"],
  ["l2:leaf-offline", "last-copy"],
  ["l1:orphans", "no-orphans"],
  ["m1:redundancy-needed", "partitions-balanced"],
  ["m1:consensus-enabled", "master-idle"],
])("with %s a roll is refused by %s", async (fault, rule) => {
  expect(await listRefusals(createScene(WH_PAIR, [fault]))).toContain(rule);
});

test("a roll needs redundancy 2 and a second aggregator", async () => {
  expect(await listRefusals(createScene(WH_FLAT))).toEqual(["last-copy", "another-aggregator", "redundancy"]);
});

test("a detached leaf stays owed after an abort, and a start attaches it", async () => {
  const scene = createScene(WH_PAIR);
  await abortAfter(scene, "roll", "Stop, l1");
  expect(listDebts(scene)).toEqual(["l1 attachment"]);
  expect(await scene.fleet.listStopRules("l2")).toContain("last-copy");
  await done(scene, "start");
  expect(scene.hosts.world.metadata.leaves.l1?.state).toBe("online");
  expect(listDebts(scene)).toEqual([]);
  clean(scene);
});

test("a leaf that returns while another is away stays owed its rebalance, which the next start makes", async () => {
  const scene = createScene(WH_PROD);
  await scene.fleet.runOnHost("drain", "leaf-1");
  await scene.fleet.runOnHost("drain", "leaf-2");
  await scene.fleet.runOnHost("return", "leaf-1");
  expect(listDebts(scene)).toEqual(["leaf-1 attachment", "leaf-2 attachment"]);
  await scene.fleet.runOnHost("return", "leaf-2");
  await done(scene, "start");
  expect(listDebts(scene)).toEqual([]);
  clean(scene);
});

test("a leaf that the master attaches by itself gets no ATTACH LEAF, and one that fails is never forced", async () => {
  const scene = createScene(WH_PAIR, ["l1:attaches-itself", "l2:attach-fails"]);
  await scene.fleet.start("roll");
  expect((await scene.fleet.settled()).status).toMatchObject({ is: "paused", rule: "command-failed", node: "l2" });
  expect(scene.begun().filter((command) => command.includes("attach"))).toEqual(["m1 attach leaf l2"]);
  expect(listDebts(scene)).toEqual(["l2 attachment"]);
  expect(await scene.fleet.listStopRules("m1")).toContain("run-open");
  clean(scene);
});

test("one availability group may go down, but not both, and not with the master", async () => {
  const scene = createScene(WH_PROD);
  const { fleet } = scene;
  expect(await fleet.listStopRules("leaf-1", "leaf-2", "agg-2")).toEqual([]);
  expect(await fleet.listStopRules("leaf-1", "wh-leaf-3")).toEqual(["one-group"]);
  expect(await fleet.listStopRules("leaf-1", "agg-1")).toEqual(["master-with-leaf"]);
  expect(await fleet.listStopRules("agg-1", "agg-2", "agg-3")).toEqual(["another-aggregator"]);
  expect(scene.begun()).toEqual([]);
  await scene.fleet.runOnHost("drain", "wh-leaf-3");
  expect(await fleet.listStopRules("wh-leaf-3")).toEqual([]);
  expect(await fleet.listStopRules("leaf-1")).toContain("last-copy");
  expect(await fleet.listStopRules("agg-1")).toEqual(["master-with-leaf"]);
  await scene.fleet.runOnHost("return", "wh-leaf-3");
  expect(await fleet.listStopRules("leaf-1")).toEqual([]);
  fleet.cutOff("wh-leaf-3");
  expect(await fleet.listStopRules("leaf-1")).toEqual(["one-group"]);
  clean(scene);
});

test("a host with the master and a leaf must be drained, and returns although it starts both at boot", async () => {
  const scene = createScene(WITH_MASTER);
  expect(await scene.fleet.listStopRules("wh-b")).toEqual(["detach-first"]);
  await scene.fleet.runOnHost("drain", "wh-b");
  expect(scene.begun()).toEqual(["m detach leaf l1", "l1 stop-node", "m stop-node"]);
  scene.hosts.fault("m:autostart-race");
  await scene.fleet.pass(11_000);
  await scene.fleet.runOnHost("return", "wh-b");
  expect(listDebts(scene)).toEqual([]);
  clean(scene);
});

test("a retry does not stop a leaf that has attached itself again", { tags: ["long"] }, async () => {
  const scene = createScene(WH_PAIR, ["*:autostart", "*:attaches-itself", "*:stop-lingers"]);
  const { fleet } = scene;
  await fleet.start("roll");
  await fleet.journalled("the stop", (event) => event.type === "command-ended" && event.id.includes("l2/stop-node"));

  // It boots and starts the leaf before its agent is heard again.
  fleet.host("l2").losePower(120_000);
  scene.hosts.revived("l2");
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", node: "l2" });
  await fleet.ask({ do: "retry", node: "l2", who: "ann" });
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "still-detached" });
  expect(scene.harms().join()).not.toContain("leaf-stopped-under-aggregator");
});
