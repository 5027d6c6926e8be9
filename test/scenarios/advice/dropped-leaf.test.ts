/** SingleStore's master would fail over from a leaf that the cluster file or the plan lacks. */

import { expect, test } from "vitest";
import { compareLayout, listUndeclared } from "../../../controller/cluster/observations/layout/compare-layout.ts";
import type { ListedMember } from "../../../controller/cluster/observations/layout/read-layout.ts";
import { listDroppedMembers } from "../../../controller/cluster/plan/walk/members.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import type { SingleStoreHosts } from "../../simulation/products/singlestore.ts";

async function openSite(autostart = false) {
  const site = await openHistorySite({ product: "singlestore", autostart });
  const whole = site.stage.scene.text;
  await site.pass(60_000);
  return { site, whole, lacking: whole.replace(/^ +l2: .*\n/m, "") };
}

test.for(["after a stop", "after a power cut", "before a power cut"])("the file loses a leaf %s", async (when) => {
  const { site, whole, lacking } = await openSite();
  if (when.startsWith("before")) await site.apply(lacking);
  await site.pass(60_000);
  await (when.endsWith("stop") ? site.carryOut("stop db") : site.cutPower());
  await site.apply(lacking);
  await site.pass(20_000);
  expect(await site.exits(3, "start db --yes -o wide")).toMatch(/undeclared-node +\S+ may still be a member/);
  await site.exits(0, "plan stop db");
  await site.apply(whole);
  await site.carryOut("start db");
  await site.exits(0, "status --check");
  expect(site.stage.world.harms).toEqual([]);
});

test("a leaf that is gone for good can be retired or overridden", async () => {
  const { site, lacking } = await openSite();
  await site.carryOut("stop db");
  await site.apply(lacking);
  const [, retired] = (await site.exits(3, "plan start db")).match(/`(retired:\s.*?)`/) ?? [];
  await site.exits(0, "plan start db --override undeclared-node");
  await site.apply(`${lacking}${retired}\n`);
  await site.exits(0, "plan start db");
});

test("a renamed leaf is not missing", async () => {
  const { site } = await openSite();
  const { cluster, definition } = site.office().cluster("db");
  const nodes = cluster.nodes.map((node) => (node.name === "l2" ? { ...node, name: "second" } : node));
  const renamed = {
    cluster: { ...cluster, nodes },
    definition,
    baseline: {},
    readObservation: () => ({ seen: false, why: "stale", reason: "" }) as const,
  };
  const dropped = listDroppedMembers(cluster, renamed);
  expect(dropped).toHaveLength(1);
  expect(listUndeclared(renamed, { differences: [], isListed: false, unchecked: [] }, dropped)).toEqual([]);
});

test("autostart leaves the master down", async () => {
  const { site, lacking } = await openSite(true);
  for (const host of site.stage.hosts.values()) host.losePower(90_000);
  await site.pass(60_000);
  await site.apply(lacking);
  await site.pass(180_000);
  expect(site.listRunning()).not.toContain("m1");
  expect((await site.muster("status")).out).toContain("Refused by undeclared-node");
});

test.for(["start", "restart"])("a %s without a leaf names the risk, unless the leaf is detached", async (verb) => {
  const { site } = await openSite();
  await site.carryOut("stop db");
  expect(await site.exits(0, `plan ${verb} db --without l1 -o wide`)).toContain("Risk: in a start without l1");
  for (const line of ["start db", "host drain l1"]) await site.carryOut(line);
  await site.cutPower();
  expect(await site.exits(0, `plan ${verb} db --without l1 -o wide`)).not.toContain("Risk: in a start without l1");
});

test("a start that has waited in vain for a left-out leaf is not resumed without it", async () => {
  const { site } = await openSite();
  // The second to fail has the only current copies.
  for (const leaf of ["l1", "l2"]) await site.cutPower([leaf], 60_000);
  await site.begin("start db --without l2");
  await site.pass(20_000);
  await site.exits(0, "abort db");
  await site.pass(40_000);
  const { out } = await site.muster("status");
  expect([out, readAdvice(out)]).toEqual([expect.stringContaining("partitions OFFLINE"), "start db"]);
});

async function openChangedSite(nodes: string) {
  const site = await openHistorySite({ product: "singlestore", tasks: { change: { undo: ["/opt/undo"] } } });
  await site.carryOut(`roll db --nodes ${nodes} --while-down change --no-canary`);
  const unbalance = () => {
    for (const partition of (site.stage.world as SingleStoreHosts).world.metadata.partitions)
      Object.assign(partition, { home: partition.replica });
  };
  return { site, unbalance };
}

test("the pause of an undo says how to balance the partitions", { tags: ["long"] }, async () => {
  const { site, unbalance } = await openChangedSite("l1,m1");
  await site.begin("roll db --undo db.1 --no-canary");
  unbalance();
  await site.settle();
  expect((await site.muster("why db")).out).toMatch(/^PAUSED.*passes when REBALANCE PARTITIONS/ms);
});

test("the status of an unfinished undo says that the partitions must be balanced first", async () => {
  const { site, unbalance } = await openChangedSite("l1,l2");
  await site.begin("roll db --undo db.1 --canary --soak 10m");
  await site.pass(60_000);
  await site.exits(0, "abort db");
  unbalance();
  await site.pass(40_000);
  const { out } = await site.muster("status");
  expect(out).toContain("not balanced");
  expect(readAdvice(out)).not.toBe("resume db");
});

test.for(["l1", "l1,m1"])("the undo on %s of an unbalanced cluster is refused before any restart", async (nodes) => {
  const { site, unbalance } = await openChangedSite(nodes);
  unbalance();
  expect(await site.exits(3, "plan roll db --undo db.1")).toMatch(
    /REBALANCE PARTITIONS.*\n.*--override partitions-balanced/,
  );
  await site.carryOut("roll db --undo db.1 --override partitions-balanced");
  expect([...site.tasks.changes]).toEqual([]);
});

test("a drained leaf that is back in the file counts as declared as soon as its host has booted", async () => {
  const { site, whole, lacking } = await openSite();
  await site.carryOut("host drain l2");
  await site.apply(lacking);
  await site.pass(40_000);
  site.stage.hosts.get("l2")?.losePower(200_000);
  await site.cutPower(["m1", "c1", "l1"], 150_000);
  await site.apply(whole);
  const readBoot = () => site.office().observations.agents.get("l2")?.heartbeat.boot;
  const before = readBoot();
  await site.until(() => readBoot() !== before);
  await site.pass(2_500);
  await site.exits(0, "plan start db --without l2");
});

test.for([1, 4])("an outage does not start the master without a leaf that was skipped at task %i", async (failing) => {
  const { site } = await openSite();
  site.failTask(failing);
  await site.carryOut("patch db --outage db --reboot never --while-down change --no-canary");
  await site.exits(0, "skip db.1 l2 --reason later").then(site.settle);
  if (failing === 1) await site.exits(0, "retry db.1 m1").then(site.settle);
  expect([site.listRunning(), readAdvice((await site.muster("why order.1")).out)]).toEqual([[], "abort order.1"]);
  await site.exits(0, "abort order.1");
  await site.exits(0, `${readAdvice((await site.muster("status")).out)} --yes`);
  expect([site.listRunning(), site.stage.world.harms]).toEqual([site.nodes, []]);
});

test("autostart does not start the master without a leaf that the file lacked during the blackout", async () => {
  const { site, whole, lacking } = await openSite(true);
  await site.apply(lacking);
  await site.pass(10_000);
  await site.cutPower(undefined, 40_000);
  await site.apply(whole);
  await site.pass(120_000);
  expect(site.stage.world.harms).toEqual([]);
  await site.carryOut("start db");
  await site.exits(0, "status --check");
});

test("a leaf that is remembered under two names is declared by one node", async () => {
  const { site } = await openSite();
  const readObservation = () => ({ seen: false, why: "stale", reason: "" }) as const;
  const input = { ...site.office().cluster("db"), baseline: {}, readObservation };
  const remembered: ListedMember[] = [
    { name: "l2:3306", roles: ["leaf"] },
    { name: "l2", roles: ["leaf"], isDropped: true },
  ];
  expect(listUndeclared(input, compareLayout(input), remembered)).toEqual([]);
});

test("a failed tool can be closed by hand while the master lacks the leaves that it holds", async () => {
  const site = await openHistorySite({ product: "singlestore", tasks: { upgrade: { once: true } } });
  site.failTask(1);
  await site.carryOut("restart db --by-task upgrade --no-canary");
  await site.exits(0, "abort db");
  await site.cutPower(["l1", "l2"]);
  expect(readAdvice((await site.muster("status")).out)).toContain("--accept db.1");
});

test.for(["patch", "task"])(
  "autostart needs a leaf whose %s has failed, also once the outage is aborted",
  async (what) => {
    const { site } = await openSite(true);
    site.stage.world.runOnHost = async () => Number(what === "patch");
    site.failTask(what === "task" ? 4 : 0);
    await site.carryOut("patch db --outage db --hosts l2 --reboot never --while-down change --no-canary");
    await site.cutPower();
    await site.exits(0, "abort order.1");
    await site.pass(120_000);
    expect([site.listRunning(), site.stage.world.harms]).toEqual([[], []]);
  },
);
