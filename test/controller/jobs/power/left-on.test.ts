/** What keeps a host from being switched, judged by what the simulated hosts and their devices did. */
import { expect, test } from "vitest";
import { DB, stagePower } from "./stage-power.ts";

const listSwitched = (ran: readonly string[]): string[] => ran.filter((line) => !line.includes("db-"));

test("a host that carries a node that is left out of the stop stays on", async () => {
  const { ran, stop } = await stagePower([{ ...DB, hosts: ["h1", "h2", "h3"] }]);
  expect(await stop({ without: ["db-h3"] })).toContain("Hosts off: h1 and h2; on: h3");
  expect(listSwitched(ran).toSorted()).toEqual(["power-off h1", "power-off h2"]);
});

test.each([
  [{}, "power-off h2 failed: its agent is silent, so its nodes cannot be checked"],
  [{ withinMs: 1_800_000 }, "Hosts off: h1; on: h2 and h3"],
])("a host that falls silent after the stop stays on, and so does Muster's own: %o", async (options, result) => {
  const { ran, stage, stop, listOff } = await stagePower([{ ...DB, hosts: ["h1", "h2", "h3"] }], ["h3"]);
  stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type === "run-ended") stage.network.cut("h2", stage.controllers[0]?.name ?? "");
  });
  expect(await stop(options)).toContain(result);
  await stage.pass(20_000);
  expect(listOff()).toEqual(["h1"]);
  expect(listSwitched(ran)).toEqual(["power-off h1"]);
});

test("a cut that the device does not confirm is not reported as off", async () => {
  const { world, desk, devices, stop } = await stagePower();
  world.hangsAtShutdown.add("h2");
  await stop();
  devices.unanswered.add("h2");
  await desk.ask("hard-off", "h2");
  expect(await desk.settle()).toContain("not done: power-off h2. Hosts off: h1; unconfirmed: h2");
  expect(desk.view?.steps?.at(-1)?.sentence).toContain("its device timed out");
});

test("a host whose device acts but loses its answer is switched on once", async () => {
  const { ran, devices, stop, start } = await stagePower();
  await stop();
  devices.unanswered.add("h1");
  expect(await start()).toBe("Done in order: start db. Hosts on: h1 and h2");
  expect(ran.filter((line) => line.startsWith("switch"))).toEqual(["switch on h1", "switch on h2"]);
});

test("a host that has lost its power after the stop counts as off only by its device's word", async () => {
  const { desk, ran, stage, stop } = await stagePower([DB], ["h2"]);
  stage.witness.onJobEvent.add((event) => {
    if (event.type === "host-command-issued") stage.hosts.get("h2")?.switchOff();
  });
  expect(await stop()).toBe("Done in order: stop db. Hosts off: h1 and h2");
  expect(desk.view?.steps?.at(-1)?.sentence).toContain("already off, confirmed by its power device");
  expect(listSwitched(ran)).toEqual(["power-off h1"]);
});

test("a host that is to stay on, and falls silent, fails no stop", async () => {
  const { ran, stage, stop, at, listOff } = await stagePower([{ ...DB, hosts: ["h1", "h2", "h3"] }]);
  at("host-command-issued", () => stage.network.cut("h3", stage.controllers[0]?.name ?? ""));
  expect(await stop({ keepOn: ["h3"] })).toMatch(/^Done in order: stop db.*Hosts off: h1 and h2; on: h3/);
  expect(listOff()).toEqual(["h1", "h2"]);
  expect(listSwitched(ran)).toEqual(["power-off h1", "power-off h2"]);
});

test("a stop with a deadline leaves a shared host on, where one without is refused", async () => {
  const { stop, listOff } = await stagePower([DB, { ...DB, name: "other", hosts: ["h2"] }]);
  expect(await stop({ withinMs: 1_800_000 }, ["db"])).toContain("Hosts off: h1; on: h2");
  expect(listOff()).toEqual(["h1"]);
});
