/** Starts and their advice while a node is left out, held or fallen. */

import { expect, test } from "vitest";
import { readAdvice } from "../../simulation/advised-person.ts";
import { stageSharedHosts } from "../../simulation/cases/patch-desk.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import type { SingleStoreHosts } from "../../simulation/products/singlestore.ts";
import { wrapStage } from "../drain/virtual-cli.ts";
import { attachSite, openSharedSite, openSite } from "../unfinished/site.ts";

test("autostart starts no master without a leaf whose host was drained after a blackout", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  for (const [name, host] of site.stage.hosts) host.losePower(name === "m1" ? 200_000 : 5_000);
  await site.pass(30_000);
  await site.carryOut("host drain l1");
  await site.pass(300_000);
  expect(await site.drained()).toHaveLength(1);
  expect(site.listRunning()).not.toContain("m1");
});

test("a start of Ocient without every Foundation node is refused", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.carryOut("stop db");
  for (const host of ["f1", "f2"]) await site.carryOut(`host drain ${host}`);
  expect(await site.exits(3, "plan start db --without f1,f2")).toContain("l1 cannot come up without f1, f2");
});

test("a cluster that is held up by a needed one is given that one's resume", async () => {
  const site = await openSharedSite({ change: {} }, ["keys"]);
  await site.begin("restart db --before change");
  await site.until(() => site.tasks.begun.length === 1);
  await site.exits(0, "abort db");
  await site.pass(30_000);
  site.failTask(2);
  await site.carryOut("roll keys --while-down change");
  await site.exits(0, "abort keys");
  await site.pass(15_000);
  const { out } = await site.muster("why db");
  expect(readAdvice(out)).toBe("resume keys");
});

test("an interrupted undo first pays what its job owes, if every node is up", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.begin("roll db --while-down change");
  await site.until(() => site.commands().some((line) => line.endsWith("attach-leaf")));
  await site.exits(0, "abort db");
  await site.pass(30_000);
  await site.begin("roll db --undo db.1 --override partitions-balanced");
  await site.exits(0, "abort db");
  await site.pass(30_000);
  expect((await site.muster("status db")).out).toContain("with the start of db, then the undo");
});

test("the repeated stop of an outage includes a left-out node that a boot has started", async () => {
  const site = await openHistorySite({ product: "ocient", startsAtBoot: true });
  await site.carryOut("host drain l1");
  await site.begin("patch db --outage db --hosts s1 --reboot never --without l1");
  await site.exits(0, "pause order.2");
  await site.settle();
  await site.cutPower();
  await site.exits(0, "resume order.2");
  await site.settle();
  expect([site.patched, site.simulation.hosts.harms]).toEqual([["s1"], []]);
});

test("the advice of a status does not outlast the stop of a needed cluster", async () => {
  const site = await openSharedSite({}, ["keys"]);
  for (const host of ["a", "b", "c"]) await site.wait(site.world.run(`db-${host}`, "stop"));
  await site.pass(40_000);
  await site.begin("stop keys");
  await site.until(() => site.ran.filter((line) => line.startsWith("stop keys")).length === 3);
  await site.muster("status");
  await site.settle();
  expect(readAdvice((await site.muster("status")).out)).toBe("start keys");
});

test("no replica starts after a skip of the leader that a reboot has taken down again", async () => {
  const site = await openSite();
  await site.carryOut("stop db");
  await site.begin("start db");
  await site.until(() => site.commands().some((line) => line.endsWith(" start")));
  const [leader] = site.commands().at(-1)?.split(" ") ?? [];
  await site.pass(700);
  await site.cutPower(undefined, 90_000);
  expect((await site.muster("why db")).out).not.toContain("muster skip");
  await site.exits(0, `skip db ${leader} --reason test`);
  await site.settle();
  expect([site.listRunning(), readAdvice((await site.muster("why db")).out)]).toEqual([[], "abort db.2"]);
});

test("autostart starts no master without a leaf that it has not seen since a restore", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  site.simulation.delivers = ({ node }) => node !== "l2";
  await site.restore();
  for (const host of site.stage.hosts.values()) host.switchOff();
  site.simulation.delivers = () => true;
  for (const host of site.stage.hosts.values()) host.switchOn(5_000);
  await site.pass(180_000);
  expect(site.listRunning()).not.toContain("m1");
});

test.for(["a stop", "a power cut"])("after %s, a file without the last leader starts no older copy", async (end) => {
  const site = await openHistorySite({ product: "atscale" });
  const { text } = site.stage.scene;
  await site.pass(60_000);
  await (end === "a stop" ? site.carryOut("stop db") : site.cutPower());
  await site.apply(text.replace(/^ +e1: .*\n/m, ""));
  await site.pass(20_000);
  expect(await site.exits(3, "start db --yes -o wide")).toMatch(
    /leader-left-out +e1 was leader and is not a declared node/,
  );
  await site.exits(0, "plan start db --leader e2");
  await site.apply(text);
  await site.carryOut("start db");
  await site.exits(0, "status --check");
  expect(site.stage.world.harms).toEqual([]);
});

test.for(["start", "restart"])("a %s of Ocient cannot pass a gate by leaving out all of its nodes", async (verb) => {
  const site = await openHistorySite({ product: "ocient" });
  if (verb === "start") await site.carryOut("stop db");
  expect(await site.exits(3, `plan ${verb} db --without f1,f2`)).toContain(
    "The plan needs every Foundation node ready",
  );
});

test.for(["stop db --step", "restart db --manual", "autostart"])(
  "autostart starts no master without a leaf that it has not seen since: %s",
  async (line) => {
    const isJob = line !== "autostart";
    const site = await openHistorySite({ product: "singlestore", autostart: isJob });
    if (isJob) await site.begin(line);
    await site.pass(5_000);
    site.stage.hosts.get("l2")?.process.freeze();
    await site.pass(100_000);
    if (isJob) await site.exits(0, "abort db");
    else await site.apply(`${site.stage.scene.text}autostart: true\n`);
    await site.pass(40_000);
    await site.cutPower();
    expect(site.listRunning()).not.toContain("m1");
    expect((await site.muster("why db")).out).toContain("in a start without l2");
  },
);

test("autostart starts no master without a leaf that a blackout has stopped before its detach", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  site.failTask(1);
  await site.carryOut("roll db --nodes l1 --while-down change --no-canary --step");
  await site.cutPower(undefined, 500);
  await site.muster("resume db.1 --yes --detach");
  await site.pass(240_000);
  expect(site.tasks.begun).toHaveLength(1);
  expect(site.listRunning()).not.toContain("m1");
});

test("a stop needs no leader once every node is stopped that it does not leave out, and confirms none", async () => {
  const site = await openSite();
  await site.carryOut("host drain b");
  await site.cutPower();
  await site.carryOut("stop db --without b");
  expect(site.office().runs("db")[0]).toMatchObject({ verb: "stop", status: { how: "done" } });
  expect(site.office().readClusterRecord("db").bindings.leader?.standing).not.toBe("confirmed-at-stop");
});

test("autostart starts no master without a leaf that a roll has skipped after it had attached itself", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  await site.begin("roll db --nodes l1 --no-canary");
  await site.until(() => site.commands().includes("l1 start-node"));
  await site.exits(0, "pause db.1");
  await site.pass(30_000);
  await site.cutPower(undefined, 500);
  await site.exits(0, "skip db.1 l1 --reason test");
  await site.pass(240_000);
  expect(site.listRunning()).not.toContain("m1");
  expect((await site.muster("why db")).out).toContain("in a start without l1");
});

test("a node that the cluster file lacked during an undo is still known to have the change", async () => {
  const site = await openHistorySite({ product: "ocient" });
  const { text } = site.stage.scene;
  site.failTask(site.nodes.length);
  await site.carryOut("restart db --while-down change --no-canary");
  await site.exits(0, "abort db.1").then(site.settle);
  await site.apply(text.replace(/ {2}a3:.*\n/, ""));
  await site.carryOut("restart db --undo db.1");
  await site.apply(text);
  await site.pass(30_000);
  await site.carryOut("start db");
  const screen = await site.exits(1, "status --check");
  expect(screen).toMatch(/undo.*a3/);
});

test("the undo of a patch forgets no node that the cluster file lacks meanwhile", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  const { text } = site.stage.scene;
  await site.carryOut("patch db --while-down change --no-canary");
  await site.apply(text.replace(/ {2}c1:.*\n/, ""));
  await site.pass(30_000);
  await site.carryOut("patch db --undo order.1 --override undeclared-node --override another-aggregator:m1");
  await site.apply(text);
  await site.pass(30_000);
  expect(await site.exits(1, "status --check")).toMatch(/undo.*c1/);
});

test("the resume of a roll --if-needed does not pass over a stopped node as needing no restart", async () => {
  const hosts = ["a", "b", "c"];
  const { world } = await stageSharedHosts([
    { name: "keys", product: "etcd", hosts },
    { name: "db", product: "galera", hosts, needs: ["keys"] },
  ]);
  const site = await attachSite(wrapStage(world.stage), {});
  await site.begin("roll db --if-needed --nodes db-b");
  await site.until(() => site.commands().some((one) => one.endsWith(" stop")));
  await site.exits(0, "abort db").then(site.settle);
  await site.pass(30_000);
  await site.cutPower(hosts, 60_000);
  const screen = await site.exits(1, "status --check");
  expect(readAdvice(screen), screen).toBe("start keys");
  await site.carryOut("start keys");
  await site.carryOut("resume db");
  await site.exits(0, "status --check");
});

test("the advice of a status follows the nodes of another cluster at once", async () => {
  const site = await openSharedSite({}, ["keys"]);
  for (const host of ["a", "b", "c"]) await site.wait(site.world.run(`db-${host}`, "stop"));
  await site.pass(40_000);
  await site.muster("plan start db");
  expect(readAdvice((await site.muster("status")).out)).toBe("start db");
  for (const host of ["a", "b", "c"]) site.world.killed(`keys-${host}`);
  await site.muster("plan start keys");
  expect((await site.muster("status")).out).toContain("db reads from keys, which is in an unknown state");
});

test("no tool runs beside a half changed node that is left out, or missing from the cluster file", async () => {
  const site = await openHistorySite({ product: "ocient", tasks: { change: {}, upgrade: { once: true } } });
  const plan = "plan restart db --by-task upgrade";
  site.failTask(1);
  await site.carryOut("restart db --while-down change --no-canary");
  await site.exits(0, "abort db.1").then(site.settle);
  expect(await site.exits(3, `${plan} --without a1`)).toContain("may start a1");
  await site.exits(0, `${plan} --without a1 --override task-unfinished:a1`);
  await site.apply(site.stage.scene.text.replace(/ {2}a1:.*\n/, ""));
  expect(await site.exits(3, plan)).toContain("may start a1");
  await site.exits(0, `${plan} --override task-unfinished`);
});

test("autostart starts no master without a leaf that has stopped while the master was down", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  const runByHand = (node: string, verb: string) =>
    site.wait(site.stage.world.run(node, verb, ["memsqlctl", verb, "--all", "--yes"]));
  site.stage.hosts.get("m1")?.losePower(120_000);
  await site.pass(60_000);
  await runByHand("l2", "stop-node");
  await site.pass(180_000);
  expect(site.listRunning()).toEqual(["c1", "l1"]);
  expect((await site.muster("why db")).out).toContain("in a start without l2");
  // Once it has run without the leaf, the failover is over.
  await runByHand("m1", "start-node");
  await site.pass(90_000);
  await site.cutPower(["m1"]);
  expect(site.listRunning()).toEqual(["m1", "c1", "l1"]);
});

test.for([true, false])(
  "a resumed stop includes a left-out node only if a boot has started it: %s",
  async (wasDown) => {
    const site = await openHistorySite({ product: "ocient", startsAtBoot: true });
    await (wasDown ? site.carryOut("host drain s1") : site.pass(40_000));
    await site.begin("stop db --without s1");
    await site.exits(0, "abort db");
    await (wasDown ? site.cutPower() : site.pass(90_000));
    expect(site.listRunning()).toContain("s1");
    await site.carryOut("resume db");
    expect(site.listRunning()).toEqual(wasDown ? [] : ["s1"]);
  },
);

test("a stop pauses if a boot starts the drained node that it leaves out, and its resume stops that node in order", async () => {
  const site = await openHistorySite({ product: "ocient", startsAtBoot: true });
  await site.carryOut("host drain s1");
  await site.begin("stop db --without s1");
  await site.exits(0, "pause db");
  await site.settle();
  await site.cutPower(["s1"]);
  await site.exits(0, "resume db");
  await site.settle();
  const paused = (await site.muster("why db")).out;
  expect(paused).toContain("s1 runs: the remaining nodes stop before s1");
  await site.exits(0, readAdvice(paused) ?? "");
  await site.pass(40_000);
  await site.carryOut("resume db");
  expect([site.listRunning(), site.simulation.hosts.harms]).toEqual([[], []]);
});

test("a drained leaf that attaches itself after a blackout gets no advice to rebalance", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  await site.carryOut("host drain l1");
  for (const fault of ["*:autostart", "l1:attaches-itself"]) (site.stage.world as SingleStoreHosts).fault(fault);
  for (const [name, host] of site.stage.hosts) host.losePower(name === "m1" ? 60_000 : 5_000);
  await site.pass(600_000);
  expect(site.listRunning()).toEqual(expect.arrayContaining(["m1", "l1"]));
  expect((await site.muster("status")).out).not.toContain("unbalanced");
  await site.carryOut("host return l1");
  await site.exits(0, "status --check");
});
