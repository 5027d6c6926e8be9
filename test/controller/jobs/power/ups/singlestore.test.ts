/** Power cuts that find a SingleStore cluster with a node missing, in virtual time. */
import { expect, test } from "vitest";
import { PatchDesk } from "../../../../simulation/cases/patch-desk.ts";
import { SimUpsd } from "../../../../simulation/controllers/upsd.ts";
import { SimPowerDevices } from "../../../../simulation/hosts/power-devices.ts";
import { dice } from "../../../../simulation/kernel/dice.ts";
import { buildScene, writeCluster } from "../../../../simulation/products/model.ts";
import { product, SingleStoreHosts } from "../../../../simulation/products/singlestore.ts";
import { Stage } from "../../../../simulation/stage.ts";

const ROLES = { m1: "master-aggregator", c1: "child-aggregator", l1: "leaf", l2: "leaf" };
const NODES = Object.keys(ROLES);

async function openSite(settings = "", redundancy = 2) {
  const nodes = Object.entries(ROLES).map(([name, role], i) => [name, { roles: [role], id: `A${i}`.repeat(20) }]);
  const text = writeCluster("wh", "singlestore", Object.fromEntries(nodes), { redundancy });
  const scene = buildScene(product.definition, { text, verb: "roll" }, (site) =>
    Object.assign(new SingleStoreHosts(site, { attachDelaySeconds: 2, snapshotted: true }, 20), { inStorm: true }),
  );
  const stage = new Stage({ model: product, scene, dice: dice(1), controllers: 1, looksOnBeat: true });
  const upsd = new SimUpsd(stage.controllers, { onlineFor: "5s" });
  const devices = new SimPowerDevices(stage);
  for (const host of NODES) devices.missing.add(host);
  const desk = new PatchDesk(stage);
  await desk.apply(text + settings);
  await desk.call(({ ups }) => ups.arm("ann", "CHG-7"));
  await stage.pass(35_000);
  return {
    stage,
    devices,
    listRunning: () => NODES.filter((node) => stage.world.isRunning?.(node)),
    describeUps: () => stage.leader?.office?.ups.describe(),
    async order(verb: string, host: string): Promise<string[]> {
      const refused = await desk.start([], { hosts: [host] }, verb);
      await stage.pass(35_000);
      return refused;
    },
    async setPower(status: string): Promise<void> {
      upsd.status = status;
      await stage.pass(90_000);
    },
  };
}

test.each([
  ["c1", "drained"],
  ["l1", "drained"],
  ["c1", "down"],
  ["l1", "down"],
])("the UPS stops and starts the rest while %s is %s", async (node, state) => {
  const site = await openSite();
  if (state === "drained") expect(await site.order("drain", node)).toEqual([]);
  else site.stage.hosts.get(node)?.losePower(5_000);
  await site.stage.pass(50_000);
  await site.setPower("OB LB");
  expect(site.listRunning()).toEqual([]);
  await site.setPower("OL");
  expect(site.listRunning()).toEqual(NODES.filter((one) => one !== node));
  expect(site.describeUps()?.phase).toBe("idle");
  expect(site.stage.witness.faults).toEqual([]);
});

test.each([
  ["stopped", 5_000],
  ["silent", 3_600_000],
])("a return does not start the master while a leaf is %s", async (_, offMs) => {
  const site = await openSite();
  await site.order("drain", "m1");
  site.stage.hosts.get("l1")?.losePower(offMs);
  await site.stage.pass(50_000);
  expect(await site.order("return", "m1")).toContain(
    "leaves-first: m1 would start before these leaves are seen recovered: l1",
  );
  expect(site.listRunning()).toEqual(["c1", "l2"]);
});

test("the UPS reports at once that it cannot start a cluster whose master is drained", async () => {
  const site = await openSite();
  await site.order("drain", "m1");
  await site.setPower("OB LB");
  await site.setPower("OL");
  expect(site.listRunning()).toEqual([]);
  expect(site.describeUps()?.alarms.map(({ reason }) => reason)).toContain("ups-not-started");
  expect(JSON.stringify(site.describeUps())).toContain("wh cannot start without m1");
});

test.each([
  ["c1", []],
  ["l1", []],
  ["m1", ["c1", "l1", "l2"]],
])("while the host of %s is off, the UPS's stop leaves %j running", async (node, running) => {
  const site = await openSite();
  site.stage.hosts.get(node)?.losePower(3_600_000);
  await site.stage.pass(100_000);
  await site.setPower("OB LB");
  expect(site.listRunning()).toEqual(running);
});

test("autostart keeps the master down until a leaf that crashed after it is back", async () => {
  const { stage, listRunning } = await openSite("autostart: true\n");
  stage.hosts.get("m1")?.losePower(20_000);
  await stage.pass(3_000);
  stage.hosts.get("l1")?.losePower(200_000);
  await stage.pass(190_000);
  expect(listRunning()).toEqual(["c1", "l2"]);
  expect(stage.leader?.office?.autostart.describe("wh")).toMatchObject({
    state: "blocked",
    sentence: expect.stringContaining("failover: in a start without l1,"),
  });
  await stage.pass(120_000);
  expect(listRunning()).toEqual(NODES);
  expect(stage.world.harms).toEqual([]);
});

test.each([
  ["m1", "c1"],
  ["c1", "l1"],
])("autostart starts %s while the host of %s stays off", async (rebooted, off) => {
  const { stage, listRunning } = await openSite("autostart: true\n");
  stage.hosts.get(off)?.losePower(3_600_000);
  stage.hosts.get(rebooted)?.losePower(20_000);
  await stage.pass(190_000);
  expect(listRunning()).toEqual(NODES.filter((node) => node !== off));
});

test.each([
  [["m1"], 2],
  [["l1"], 1],
  [["l1", "l2"], 2],
  [["m1", "c1", "l1"], 1],
])("the UPS stops the rest if power devices say that %j are off, with redundancy %i", async (off, redundancy) => {
  const site = await openSite("", redundancy);
  site.devices.missing.clear();
  for (const host of off) site.stage.hosts.get(host)?.switchOff();
  await site.stage.pass(120_000);
  await site.setPower("OB LB");
  expect([site.listRunning(), site.stage.witness.faults]).toEqual([[], []]);
});

test.each(["says on", "fails"])("the UPS stops no leaf under a silent master whose device %s", async (device) => {
  const site = await openSite();
  site.devices.missing.clear();
  if (device === "fails") site.devices.failing.add("m1");
  site.stage.hosts.get("m1")?.process.kill();
  await site.stage.pass(120_000);
  await site.setPower("OB LB");
  expect(site.listRunning()).toEqual(NODES);
});

test.each([
  [2_000, ["wh"], "Started: wh"],
  [900_000, [], "started, but no longer seen on every node: wh"],
])(
  "if a host's heartbeats return %i ms after the start, the UPS reports %j as started",
  async (lateMs, started, text) => {
    const site = await openSite();
    const { stage } = site;
    const reports: unknown[] = [];
    stage.witness.onUpsEvent.add((event) => event.type === "ups-outage-ended" && reports.push(event));
    await site.setPower("OB LB");
    let heardFromMs = Number.POSITIVE_INFINITY;
    for (const hearer of stage.nats.hearers) {
      const { beat } = hearer;
      const dropBeats: typeof beat = (one) => {
        if (one.host !== "c1" || stage.clock.nowMs >= heardFromMs) beat(one);
      };
      Object.assign(hearer, { beat: dropBeats });
    }
    stage.witness.onEvent.add((_log, _n, { type }) => {
      if (type === "run-ended") heardFromMs = stage.clock.nowMs + lateMs;
    });
    await stage.pass(120_000);
    await site.setPower("OL");
    await stage.pass(150_000);
    expect(site.listRunning()).toEqual(NODES);
    expect(reports).toMatchObject([{ started, verdict: expect.stringContaining(text) }]);
    const alarms = site.describeUps()?.alarms.filter(({ reason }) => reason === "ups-not-started");
    const expected = started.length > 0 ? [] : ["not seen up on every node after the power cut: wh"];
    expect(alarms?.map(({ message }) => message)).toEqual(expected);
  },
);
