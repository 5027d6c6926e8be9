/** Hosts go off and on in virtual time, judged by what the simulated hosts and their devices did. */
import { expect, test } from "vitest";
import { DB, stagePower } from "./stage-power.ts";

test("two clusters go off and come back by their needs, staggered, and a repeated request switches nothing", async () => {
  const { world, desk, ran, devices, stage, stop, start, listOff } = await stagePower([
    DB,
    { ...DB, name: "app", hosts: ["h3"], needs: ["db"] },
  ]);
  expect(await stop()).toBe("Done in order: stop app, stop db. Hosts off: h3, h1 and h2");
  expect(desk.view?.hosts?.[0]).toMatchObject({ host: "h3", power: "off", stopped: true });
  expect(listOff()).toEqual(["h1", "h2", "h3"]);
  ran.length = 0;
  expect(await stop()).toBe("Nothing was left to stop. Hosts off: h3, h1 and h2");
  expect(ran).toEqual([]);
  const switched: [string, boolean, number][] = [];
  devices.onSwitch = (host) => switched.push([host, world.isUp("db-h1"), stage.clock.nowMs]);
  expect(await start()).toBe("Done in order: start db, start app. Hosts on: h1, h2 and h3");
  expect(await start()).toContain("Hosts on: h1, h2 and h3");
  expect(switched.map(([host, isUp]) => `${host} ${isUp}`)).toEqual(["h1 false", "h2 false", "h3 true"]);
  expect((switched[1]?.[2] ?? 0) - (switched[0]?.[2] ?? 0)).toBeGreaterThan(1_500);
  expect(world.isUp("app-h3")).toBe(true);
});

test("a host on which another cluster runs is refused, or kept on", async () => {
  const { stop, listOff } = await stagePower([DB, { ...DB, name: "other", hosts: ["h2"] }]);
  expect(await stop({}, ["db"])).toBe("host-shared: h2: other runs there");
  await expect(stop({ keepOn: ["h9"] }, ["db"])).rejects.toThrow("--keep-on h9");
  expect(await stop({ keepOn: ["h2"] }, ["db"])).toContain("Hosts off: h1; on: h2");
  expect(listOff()).toEqual(["h1"]);
});

test("a node that is started by hand after the stop keeps its host on, and its power cannot be cut", async () => {
  const { world, desk, stop, at, listOff } = await stagePower([DB], ["h2"]);
  at("host-command-issued", () => world.startByHand("db-h2"));
  expect(await stop()).toContain("power-off h2: not-stopped: db runs there");
  await expect(desk.ask("hard-off", "h2")).rejects.toThrow("its nodes were seen stopped");
  await desk.ask("abort");
  expect(await desk.settle()).toContain("Hosts off: h1; untouched: h2");
  expect(listOff()).toEqual(["h1"]);
});

test("without a working device a silent host is unconfirmed, and a start waits for it only if told to", async () => {
  const { desk, devices, stage, stop, start } = await stagePower();
  devices.missing.add("h1");
  devices.failing.add("h2");
  expect(await stop()).toBe("Done in order: stop db. Hosts unconfirmed: h1 and h2");
  expect(await start()).toContain("cannot-power-on: h2 is silent, and its device refuses the login");
  expect(await start({ overrides: ["cannot-power-on"] })).toContain("its agent has not answered within");
  stage.hosts.get("h1")?.switchOn(1_000);
  devices.failing.clear();
  await desk.ask("resume");
  expect(await desk.settle()).toBe("Done in order: start db. Hosts on: h1 and h2");
});

test("a shutdown that hangs pauses, and only a person's decision cuts the power", async () => {
  const { world, desk, ran, stop, listOff } = await stagePower();
  world.hangsAtShutdown.add("h2");
  expect(await stop()).toContain("power-off h2: it has not powered off within");
  expect(desk.view?.pause?.choices?.at(-1)).toMatchObject({ asks: "hard-off", node: "h2" });
  expect(listOff()).toEqual(["h1"]);
  await desk.ask("hard-off", "h2");
  expect(await desk.settle()).toBe("Done in order: stop db. Hosts off: h1 and h2");
  expect(ran.filter((line) => line.endsWith(" h2"))).toEqual(["power-off h2", "switch off h2"]);
});

test("a controller that dies between intent and call switches each host once, and its own host last", async () => {
  const { ran, stage, stop, start, at, listOff } = await stagePower([DB], ["h1"]);
  for (const id of ["2/host/power-off/1", "3/host/power-off/1", "host/power-on/1"])
    at(id, () => stage.controllers[0]?.kill());
  at("order-ended", () => ran.push("ended"));
  expect(await stop()).toBe("Done in order: stop db. Hosts off: h2; unconfirmed: h1");
  await stage.pass(20_000);
  expect(listOff()).toEqual(["h1", "h2"]);
  expect(ran.filter((line) => !line.includes("db-"))).toEqual(["power-off h2", "ended", "power-off h1"]);
  expect(await start()).toContain("Hosts on: h1 and h2");
  expect(ran.filter((line) => line.startsWith("switch")).sort()).toEqual(["switch on h1", "switch on h2"]);
});

test("a power-off that is pending when the power fails does not fire after it is back", async () => {
  const { ran, stage, stop, at } = await stagePower();
  at("host-command-issued", () => {
    stage.controllers[0]?.stop();
    for (const host of stage.hosts.values()) host.losePower(5_000);
    stage.clock.after(10_000, () => stage.controllers[0]?.start());
  });
  expect(await stop()).toMatch(/it has booted since the plan|Hosts on: h1 and h2/);
  expect(ran.filter((line) => !line.includes("db-"))).toEqual([]);
});

test("hosts that lose their power before their step are not reported as on", async () => {
  const { desk, stage } = await stagePower();
  await desk.start(["db"], { powerOff: true }, "stop");
  for (const host of stage.hosts.values()) host.switchOff();
  await desk.ask("abort");
  expect(desk.view?.verdict).toContain("Hosts untouched: h1 and h2");
  expect(desk.view?.hosts).toMatchObject([{ power: "unconfirmed" }, { power: "unconfirmed" }]);
});

test("a start waits for a host that is still shutting down, and accepts services that start at boot", async () => {
  const { world, desk, ran, stage, start } = await stagePower();
  world.hangsAtShutdown.add("h1");
  world.startsAtBoot.add("h1");
  await desk.start(["db"], { powerOff: true }, "stop");
  await desk.until(() => ran.includes("power-off h1"));
  await desk.ask("abort");
  stage.clock.after(60_000, () => stage.hosts.get("h1")?.switchOff());
  expect(await start()).toBe("Done in order: start db. Hosts on: h1 and h2");
  expect(ran).toContain("switch on h1");
  expect(world.isUp("db-h1")).toBe(true);
});
