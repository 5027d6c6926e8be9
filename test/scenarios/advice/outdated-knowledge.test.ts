/** What Muster knew has changed: during a slow probe, at a boot, or with a second outage. */

import { expect, test, vi } from "vitest";
import { encodeBody } from "../../../controller/journal/journal-entry.ts";
import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import { inventoryLog } from "../../../controller/store/projection.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { SimUpsd } from "../../simulation/controllers/upsd.ts";
import { type HistorySite, openHistorySite } from "../../simulation/histories/history-site.ts";
import { openSharedSite } from "../unfinished/site.ts";

function delayProbes({ stage: { world, clock } }: HistorySite, slow: string, ms: number) {
  const probe = world.probe.bind(world);
  world.probe = async (node, name) => {
    if (node === slow) await clock.sleep(ms);
    return await probe(node, name);
  };
}

test.for([5_000, 13_000])(
  "a host is not rebooted under a node that starts %i ms into the probes of a slow host",
  async (ms) => {
    const site = await openHistorySite({ product: "ocient" });
    const { world } = site.stage;
    const runOnHost = world.runOnHost?.bind(world);
    const wasStopped: boolean[] = [];
    world.runOnHost = async (host, action) => {
      if (action === "reboot") wasStopped.push(!site.listRunning().includes("f1"));
      return (await runOnHost?.(host, action)) ?? 0;
    };
    await site.pass(60_000);
    await site.begin("patch db --hosts f1 --reboot always");
    await site.until(() => site.commands().some((one) => one.endsWith(" patch")));
    delayProbes(site, "a1", 8_000);
    await site.until(() => site.patched.length > 0);
    await site.pass(ms);
    world.setFault?.("f1", "booted-alone", true);
    await site.pass(120_000);
    expect(wasStopped).not.toContain(false);
    expect(await site.exits(0, "log order.1")).toMatch(/f1 of db is \w+, not stopped/);
  },
);

test("a drained leaf that a stop has found running no longer counts as detached", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("host drain l1");
  site.simulation.hosts.fault("l1:attaches-itself");
  site.simulation.hosts.fault("l1:autostart-race");
  await site.pass(120_000);
  await site.carryOut("stop db --override balance-needed");
  expect(await site.exits(0, "plan start db --without l1 -o wide")).toContain("Risk: in a start without l1");
});

test("a second outage keeps the alarm for a cluster that the first has left down", async () => {
  let upsd = {};
  const site = await openSharedSite({}, ["keys"], (stage) => {
    upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", onBatteryFor: "20s" });
  });
  const failMains = async () => {
    Object.assign(upsd, { status: "OB", runtimeSeconds: 100 });
    await site.pass(90_000);
    Object.assign(upsd, { status: "OL", runtimeSeconds: 3600 });
  };
  await site.exits(0, "ups arm --reason test");
  await failMains();
  await site.until(() => site.ran.includes("start keys-a"));
  await site.exits(0, "abort order.2");
  await site.pass(60_000);
  await failMains();
  await site.pass(90_000);
  expect(await site.exits(1, "status --check")).toContain("not started after the power cut: db");
});

test("the unfinished plan of an aborted order keeps nobody from the cluster", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  delayProbes(site, "l1", 5_000);
  await site.begin("stop db --within 10m");
  await site.exits(0, "abort order.1");
  await site.session.call("StartRun", { cluster: "db", verb: "stop", who: "ann" });
  await site.settle();
  expect([site.office().runs("db").length, site.listRunning()]).toEqual([1, []]);
});

test("autostart does not repeat the refusal of an old cluster file while it plans with the new one", async () => {
  const site = await openHistorySite({ product: "ocient", autostart: true });
  const { text } = site.stage.scene;
  await site.carryOut("host drain a2");
  await site.apply(text.replace(/^ +a3: .*\n/m, ""));
  await site.cutPower(["s1", "f1"], 240_000);
  expect(site.office().autostart.describe("db")?.sentence).toContain("Refused by");
  delayProbes(site, "f1", 8_000);
  await site.apply(text);
  await site.pass(4_000);
  expect(site.office().autostart.describe("db")?.state).toBe("starting");
});

test("a half done task has a way on if a boot has left no node that could be the canary", async () => {
  const site = await openHistorySite({
    product: "singlestore",
    tasks: { backup: { once: true }, change: {} },
  });
  await site.apply(`${site.stage.scene.text}rollout: { canary: true }\n`);
  await site.carryOut("stop db");
  site.failTask(1);
  await site.carryOut("restart db --before backup --while-down change");
  await site.exits(0, "abort db").then(site.settle);
  site.simulation.hosts.fault("l1:autostart-race");
  await site.pass(90_000);
  expect(readAdvice((await site.muster("status")).out)).toContain("--accept");
});

test("no start is advised on a host whose finished drain the journal has lost", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.cutPower();
  delayProbes(site, "f1", 2_000);
  await site.begin("host drain f1");
  site.simulation.crash();
  site.simulation.controller.wallOffsetMs -= 3_600_000;
  site.simulation.controller.start();
  await site.stage.pass(60_000);
  expect(readAdvice((await site.muster("why order.1")).out)).toBe("start db");
  const office = site.office();
  const clusterRecord = office.readClusterRecord("db");
  vi.spyOn(office, "readClusterRecord").mockReturnValue({ ...clusterRecord, lastLostRun: 1 });
  expect(readAdvice((await site.muster("why order.1")).out)).toBe("resume order.1");
});

test("a dry run promises no resume if only an unseen node had seemed to be left", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.begin("roll db --nodes f1");
  await site.until(() => site.commands().includes("f1 start-rolehostd"));
  await site.exits(0, "abort db").then(site.settle);
  await site.cutPower(["s2"], 90_000);
  const host = site.stage.hosts.get("f1");
  host?.process.freeze();
  await site.pass(120_000);
  site.stage.clock.after(1_000, () => host?.process.thaw());
  expect(await site.exits(3, "resume db.1 --dry-run")).toContain("nothing left to resume");
});

test("the verdict of autostart names the nodes that it has left out", async () => {
  const site = await openHistorySite({ product: "ocient", autostart: true });
  await site.carryOut("host drain a2");
  await site.cutPower(["s1"]);
  expect(site.office().jobs.all()[0]?.status).toMatchObject({ verdict: "Up: db. Left out: a2" });
});

test("a half done task for the whole cluster has a way on if a boot has started all nodes but one", async () => {
  const site = await openHistorySite({ product: "singlestore", tasks: { backup: { once: true }, change: {} } });
  await site.carryOut("stop db");
  site.failTask(1);
  await site.carryOut("restart db --before backup --while-down change");
  await site.exits(0, "abort db").then(site.settle);
  for (const node of ["l1", "l2", "m1"]) site.simulation.hosts.fault(`${node}:autostart-race`);
  await site.pass(90_000);
  await site.exits(3, "resume db --dry-run");
  expect(readAdvice((await site.muster("status")).out)).toContain("--accept");
});

test.for([true, false])(
  "after a power cut, a start leaves out a drained leaf unless that had attached itself: %s",
  async (hasAttached) => {
    const site = await openHistorySite({ product: "singlestore" });
    await site.carryOut("host drain l1");
    await site.pass(600_000);
    if (hasAttached) site.simulation.hosts.fault("l1:attaches-itself");
    site.simulation.hosts.fault("l1:autostart-race");
    await site.pass(120_000);
    await site.cutPower();
    expect((await site.exits(0, "plan start db --without l1 -o wide")).includes("Risk: in a start without l1")).toBe(
      hasAttached,
    );
    expect(readAdvice((await site.muster("status")).out) === "start db --without l1").toBe(!hasAttached);
  },
);

test.for(["start", "restart"])(
  "an aborted %s is not advised again without a leaf that the master needs",
  async (verb) => {
    const site = await openHistorySite({ product: "singlestore" });
    await site.carryOut("stop db");
    const before = site.commands().length;
    await site.begin(`${verb} db --without l2`);
    await site.until(() => site.commands().length > before);
    await site.exits(0, "abort db").then(site.settle);
    await site.pass(60_000);
    await site.carryOut(readAdvice((await site.muster("status")).out) ?? "");
    expect(site.office().runs("db")[0]?.status).toMatchObject({ is: "ended", how: "done" });
    expect(site.listRunning()).toContain("l2");
  },
);

test.for(["patch db --outage db --reboot never", "restart db keys"])(
  "the UPS starts a cluster again whose %s was paused during its stop",
  async (line) => {
    let upsd = {};
    const site = await openSharedSite({}, ["keys"], (stage) => {
      upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", onBatteryFor: "20s" });
    });
    await site.exits(0, "ups arm --reason test");
    await site.begin(line);
    await site.until(() => site.ran.some((one) => one.startsWith("stop db")));
    await site.exits(0, "pause order.1");
    await site.muster("pause db.1");
    Object.assign(upsd, { status: "OB", runtimeSeconds: 100 });
    await site.pass(90_000);
    Object.assign(upsd, { status: "OL", runtimeSeconds: 3600 });
    await site.pass(120_000);
    expect(site.ran.filter((one) => one.startsWith("start db"))).toHaveLength(3);
  },
);

test("a file is not called unchanged after the previous leader has stored another one late", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  const { nats, scene } = site.stage;
  const subject = `muster.journal.${inventoryLog("db")}`;
  const next = nats.all(JOURNAL_STREAM, `${subject}.*`).length + 1;
  const late = { type: "applied", atMs: 0, who: "bob", file: "db.yaml", text: scene.text.replace(/^ +c1: .*\n/m, "") };
  nats.put(JOURNAL_STREAM, `${subject}.${next}`, Buffer.from(encodeBody({ instance: "old", epoch: 0 }, late)));
  const applying = site.office().apply("db.yaml", site.office().cluster("db").text, "ann");
  const answer = applying.then(
    () => "applied",
    (error) => error.code,
  );
  await site.stage.pass(60_000);
  expect(await answer).toBe("lease-lost");
  site.simulation.controller.start();
  await site.stage.pass(60_000);
  expect(site.office().cluster("db").text).toBe(late.text);
  await site.apply(scene.text);
  expect(site.office().cluster("db").cluster.nodes).toHaveLength(4);
});
