/** `stop --power-off --hold-autostart` on Ocient's simulator, whose units are enabled. */
import { expect, onTestFinished, test } from "vitest";
import { openHistorySite } from "../../../simulation/histories/history-site.ts";
import { SimPowerDevices } from "../../../simulation/hosts/power-devices.ts";
import type { Stage } from "../../../simulation/stage.ts";

const STOP = "stop db --power-off --hold-autostart";
const prepare = (stage: Stage): void => void new SimPowerDevices(stage);
const countHolds = ({ hosts }: Stage): number =>
  [...hosts.values()].flatMap(({ units: batches }) => batches.holds.list()).length;
const countOff = ({ hosts }: Stage): number => [...hosts.values()].filter(({ isOff }) => isOff).length;

async function openOcient() {
  const site = await openHistorySite({ product: "ocient", startsAtBoot: true, prepare });
  Object.assign(site.stage.world, {
    inStorm: false,
    runOnHost: async (host: string) => {
      site.stage.clock.after(500, () => site.stage.hosts.get(host)?.switchOff());
      return 0;
    },
  });
  onTestFinished(() => expect([...site.stage.world.harms, ...site.stage.witness.faults]).toEqual([]));
  return site;
}

test.for(["", " --within 30m"])("hosts that come on by themselves start no node until Muster does:%s", async (flag) => {
  const site = await openOcient();
  await site.carryOut(`${STOP}${flag}`);
  expect(countOff(site.stage)).toBe(8);
  for (const host of site.stage.hosts.values()) host.switchOn(5_000);
  await site.pass(180_000);
  expect([site.listRunning(), countHolds(site.stage)]).toEqual([[], 8]);
  expect(await site.exits(0, "status db")).toContain("units held until Muster's start: a1, ");
  await site.carryOut("start db");
  await site.pass(30_000);
  expect(await site.exits(0, "status db")).not.toContain("units held");
  expect([site.listRunning(), countHolds(site.stage)]).toEqual([site.nodes, 0]);
});

test("a power-on keeps its stagger, and its start lifts the holds", async () => {
  const site = await openOcient();
  await site.carryOut(STOP);
  await site.carryOut("start db --power-on");
  const bootsMs = [...site.stage.hosts.values()].flatMap(({ bootTimesMs }) => bootTimesMs).sort((a, b) => a - b);
  expect(Math.min(...bootsMs.slice(1).map((ms, i) => ms - (bootsMs[i] ?? 0)))).toBeGreaterThan(1_500);
  expect([site.listRunning(), countHolds(site.stage)]).toEqual([site.nodes, 0]);
});
