/** In which order the hosts of AtScale are switched on. Its services may start at boot, and the first copy that starts takes the lead. */
import { expect, test } from "vitest";
import { PatchDesk } from "../../../simulation/cases/patch-desk.ts";
import { atscaleScene, type Scene } from "../../../simulation/cases/scenes.ts";
import { SimPowerDevices } from "../../../simulation/hosts/power-devices.ts";
import { THREE } from "../../../simulation/products/atscale.ts";

interface DarkSite extends Scene {
  readonly desk: PatchDesk;
  readonly devices: SimPowerDevices;
  readonly switched: readonly string[];
}

/** e2 has led last. */
async function stopAndSwitchOff(): Promise<DarkSite> {
  const scene = atscaleScene({ nodes: THREE, leader: "e2" });
  const { fleet } = scene;
  const devices = new SimPowerDevices(fleet.stage);
  const switched: string[] = [];
  devices.onSwitch = (host) => switched.push(host);
  await fleet.start("stop");
  await fleet.settled();
  for (const host of fleet.stage.hosts.values()) host.switchOff();
  return { ...scene, desk: new PatchDesk(fleet.stage), devices, switched };
}

test("an unattended start leaves a replica's host off while the leader's does not boot", async () => {
  const { fleet, desk, devices, switched } = await stopAndSwitchOff();
  devices.failing.add("e2");
  expect(
    await desk.start(["bi"], { powerOn: true, origin: { is: "unattended" }, withinMs: 1_800_000 }, "start"),
  ).toEqual([]);
  // The wait for a boot ends after two minutes.
  await fleet.pass(180_000);
  expect(switched).toEqual(["c1"]);
  expect(JSON.stringify(desk.view?.steps)).toContain("without e2, an older copy could take the lead at boot");
});

test("the next host stays off until a node that has started at boot is up", async () => {
  const { fleet, hosts, desk, switched, harms } = await stopAndSwitchOff();
  await desk.start(["bi"], { powerOn: true }, "start");
  await desk.until(() => fleet.host("c1").powered);
  void hosts.run("c1", "start");
  await fleet.pass(50_000);
  expect(switched).toEqual(["c1"]);
  expect(JSON.stringify(desk.view?.steps)).toContain("c1 started at boot, and is not up yet");
  expect(await desk.settle()).toBe("Done in order: start bi. Hosts on: c1, e2 and e1");
  expect(switched).toEqual(["c1", "e2", "e1"]);
  expect(harms()).toEqual([]);
});

test("the plan warns of a host that is on, whose node cannot start at boot before the others", async () => {
  const { fleet, desk } = await stopAndSwitchOff();
  fleet.host("c1").switchOn(1_000);
  await fleet.pass(60_000);
  const options = { overrides: [], without: [], leader: null, powerOn: true };
  const planned = await desk.call((office) => office.jobs.plan(["bi"], "start", options));
  expect(JSON.stringify(planned)).toContain("c1: on already, with a stopped node. An enabled unit");
});

test("hosts that go off again while a later one waits for them are powered on again, and it follows", async () => {
  const { fleet, hosts, desk, switched, harms } = await stopAndSwitchOff();
  await desk.start(["bi"], { powerOn: true, origin: { is: "unattended" }, withinMs: 3_600_000 }, "start");
  await desk.until(() => fleet.host("c1").powered);
  void hosts.run("c1", "start");
  await desk.until(() => fleet.host("e2").powered);
  void hosts.run("e2", "start");
  await fleet.pass(15_000);
  fleet.host("e2").switchOff();
  await fleet.pass(240_000);
  expect(switched).toEqual(["c1", "e2", "e2", "e1"]);
  expect(await desk.settle()).toMatch(/^Up: bi/);
  expect(harms()).toEqual([]);
});
