/** A power-off after which the units would start a cluster at boot, in no order. */
import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { SimPowerDevices } from "../../simulation/hosts/power-devices.ts";
import type { Stage } from "../../simulation/stage.ts";

const PLAN = "plan stop db --power-off";
const prepare = (stage: Stage): void => void new SimPowerDevices(stage);

async function openSite(product: "singlestore" | "ocient", state: string) {
  const site = await openHistorySite({ product, startsAtBoot: state === "enabled", prepare });
  for (const [node, host] of site.stage.hosts) host.bootUnits = [{ cluster: "db", node, unit: product, state }];
  return site;
}

test("it is refused if that can cost data, unless the units are held, a person overrides, or it has a deadline", async () => {
  const site = await openSite("singlestore", "enabled");
  expect((await site.exits(3, PLAN)).replaceAll(/\s+/g, " ")).toMatch(/fails their partitions over.*--hold-autostart/);
  for (const flags of ["--hold-autostart", "--override boot-unsafe", "--within 30m"])
    await site.exits(0, `${PLAN} ${flags}`);
  await site.exits(0, "plan stop db");
});

test.for([
  ["singlestore", "disabled"],
  ["ocient", "enabled"],
] as const)("it passes for %s with units that are %s", async ([product, state]) => {
  expect(await (await openSite(product, state)).exits(0, PLAN)).not.toContain("boot-unsafe");
});
