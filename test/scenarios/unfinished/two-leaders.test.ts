/** Two leaders stay on record. In the model, a server that starts under another node's name takes writes beside the leader. */

import { expect, test } from "vitest";
import { SimUpsd } from "../../simulation/controllers/upsd.ts";
import type { AnyHosts } from "../../simulation/products/any-product.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";
import { modelFleet } from "../drain/virtual-cli.ts";
import { attachSite, openSite, type SiteSetup } from "./site.ts";

const CLOSE = "tasks db --accept two-leaders --reason saved";
/** An alarm or a record needs a hand-over's moment, and two heartbeats. */
const NOTICED_MS = 120_000;

/** `a` leads, and `c` takes writes beside it from the moment this returns. */
async function openSplitSite(setup: SiteSetup = {}) {
  const site = await openSite(setup);
  const { world } = site.stage.world as AnyHosts;
  const setWriting = (node: string, isOn: boolean): void => {
    Object.assign(world.hosts[node] ?? {}, { wasStartedRenamed: isOn });
  };
  const stopByHand = async (...nodes: string[]): Promise<void> => {
    for (const node of nodes) await site.byHand(node, "stop");
    await site.pass(NOTICED_MS);
  };
  const readRecord = async (): Promise<string | undefined> =>
    JSON.parse(await site.exits(0, "tasks db -o json")).unfinished.map(
      ({ message }: { message: string }) => message,
    )[0];
  const readAlarms = async (): Promise<{ reason: string; command: string; message: string }[]> =>
    JSON.parse(await site.exits(0, "status db -o json")).attention;
  const listHeld = (): string[] => [...site.stage.hosts.values()].flatMap(({ units }) => units.holds.list());
  const listStarted = (): string[] => site.commands().filter((command) => command.endsWith(" start"));
  expect(world.bound).toEqual({ leader: "a" });
  setWriting("c", true);
  return { ...site, world, setWriting, stopByHand, readRecord, readAlarms, listHeld, listStarted };
}

async function openSiteWithStoppedRival(setup: SiteSetup = {}) {
  const site = await openSplitSite(setup);
  await site.pass(NOTICED_MS);
  await site.stopByHand("c");
  return site;
}

const C_IS_RIVAL = "c has taken writes apart from the side that a continued";

test("a stopped rival stays on record and held, and no plan starts it without an override that names the cost", async () => {
  const site = await openSiteWithStoppedRival();
  expect([await site.readRecord(), site.listHeld()]).toEqual([C_IS_RIVAL, ["db.0/boot/c/two-leaders/1"]]);
  for (const verb of ["start", "restart", "roll"])
    expect(JSON.parse(await site.exits(3, `plan ${verb} db -o json`)).refused).toContainEqual(
      expect.objectContaining({ rule: "two-leaders", override: "--override two-leaders:c" }),
    );
  expect(await site.exits(3, "plan start db")).toMatch(/discard the writes that only c has/);
  await site.exits(0, "plan start db --override two-leaders:c");
});

test("the alarm has a next step while both take writes, and stays once the rival is stopped", async () => {
  const site = await openSplitSite();
  await site.pass(NOTICED_MS);
  const live = { reason: "two-leaders", subjects: ["a", "c"], command: "muster nodes db", next: { needs: "repair" } };
  expect((await site.readAlarms())[0]).toMatchObject(live);
  await site.stopByHand("c");
  const alarms = await site.readAlarms();
  expect(alarms[0]).toMatchObject({ reason: "two-leaders", subjects: ["c"], cost: expect.stringContaining("discard") });
  expect([...new Set(alarms.map(({ command }) => command))]).toEqual([
    'muster tasks db --accept two-leaders --reason "..."',
  ]);
  await site.carryOut("stop db");
  expect((await site.muster("status --check")).exit).not.toBe(0);
});

test("a named person closes the record with a reason, but not while both take writes", async () => {
  const site = await openSplitSite();
  await site.pass(NOTICED_MS);
  expect((await site.muster(CLOSE)).err).toContain("still take writes");
  await site.stopByHand("c");
  await site.exits(2, "tasks db --accept two-leaders");
  expect(await site.exits(0, CLOSE)).toContain(C_IS_RIVAL);
  await site.pass(NOTICED_MS);
  expect([await site.readRecord(), site.listHeld()]).toEqual([undefined, []]);
  await site.carryOut("start db");
  await site.exits(0, "status --check");
});

test("the record ends when the rival is seen up and following", async () => {
  const site = await openSiteWithStoppedRival();
  await site.carryOut("start db --override two-leaders:c");
  await site.pass(NOTICED_MS);
  expect([await site.readRecord(), site.listHeld()]).toEqual([undefined, []]);
  await site.exits(0, "status --check");
});

test("the overlap of a hand-over is not recorded", async () => {
  const site = await openSplitSite();
  // It probes every node, and the results stay the newest until the next heartbeat.
  await site.muster("ok-to-stop b");
  site.setWriting("c", false);
  for (let passedMs = 0; passedMs < NOTICED_MS; passedMs += 2_000) {
    await site.pass(2_000);
    expect(site.office().readClusterRecord("db").rivalry).toBeUndefined();
  }
});

test("what the alarm names is on record at the controller's next turn, although the status saw it first", async () => {
  const text = writeCluster("db", "mysql", { a: ["member"], b: ["member"], c: ["member"] });
  const site = await attachSite(modelFleet(loadBundled("mysql"), text), {});
  const isAlarmed = async (): Promise<boolean> => {
    await site.muster("ok-to-stop b");
    return (await site.exits(0, "status db")).includes("TWO LEADERS");
  };
  await site.pass(5_100);
  (site.stage.world as AnyHosts).splitOff("c");
  expect(await isAlarmed()).toBe(false);
  await site.pass(30_000);
  expect(await isAlarmed()).toBe(true);
  await site.pass(2_100);
  expect(site.office().readClusterRecord("db").rivalry?.rivals).toHaveLength(2);
});

test("the record outlasts a stop and a new controller, and the cluster starts without the rival", async () => {
  const site = await openSiteWithStoppedRival();
  await site.carryOut("stop db");
  site.fleet.controller.stop();
  site.fleet.controller.start();
  await site.stage.pass(NOTICED_MS);
  expect(await site.readRecord()).toBe(C_IS_RIVAL);
  await site.exits(3, "plan start db");
  await site.carryOut("start db --without c");
  expect([site.listRunning(), await site.readRecord()]).toEqual([["a", "b"], C_IS_RIVAL]);
});

test("after a blackout the advice starts the others, although the rival's copy has diverged", async () => {
  const site = await openSiteWithStoppedRival();
  site.setFault("c:diverged");
  await site.cutPower();
  const { command = "" } = (await site.readAlarms()).find(({ reason }) => reason === "cluster-stopped") ?? {};
  expect(command).toBe("muster start db --without c");
  await site.carryOut(command.replace("muster ", ""));
  expect(site.listRunning()).toEqual(["a", "b"]);
});

test("after a blackout autostart brings back all but the rival", async () => {
  const site = await openSplitSite({ autostart: true });
  await site.pass(NOTICED_MS);
  await site.cutPower(["c"]);
  expect(site.listRunning()).toEqual(["a", "b"]);
  await site.cutPower();
  expect([site.listRunning(), await site.readRecord()]).toEqual([["a", "b"], C_IS_RIVAL]);
});

test("after a power cut the UPS brings back all but the rival", async () => {
  let upsd: SimUpsd | undefined;
  const site = await openSiteWithStoppedRival({
    prepare: (stage) => {
      upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", onBatteryFor: "20s" });
    },
  });
  await site.exits(0, "ups arm --reason test");
  Object.assign(upsd ?? {}, { status: "OB", runtimeSeconds: 900 });
  await site.pass(600_000);
  expect(site.listRunning()).toEqual([]);
  await site.cutPower(undefined, 30_000);
  Object.assign(upsd ?? {}, { status: "OL", runtimeSeconds: 3600 });
  await site.pass(300_000);
  expect([site.listRunning(), await site.readRecord()]).toEqual([["a", "b"], C_IS_RIVAL]);
});

test("if both go down together, nothing is started until a person chooses a side", async () => {
  const site = await openSplitSite({ autostart: true });
  await site.pass(NOTICED_MS);
  await site.cutPower();
  expect([site.listRunning(), await site.readRecord()]).toEqual([[], expect.stringContaining("no side was seen")]);
  expect((await site.readAlarms()).filter(({ command }) => /^muster (start|restart|plan)/.test(command))).toEqual([]);
  await site.exits(3, "plan start db --without a,c");
  expect(await site.exits(3, "plan start db")).toContain("--without c");
  await site.carryOut("start db --without c --override two-leaders:a");
  await site.pass(NOTICED_MS);
  expect([site.listRunning(), await site.readRecord()]).toEqual([["a", "b"], C_IS_RIVAL]);
});

test("the start of the chosen side does not pause for a follower with the newest copy, which it has made the leader", async () => {
  const text = writeCluster("db", "mysql", { a: ["member"], b: ["member"], c: ["member"] });
  const site = await attachSite(modelFleet(loadBundled("mysql"), text), {});
  await site.pass(5_000);
  (site.stage.world as AnyHosts).splitOff("c");
  await site.pass(NOTICED_MS);
  await site.cutPower();
  Object.assign((site.stage.world as AnyHosts).world.hosts.b ?? {}, { writes: 1_000 });
  await site.carryOut("start db --without c --override two-leaders:a --override primary-uncompared:c");
  expect(site.commands()).toContain("b bootstrap");
  expect(site.office().runs("db")[0]?.status).toMatchObject({ is: "ended", how: "done" });
  await site.pass(NOTICED_MS);
  expect(site.office().readClusterRecord("db").rivalry?.rivals).toMatchObject([[{ name: "c" }]]);
});

test("a person may keep the other side than Muster has proposed", async () => {
  const site = await openSplitSite();
  await site.pass(NOTICED_MS);
  await site.stopByHand("b", "a");
  expect(await site.readRecord()).toBe("a has taken writes apart from the side that c continued");
  expect(site.listHeld()).toEqual(["db.0/boot/a/two-leaders/1"]);
});

test("a rival that is started by hand and goes on alone makes a rival of the kept leader", async () => {
  const site = await openSiteWithStoppedRival();
  await site.stopByHand("b", "a");
  site.setFault("c:renamed");
  // The model would call the start by hand a harm.
  Object.assign(site.world.setup, { leftOut: ["a", "b"] });
  await site.byHand("c", "start");
  await site.pass(2 * NOTICED_MS);
  expect(await site.readRecord()).toBe("a has taken writes apart from the side that c continued");
});

test("a silent side does not count as stopped", async () => {
  const site = await openSplitSite();
  await site.pass(NOTICED_MS);
  site.stage.hosts.get("c")?.switchOff();
  await site.pass(3 * NOTICED_MS);
  expect(await site.readRecord()).toContain("no side was seen");
});

test("the record follows a renamed node, and keeps one that leaves the cluster file", async () => {
  const site = await openSiteWithStoppedRival();
  const { text } = site.stage.scene;
  const editNodes = async (edit: (line: string) => string): Promise<void> => {
    await site.apply(text.replace(/^ +c: .*\n/m, edit));
    await site.pass(NOTICED_MS);
  };
  await editNodes(() => "  d: { host: c, roles: [member] }\n");
  expect(await site.readRecord()).toMatch(/^d has taken/);
  await editNodes(() => "");
  expect([await site.readRecord(), site.listHeld()]).toEqual([C_IS_RIVAL, ["db.0/boot/c/two-leaders/1"]]);
  await editNodes((line) => line);
  expect(await site.exits(3, "plan start db")).toContain("two-leaders:c");
});

test("the return of a host does not start the rival", async () => {
  const site = await openSiteWithStoppedRival();
  await site.carryOut("host drain c");
  expect(await site.exits(3, "host return c --yes")).toContain("two-leaders:c");
  expect(site.listStarted()).toEqual([]);
});

test("a run that is older than the record pauses before it starts the rival", async () => {
  const site = await openSplitSite();
  site.setWriting("c", false);
  await site.begin("roll db --nodes c --step");
  site.setWriting("c", true);
  await site.pass(NOTICED_MS);
  await site.stopByHand("c");
  const readPause = async () => JSON.parse(await site.exits(0, "why db -o json")).pause;
  for (let step = 0; step < 4 && !(await readPause()).reason.startsWith("c would"); step += 1) {
    await site.muster("resume db --detach");
    await site.settle();
  }
  expect([(await readPause()).reason, site.listStarted()]).toEqual([`c would be started, but ${C_IS_RIVAL}`, []]);
});

test("the start of a side whose host was drained since is not refused for that drain", async () => {
  const site = await openSplitSite();
  await site.pass(NOTICED_MS);
  await site.cutPower();
  await site.carryOut("host drain a");
  const status = (await site.muster("status db")).out.replaceAll(/\s+/g, " ");
  const [, start = ""] = /start of yours: a \(muster ([^)]+)\)/.exec(status) ?? [];
  await site.exits(0, start);
});
