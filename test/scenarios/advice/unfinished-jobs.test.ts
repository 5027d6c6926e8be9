/** The advice after a job was left unfinished, and something else has happened since. */

import { expect, test } from "vitest";
import { readAdvice } from "../../simulation/advised-person.ts";
import { Fleet } from "../../simulation/cases/fleet.ts";
import { SimUpsd } from "../../simulation/controllers/upsd.ts";
import { openHistorySite, PRODUCTS } from "../../simulation/histories/history-site.ts";
import { SimPowerDevices } from "../../simulation/hosts/power-devices.ts";
import { writeCluster } from "../../simulation/products/model.ts";
import { attachSite, openSharedSite, openSite } from "../unfinished/site.ts";

type Site = Awaited<ReturnType<typeof openSite>>;

const askAdvice = async (site: Pick<Site, "muster">, line = "status db") => readAdvice((await site.muster(line)).out);

async function abortAll(site: Pick<Site, "office" | "exits" | "settle">): Promise<void> {
  for (const { run } of site.office().openRuns(null)) await site.exits(0, `abort ${run.id}`);
  await site.settle();
  for (const { id, status } of site.office().jobs.all()) if (status.is !== "ended") await site.exits(0, `abort ${id}`);
}

/** An outage of db, while keys is rolled. It is aborted with the first host drained. */
async function abortOutagePatch() {
  const site = await openSharedSite({}, ["keys"]);
  await site.begin("patch db --outage db --hosts b,c --reboot never");
  await site.until(() => site.ran.some((line) => line.startsWith("stop keys")));
  await abortAll(site);
  await site.pass(30_000);
  return site;
}

test("an outage patch is resumed although it has left a host of the needed cluster drained", async () => {
  const site = await abortOutagePatch();
  await site.carryOut("resume db --override host-drained");
  await site.exits(0, "status --check");
});

test("an outage patch still has a next step after its drained host was returned by hand", async () => {
  const site = await abortOutagePatch();
  await site.carryOut(`host return ${[...site.office().drainedHosts("").keys()]}`);
  expect(await askAdvice(site)).toBe("start db");
});

test("no resume is advised while another cluster of the job has a paused run", async () => {
  const site = await abortOutagePatch();
  await site.begin("stop keys");
  await site.exits(0, "pause keys");
  await site.pass(30_000);
  expect(await askAdvice(site)).toMatch(/^why keys/);
});

test("a patch is resumed at a host with two nodes, of which only one has gone down", async () => {
  const nodes = {
    m1: { roles: ["master-aggregator"], id: "A0".repeat(20) },
    l1: { roles: ["leaf"], id: "A1".repeat(20), host: "m1", port: 3307 },
    c1: ["child-aggregator"],
    l2: ["leaf"],
  };
  const { definition, options, build } = PRODUCTS.singlestore;
  const fleet = new Fleet(definition, writeCluster("db", "singlestore", nodes, options), build, true);
  Object.assign(fleet.hosts, { runOnHost: async () => 0 });
  const site = await attachSite(fleet, { change: {} });
  await site.begin("patch db --hosts m1 --reboot never --while-down change");
  await site.until(() => site.commands().some((line) => line === "l1 stop-node"));
  await abortAll(site);
  await site.carryOut("resume db");
  await site.exits(0, "status --check");
});

test("a return whose node loses power during the last check recommends a new plan", async () => {
  const site = await openHistorySite({ product: "ocient", tasks: { check: {} } });
  site.stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type === "command-ended" && event.id.includes("task.check")) site.stage.hosts.get("f1")?.losePower();
  });
  await site.carryOut("patch db --hosts f1 --reboot never --after check");
  await site.pass(60_000);
  expect(await askAdvice(site, "why db")).toBe("abort db.2");
});

test("a tool is not resumed while an open trial asks for a canary", async () => {
  const site = await openSite({ tasks: { change: {}, upgrade: { once: true } } });
  await site.begin("restart db --by-task upgrade");
  await abortAll(site);
  await site.begin("roll db --nodes b --while-down change");
  await site.until(() => site.commands().includes("b start"));
  await abortAll(site);
  await site.pass(30_000);
  for (let left = 4; left > 0 && (await site.muster("status --check")).exit !== 0; left -= 1) {
    await site.carryOut((await askAdvice(site)) ?? "");
    if (site.office().openRuns("db").length > 0)
      await site.exits(0, "resume db --override left-behind").then(site.settle);
  }
  await site.exits(0, "status --check");
});

test("the return of a host does not end the alarm for a cluster that the UPS could not start", async () => {
  let upsd: SimUpsd | undefined;
  const site = await openSite({
    product: "singlestore",
    prepare(stage) {
      upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", onBatteryFor: "20s" });
    },
  });
  await site.exits(0, "ups arm --reason test");
  await site.carryOut("host drain m1");
  Object.assign(upsd ?? {}, { status: "OB", runtimeSeconds: 900 });
  await site.until(() => site.listRunning().length === 0);
  Object.assign(upsd ?? {}, { status: "OL", runtimeSeconds: 3600 });
  await site.pass(60_000);
  await site.carryOut("host return m1");
  expect(await site.exits(1, "status --check")).toContain("not started after the power cut");
});

test("a restart by a tool that has left a node stopped recommends a new plan", async () => {
  const site = await openSite({ tasks: { upgrade: { once: true } } });
  site.tasks.perform = () => site.stage.hosts.get("c")?.losePower();
  await site.carryOut("restart db --by-task upgrade --override left-behind");
  expect(await askAdvice(site, "why db")).toBe("abort db.1");
});

test("after a restore, the alarm of the UPS advises arming it again", async () => {
  const site = await openSite({ prepare: (stage) => void new SimUpsd(stage.controllers) });
  await site.exits(0, "ups arm --reason test");
  const { controller } = site.fleet;
  controller.stop();
  controller.restore = { id: "r1", who: "ann", takenMs: 0, epoch: 1 };
  controller.start();
  await site.stage.pass(40_000);
  expect(await askAdvice(site, "status")).toBe("ups arm");
});

test("a task for the whole cluster runs once, however often its job is aborted and resumed", async () => {
  const site = await openSite({ tasks: { backup: { once: true }, change: {} } });
  await site.begin("patch db --reboot never --before backup --while-down change");
  for (const count of [2, 3]) {
    await site.until(() => site.tasks.begun.length === count);
    await abortAll(site);
    await site.pass(30_000);
    await site.begin("resume db");
  }
  await site.settle();
  expect(site.tasks.begun.filter((line) => line.includes("backup"))).toHaveLength(1);
  await site.exits(0, "status --check");
});

test("a resumed start is over although the clock was set back meanwhile", async () => {
  const site = await openSharedSite({ check: {} }, ["keys"]);
  await site.begin("restart db keys --after check");
  await site.until(() => site.ran.some((line) => line.startsWith("start keys")));
  await abortAll(site);
  site.fleet.controller.wallOffsetMs -= 1_200_000;
  await site.carryOut("resume db");
  expect(await site.exits(3, "resume order.1 --yes")).toContain("nothing left to resume");
});

test("hosts that an order has switched off must be on before an unfinished change goes on", async () => {
  const site = await openSharedSite({ change: {} }, [], (stage) => void new SimPowerDevices(stage));
  await site.begin("roll db --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  await abortAll(site);
  await site.carryOut("stop db keys --power-off");
  expect((await site.muster("status db")).out).toContain("First switch on");
});

test("a stop with a deadline takes the cluster from a paused stop", async () => {
  const site = await openSite();
  await site.begin("stop db");
  await site.until(() => site.commands().length === 1);
  await site.exits(0, "pause db");
  await site.begin("stop db --within 180s");
  await site.pass(180_000);
  expect(site.listRunning()).toEqual([]);
});

test("a patch begins with the host on trial, although a neighbour leads there", async () => {
  const site = await openSharedSite();
  const { steps: usual } = JSON.parse(await site.exits(0, "plan patch db --reboot never -o json"));
  const listHosts = (steps: { verb: string; host: string }[]) =>
    steps.flatMap(({ verb, host }) => (verb === "patch" ? host : []));
  for (const host of listHosts(usual).slice(1)) {
    await site.begin(`roll db --nodes db-${host} --while-down change`);
    await site.until(() => site.ran.includes(`start db-${host}`));
    await abortAll(site);
    await site.pass(30_000);
    const { steps } = JSON.parse(await site.exits(0, "plan patch db --reboot never -o json"));
    expect(listHosts(steps)[0]).toBe(host);
    await site.carryOut(`roll db --nodes db-${host}`);
  }
});

test("a start that waits for a needed cluster points to its paused run", async () => {
  const site = await openSharedSite({ change: {} }, ["keys"]);
  site.failTask(1);
  await site.carryOut("roll keys --while-down change");
  await site.cutPower(["b"], 60_000);
  expect(await askAdvice(site)).toBe("why keys.1");
});

test("a resumed restart no longer leaves out a node that has been started since", async () => {
  const site = await openSite();
  await site.byHand("c", "stop");
  await site.pass(10_000);
  await site.begin("restart db --without c --while-down change");
  await site.until(() => site.commands().length === 1);
  await abortAll(site);
  await site.carryOut("start db");
  expect(await site.exits(0, "resume db.1 --dry-run")).not.toContain("left out");
});

test("nor does a resumed outage patch", async () => {
  const site = await openSite();
  await site.byHand("c", "stop");
  await site.pass(10_000);
  await site.begin("patch db --outage db --hosts a,b --reboot never --without c");
  await site.until(() => site.commands().length === 1);
  await abortAll(site);
  await site.carryOut("start db");
  expect(await site.exits(0, "resume order.1 --dry-run")).not.toContain("left out");
});

test("autostart starts no master without a leaf whose stop has no known result", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  await site.begin("restart db");
  await site.until(() => site.commands().includes("c1 stop-node"));
  Object.assign(site.stage.hosts.get("l1")?.units ?? {}, { losesReply: "late" });
  await site.settle();
  await site.cutPower(["c1"], 120_000);
  expect([site.stage.world.harms, site.listRunning().includes("m1")]).toEqual([[], false]);
});

test("a resumed undo first attaches the leaf that it has already undone", async () => {
  const site = await openSite({ product: "singlestore", tasks: { change: { undo: ["/opt/undo"] } } });
  await site.carryOut("roll db --while-down change");
  const before = site.commands().length;
  await site.begin("roll db --undo db.1");
  await site.until(() => site.commands().slice(before).join().includes("start-node"));
  await abortAll(site);
  await site.pass(30_000);
  expect(await site.exits(0, "resume db --dry-run")).toMatch(/^START db/m);
  await site.carryOut("resume db");
  await site.carryOut("resume db");
  await site.exits(0, "status --check");
});

test("the resume of a patch does not run its task again in a cluster where it was undone", async () => {
  const site = await openSharedSite({ change: { undo: ["/opt/undo"] } });
  await site.begin("patch db keys --reboot never --while-down change");
  await site.until(
    () =>
      site
        .office()
        .jobs.all()[0]
        ?.steps.some(({ verb, state }) => verb === "patch" && state === "open") === true,
  );
  await site.exits(0, "abort order.1");
  await site.pass(30_000);
  await site.carryOut(`host return ${[...site.office().drainedHosts("").keys()]}`);
  await site.carryOut("roll db --undo order.1");
  await site.pass(15_000);
  expect(await site.exits(0, "resume order.1 --dry-run")).toContain("the undo, by a patch of keys");
  await site.carryOut("resume order.1");
  await site.exits(0, "status --check");
});

test("the UPS stops an engine that runs alone after a finished stop, although its health is unknown", async () => {
  let upsd: SimUpsd | undefined;
  const site = await openHistorySite({
    product: "atscale",
    prepare(stage) {
      upsd = new SimUpsd(stage.controllers, { onBatteryFor: "20s" });
    },
  });
  await site.exits(0, "ups arm --reason test");
  await site.carryOut("stop db --without e2 --override failover:e2");
  await site.pass(60_000);
  expect(site.listRunning()).toEqual(["e2"]);
  expect(await site.exits(0, "plan stop db --within 5m")).not.toContain("--leader");
  Object.assign(upsd ?? {}, { status: "OB", runtimeSeconds: 900 });
  await site.pass(120_000);
  expect(site.listRunning()).toEqual([]);
  expect(await site.exits(0, "plan start db")).toContain("e2 is taken for leader");
});
