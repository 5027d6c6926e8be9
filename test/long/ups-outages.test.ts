/** Power cuts in which something else happens too, in virtual time. */
import { expect, test } from "vitest";
import { finishRestore } from "../../controller/server/orchestrator.ts";
import { decodeState, type EventStore, encodeState } from "../../controller/store/event-store.ts";
import { applyEvent, emptyState } from "../../controller/store/projection.ts";
import { isArmed, UPS_LOG } from "../../controller/store/ups-state.ts";
import { silentLogger } from "../../shared/log.ts";
import { NODES, openSite } from "../controller/jobs/power/ups/site.ts";

test("without a runtime, flapping adds up to onBatteryFor and causes one stop and one start", async () => {
  const { upsd, hold, ran, running, reach } = await openSite({ settings: { onlineFor: "20s" } });
  upsd.runtimeSeconds = null;
  await hold("OB", 50);
  await hold("OL", 25);
  for (let flap = 0; flap < 14; flap += 1) {
    if (flap === 5) expect(ran).toEqual([]);
    await hold("OB", 10);
    await hold("OL", 10);
  }
  expect(running()).toEqual([]);
  await reach("OL", "idle");
  expect([ran.length, running()]).toEqual([8, NODES]);
});

test.each([false, true])("power that returns half-way spares the rest (controller restarted: %s)", async (restarts) => {
  const { upsd, desk, ran, reach, stage, world } = await openSite({ settings: { onlineFor: restarts ? "1m" : "0s" } });
  world.setFault("app-d", "commands-return-late", true);
  upsd.status = "OB LB";
  await desk.until(() => ran.length > 0);
  if (restarts) stage.leader?.kill();
  await reach("OL", "idle");
  expect(ran).toEqual(["stop app-d", "start app-d"]);
});

test("a second cut during the start stops again, and forgets no cluster", async () => {
  const { upsd, desk, ran, reach, running } = await openSite();
  await reach("FSD OB", "stopped");
  upsd.status = "OL";
  await desk.until(() => ran.length > 4);
  upsd.status = "FSD OB";
  await desk.until(() => upsd.logins === 0);
  expect(running()).toEqual([]);
  await reach("OL", "idle");
  expect(running()).toEqual(NODES);
});

test("a node that starts on battery is stopped again, and a cluster that a person stops meanwhile stays down", async () => {
  const { world, ran, reach, running, until, order, ups } = await openSite();
  await reach("OB LB", "stopped");
  world.startByHand("db-a");
  await until(() => ran.length > 4 && ups().phase === "stopped");
  expect(running()).toEqual([]);
  await order(["app"], {}, "stop");
  await reach("OL", "idle");
  expect(running()).toEqual(["db-a", "db-b", "db-c"]);
});

test.each([
  ["restart", NODES],
  ["stop", []],
])("a person's open %s decides what runs afterwards", async (verb, after) => {
  const { desk, ran, reach, running } = await openSite();
  await desk.start(["app", "db"], {}, verb);
  await desk.until(() => ran.length > 1);
  await reach("FSD OB", "stopped");
  expect(running()).toEqual([]);
  await reach("OL", "idle");
  expect(running()).toEqual(after);
});

test("a node that still runs in an unfinished drain is started again", async () => {
  const { world, desk, reach, running, until, office } = await openSite();
  world.setFault("db-c", "commands-fail", true);
  await desk.start([], { hosts: ["c"] }, "drain");
  await until(() => office().openRuns("db")[0]?.run.status.is === "paused");
  world.clearFaults();
  await reach("FSD OB", "stopped");
  expect(running()).toEqual([]);
  await reach("OL", "idle");
  expect(running()).toEqual(NODES);
});

test("with powerOff, upsd's host and a host without a device stay on", async () => {
  const settings = { powerOff: true, server: "a.example", tls: false };
  const { stage, devices, reach, running, ups } = await openSite({ settings });
  devices.missing.add("b");
  await reach("OB LB", "stopped");
  expect([...stage.hosts].flatMap(([name, { isOff }]) => (isOff ? name : []))).toEqual(["c", "d"]);
  expect(ups().sentence).toContain("Stopped: db, app.");
  await reach("OL", "idle");
  expect(running()).toEqual(NODES);
});

test("a host that is booting when power fails again does not count as stopped", async () => {
  const { world, upsd, devices, reach, until, ran, running, ups } = await openSite({ settings: { powerOff: true } });
  for (const host of ["a", "b", "c"]) world.startsAtBoot.add(host);
  await reach("OB LB", "stopped");
  devices.onSwitch = () => Object.assign(upsd, { status: "OB LB" });
  upsd.status = "OL";
  await until(() => upsd.status !== "OL" && ups().phase === "stopped");
  // Any host may have booted while mains power was back, so the earlier stop proves nothing of app either.
  expect(ups().sentence).toContain("Stopped: nothing; not seen stopped on every node: db, app");
  await until(() => ran.length > NODES.length && running().length === 0);
});

test("if the battery dies during the stop, the report says so and everything is started again", async () => {
  const { stage, upsd, desk, ran, reach, running, ups } = await openSite({ settings: { powerOff: true } });
  upsd.status = "FSD OB LB";
  await desk.until(() => ran.length > 1);
  for (const host of stage.hosts.values()) host.switchOff();
  stage.leader?.kill();
  await reach("OL", "idle");
  expect(running()).toEqual(NODES);
  expect(ups().lastVerdict).toContain("not seen stopped on every node: db");
});

test("a cluster that lost its power and has booted again is not reported as stopped", async () => {
  const { stage, upsd, desk, ran, reach, ups, hold } = await openSite();
  upsd.status = "FSD OB LB";
  await desk.until(() => ran.length > 0);
  for (const host of stage.hosts.values()) host.losePower(5_000);
  stage.leader?.stop();
  await hold("OL", 30);
  stage.controllers[0]?.start();
  await reach("OL", "idle");
  expect(ups().lastVerdict).toMatch(/down without a finished stop: db.*Started: db, app/);
});

test("takeovers with clocks that are behind do not end the stop", async () => {
  const { stage, upsd, desk, reach, running, office } = await openSite();
  upsd.status = "FSD OB";
  for (const orders of [1, 2]) {
    await desk.until(() => stage.leader !== null && office().jobs.all().length === orders);
    for (const controller of stage.controllers) controller.wallOffsetMs -= 60_000;
    stage.leader?.kill();
  }
  await reach("FSD OB", "stopped");
  expect(running()).toEqual([]);
});

test("a silent host is reported, and the start waits for it", async () => {
  const { stage, reach, running, ups, alarms, hold } = await openSite();
  for (const other of ["nats", "m1"]) stage.network.cut("c", other);
  await reach("FSD OB", "stopped");
  expect([running(), alarms()]).toEqual([["db-c"], ["ups-on-battery", "ups-not-stopped"]]);
  expect(ups().sentence).toContain("Stopped: app; not seen stopped on every node: db");
  await hold("OL", 60);
  expect(running()).toEqual(["db-c"]);
  for (const other of ["nats", "m1"]) stage.network.join("c", other);
  await reach("OL", "idle");
  expect(running()).toEqual(NODES);
});

test("a stop command that fails is reported, and tried again only at the forced shutdown", async () => {
  const { world, upsd, reach, ran, ups, until, hold } = await openSite();
  world.setFault("app-d", "commands-fail", true);
  upsd.runtimeSeconds = 100;
  await reach("OB", "stopped");
  await hold("OL", 2);
  await hold("OB", 30);
  expect(ran.filter((one) => one === "stop app-d")).toHaveLength(1);
  upsd.status = "FSD OB";
  await until(() => upsd.logins === 0);
  expect(ups().sentence).toContain("Stopped: db; not stopped: app");
  expect(ran.filter((one) => one === "stop app-d")).toHaveLength(2);
});

test("without NATS it keeps the login, and stops when NATS is back", async () => {
  const { stage, upsd, hold, ran, until, running } = await openSite();
  stage.network.cut("m1", "nats");
  await hold("FSD OB", 60);
  expect([ran, upsd.logins]).toEqual([[], 1]);
  stage.network.join("m1", "nats");
  await until(() => upsd.logins === 0);
  expect(running()).toEqual([]);
});

test("a person's abort holds until the shutdown is forced", async () => {
  const { upsd, desk, ran, hold, running, until } = await openSite();
  upsd.status = "OB LB";
  await desk.until(() => ran.length > 0);
  await desk.ask("abort");
  await hold("OB LB", 60);
  expect(ran).toEqual(["stop app-d"]);
  upsd.status = "FSD OB LB";
  await until(() => upsd.logins === 0);
  expect(running()).toEqual([]);
});

test("disarming ends an outage, and so does a restore; only the configured clusters take part", async () => {
  const { desk, reach, hold, running, alarms } = await openSite({ settings: { clusters: ["db"] } });
  await reach("OB LB", "stopped");
  const state = emptyState();
  const write = async (log: string, event: unknown) => applyEvent(state, log, 1, event, silentLogger());
  for (const event of await desk.call((office) => office.events(UPS_LOG))) await write(UPS_LOG, event);
  expect(decodeState(JSON.parse(JSON.stringify(encodeState(state))), []).ups).toEqual(state.ups);
  expect(isArmed(state.ups)).toBe(true);
  await finishRestore({ state, write } as unknown as EventStore, { id: "a", who: "root", takenMs: 0, epoch: 1 }, 2, 0);
  expect(isArmed(state.ups)).toBe(false);

  await desk.call(({ ups }) => ups.disarm("ann", ""));
  await hold("OL", 30);
  expect([running(), alarms()]).toEqual([["app-d"], ["ups-not-started"]]);
});
