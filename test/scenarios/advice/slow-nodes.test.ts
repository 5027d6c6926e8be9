/** A node is still on its way when the next decision is made. */

import { expect, test } from "vitest";
import { readAdvice } from "../../simulation/advised-person.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { SimPowerDevices } from "../../simulation/hosts/power-devices.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";
import type { OcientHosts } from "../../simulation/products/ocient.ts";
import type { SingleStoreHosts } from "../../simulation/products/singlestore.ts";
import { findShownCommands, splitTypedLine } from "../../support/typed-commands.ts";
import { modelFleet } from "../drain/virtual-cli.ts";
import { attachSite, openSite } from "../unfinished/site.ts";

test("a start that goes one by one first waits for the node that is still joining", async () => {
  const nodes = { a: ["member"], b: ["member"], c: ["member"] };
  const site = await attachSite(modelFleet(loadBundled("galera"), writeCluster("db", "galera", nodes)), {});
  for (const node of ["b", "c"]) await site.byHand(node, "stop");
  await site.pass(20_000);
  site.stage.world.setFault?.("c", "never-reaches", true);
  await site.byHand("c", "start");
  await site.begin("start db");
  await site.pass(60_000);
  expect(site.commands()).toEqual([]);
});

test("a manual run waits as long as an automatic one for a node that is stopping", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  site.simulation.hosts.fault("m1:stop-hangs");
  await site.begin("stop db --manual --set snapshot=false");
  await site.pass(5_000);
  const [shown] = findShownCommands((await site.muster("why db")).out);
  void site.stage.world.run("m1", "stop-node", splitTypedLine(shown?.line ?? ""));
  await site.pass(90_000);
  expect([site.listRunning().includes("m1"), site.office().openRuns("db")[0]?.run.status.is]).toEqual([
    true,
    "running",
  ]);
});

test("a leaf whose memsqld has outlived an aborted stop gets no second stop-node", async () => {
  const site = await openSite({ product: "singlestore", faults: ["l1:stop-lingers"] });
  const countStops = () => site.commands().filter((line) => /l1 stop-node/.test(line)).length;
  await site.begin("host drain l1");
  await site.until(() => countStops() === 1);
  await site.pass(10_000);
  await site.restore();
  await site.carryOut("host drain l1");
  expect([countStops(), site.listRunning().includes("l1")]).toEqual([1, false]);
});

test("a manual start goes on if a node that was only partly up has ended", async () => {
  const site = await openSite({ product: "singlestore", faults: ["c1:stop-lingers"] });
  await site.begin("roll db --nodes c1");
  await site.until(() => site.commands().includes("c1 stop-node"));
  await site.pass(10_000);
  await site.exits(0, "abort db");
  await site.settle();
  expect(await site.begin("start db --manual --override stray-process")).toContain("c1 is only partly up");
  await site.pass(70_000);
  const { out } = await site.muster("why db");
  expect(out).not.toContain("out of turn");
  expect(findShownCommands(out)[0]?.line).toContain("start-node");
});

test.for(["m1", "c1"])("%s, which runs and accepts no connections yet, gets no second start-node", async (node) => {
  const site = await openSite({ product: "singlestore" });
  const countStarts = () => site.commands().filter((line) => line === `${node} start-node`).length;
  await site.carryOut("stop db");
  site.stage.world.setFault?.(node, "not-connectable", true);
  await site.begin("start db");
  await site.until(() => countStarts() === 1);
  await site.exits(0, "abort db");
  await site.settle();
  await site.begin("start db");
  await site.pass(30_000);
  site.stage.world.clearFaults?.();
  await site.settle();
  expect([countStarts(), site.office().runs("db")[0]?.status]).toMatchObject([1, { how: "done" }]);
});

test("an undo whose node on trial needs a stopped node begins with the start of that one", async () => {
  const nodes = { a: ["member"], b: ["member"], c: ["member"] };
  const site = await attachSite(modelFleet(loadBundled("galera"), writeCluster("db", "galera", nodes)), { check: {} });
  await site.carryOut("roll db --after check");
  site.failTask(4);
  await site.carryOut("roll db --undo db.1");
  await site.exits(0, "abort db").then(site.settle);
  await site.byHand("b", "stop");
  await site.pass(40_000);
  expect(await site.exits(3, "plan roll db --undo db.1")).toContain("cannot be true without b");
  for (const _ of ["the start", "the undo"]) await site.carryOut("resume db");
  await site.exits(0, "status --check");
});

test("after a blackout, autostart waits longer before its third start of a failing leader", async () => {
  const site = await openSite({ autostart: true });
  const { world, witness } = site.stage;
  for (const node of ["a", "b", "c"]) world.setFault?.(node, "commands-fail", true);
  await site.cutPower();
  const [, second, third] = witness.starts.map(({ atMs }) => atMs);
  expect((third ?? 0) - (second ?? 0)).toBeGreaterThan(50_000);
});

test("a start with --power-on that has lost its coordinator can be resumed", async () => {
  const site = await openHistorySite({ product: "atscale", prepare: (stage) => new SimPowerDevices(stage) });
  await site.carryOut("stop db");
  await site.begin("start db --power-on");
  await site.until(() => site.listRunning().includes("e1"));
  await site.pass(2_000);
  site.stage.world.killed?.("c1");
  site.stage.world.revived?.("c1");
  await site.settle();
  await site.exits(0, "abort db.2");
  await site.pass(90_000);
  expect(await site.begin("resume db")).toContain("the restart of db");
  await site.settle();
  await site.exits(0, "status --check");
});

test("an undo that needs a node which is still stopping is refused", async () => {
  const nodes = { a: ["member"], b: ["member"], c: ["member"] };
  const fleet = modelFleet(loadBundled("galera"), writeCluster("db", "galera", nodes));
  const site = await attachSite(fleet, { change: { undo: ["/opt/undo"] } });
  await site.carryOut("roll db --nodes a --while-down change");
  site.stage.world.setFault?.("b", "never-reaches", true);
  await site.byHand("b", "stop");
  expect(await site.exits(3, "plan roll db --undo db.1")).toContain("cannot be true without b");
});

test("there is a way on for a half changed canary leaf that was started from outside, and is still detached", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  site.failTask(1);
  await site.carryOut("restart db --while-down change --canary");
  await site.exits(0, "abort db");
  await site.carryOut("stop db --within 30s");
  for (const host of Object.values((site.stage.world as SingleStoreHosts).world.hosts)) host.autostart = true;
  // Somebody deletes the drop-in that holds its unit.
  for (const { units } of site.stage.hosts.values()) for (const id of units.holds.list()) await units.holds.remove(id);
  await site.cutPower(undefined, 120_000);
  expect(readAdvice((await site.muster("status")).out)).toContain("--accept db.1");
});

test("no pipeline is started while a Loader that has rebooted runs its LAT and is not ready", async () => {
  const site = await openHistorySite({ product: "ocient", startsAtBoot: true });
  const hosts = site.stage.world as OcientHosts;
  hosts.world.pipelines.push({ database: "shop", name: "orders", node: "l1", state: "RUNNING", told: false });
  await site.carryOut("stop db");
  site.stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type !== "command-issued" || !event.id.endsWith("/start-lat/1")) return;
    hosts.setFault("l1", "never-ready", true);
    site.stage.hosts.get("l1")?.losePower();
  });
  await site.carryOut("start db");
  expect(site.commands().filter((line) => line.includes("pipeline"))).toEqual(["s1 stop-pipeline"]);
  expect((await site.muster("why db")).out).toMatch(/l1 was \w+, and is no longer/);
});

test("no stop without a leader is advised while the store is about to elect one", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.carryOut("restart db");
  site.stage.world.killed?.("e1");
  site.stage.world.revived?.("e1");
  for (let second = 0; second < 40; second += 1) {
    await site.muster("plan start db");
    expect((await site.muster("status")).out).not.toContain("leaderless");
    await site.pass(1_000);
  }
});

test("autostart calls nobody while it is about to stop the nodes that run without a leader", async () => {
  const site = await openHistorySite({ product: "atscale", autostart: true });
  await site.cutPower(["c1", "e2"], 0);
  for (let second = 0; second < 200; second += 2) {
    expect((await site.muster("status -o json")).out).not.toContain("autostart-blocked");
    await site.pass(2_000);
  }
  expect(site.commands()).toContain("e1 stop");
});

test.for(["stays", "restarts"])(
  "a hanging command that was unknown does not run twice, if its agent %s",
  async (agent) => {
    const site = await openSite({ product: "singlestore" });
    site.stage.world.setFault?.("l1", "stop-hangs", true);
    const countStops = () => site.commands().filter((line) => line === "l1 stop-node").length;
    await site.begin("stop db");
    await site.until(() => countStops() === 1);
    for (const away of [true, false]) {
      Object.assign(site.stage.hosts.get("l1")?.units ?? {}, { away });
      await site.pass(10_000);
    }
    await site.exits(0, "abort db");
    await site.pass(5_000);
    if (agent === "restarts") site.stage.hosts.get("l1")?.killAgent();
    await site.pass(10_000);
    await site.begin("stop db");
    await site.pass(20_000);
    expect(countStops()).toBe(1);
    expect((await site.muster("why db")).out).toMatch(/db\.1\/\d+\/l1\/stop-node\/1 is still running/);
    site.stage.world.setFault?.("l1", "stop-hangs", false);
    await site.pass(20_000);
    await site.exits(0, readAdvice((await site.muster("why db")).out) ?? "");
    await site.settle();
    expect([countStops(), site.office().runs("db")[0]?.status]).toMatchObject([1, { how: "done" }]);
  },
);

test("a node that has stopped right before its turn gets no command that needs a running server", async () => {
  const nodes = { a: ["member"], b: ["member"], c: ["member"] };
  const site = await attachSite(modelFleet(loadBundled("rabbitmq"), writeCluster("db", "rabbitmq", nodes)), {});
  await site.begin("roll db --soak 60s");
  await site.until(() => site.commands().includes("a start"));
  await site.pass(30_000);
  await site.cutPower(["b"], 0).then(site.settle);
  expect(site.commands().filter((line) => line.startsWith("b "))).toEqual(["b start"]);
  expect(site.office().runs("db")[0]?.status).toMatchObject({ how: "done" });
});

test("after a blackout, autostart also starts the node whose start had an unknown result", async () => {
  const site = await openSite({ autostart: true });
  await site.begin("roll db");
  await site.until(() => site.commands().includes("b stop"));
  await site.pass(500);
  Object.assign(site.stage.hosts.get("b")?.units ?? {}, { losesReply: "late" });
  await site.settle();
  expect(site.office().runs("db")[0]?.status).toMatchObject({ rule: "command-unknown" });
  await site.cutPower();
  expect(site.listRunning()).toEqual(["a", "b", "c"]);
});

test("a SQL node that has started at boot, and opens its port late, gets no start", async () => {
  const site = await openHistorySite({ product: "ocient", startsAtBoot: true });
  site.stage.world.setFault?.("s2", "ports-shut", true);
  await site.cutPower(["s2"], 120_000);
  await site.begin("start db");
  await site.pass(30_000);
  site.stage.world.clearFaults?.();
  await site.settle();
  expect([site.commands(), site.office().runs("db")[0]?.status]).toMatchObject([[], { how: "done" }]);
});

test("no start is advised while autostart waits for an agent that sends heartbeats and answers no call", async () => {
  const site = await openSite({ product: "singlestore", autostart: true });
  const { network, controllers } = site.stage;
  for (const { name } of controllers) network.cut(name, "c1");
  await site.cutPower(["c1"], 300_000);
  const { out } = await site.muster("status");
  expect([out, readAdvice(out)]).toEqual([expect.stringContaining("Refused by agent-silent"), "doctor"]);
  network.heal();
  await site.pass(180_000);
  await site.exits(0, "status --check");
});

test("a roll that goes on after a pause gives the segments time to come back", async () => {
  const site = await openHistorySite({ product: "ocient" });
  site.failTask(1);
  await site.carryOut("roll db --before change");
  site.stage.world.setFault?.("f2", "segments-missing", true);
  await site.exits(0, "retry db f1");
  await site.pass(12_000);
  site.stage.world.clearFaults?.();
  await site.settle();
  expect(site.office().runs("db")[0]).toMatchObject({ pauses: 1, status: { how: "done" } });
});

test("the status advises a wait while a node of an aborted run is still stopping, but not for long", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.begin("roll db --nodes f1");
  site.stage.world.setFault?.("f1", "quiesce-times-out", true);
  await site.until(() => site.commands().includes("f1 quiesce"));
  await site.exits(0, "abort db");
  await site.pass(10_000);
  expect(readAdvice((await site.muster("status")).out)).toBe("nodes db");
  await site.exits(0, "nodes db");
  await site.pass(40_000);
  expect((await site.muster("status")).out).toMatch(/The start is refused for now: f1 has a stop in progress/);
});

test("a roll starts no aggregator while the leaves of an aborted stop are still ending", async () => {
  const site = await openSite({ product: "singlestore" });
  for (const leaf of ["l1", "l2", "l3", "l4"]) site.stage.world.setFault?.(leaf, "stop-lingers", true);
  await site.begin("stop db");
  await site.until(() => site.commands().includes("l4 stop-node"));
  await site.exits(0, "abort db").then(site.settle);
  expect(await site.exits(3, "plan roll db -o wide")).toContain("cluster-down");
});

test("the reboot of another host does not start that node, and a person is called", async () => {
  const site = await openSite({ autostart: true });
  await site.begin("roll db");
  await site.until(() => site.commands().includes("b stop"));
  await site.pass(500);
  Object.assign(site.stage.hosts.get("b")?.units ?? {}, { losesReply: "early" });
  await site.settle();
  expect(site.office().runs("db")[0]?.status).toMatchObject({ rule: "command-unknown" });
  await site.cutPower(["c"]);
  expect(site.listRunning()).toEqual(["a", "c"]);
  await site.carryOut(readAdvice(await site.exits(1, "status --check")) ?? "");
  expect(site.listRunning()).toEqual(["a", "b", "c"]);
});
