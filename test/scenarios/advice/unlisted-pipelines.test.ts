/** Ocient's pipelines are stopped first. A list of them that has not arrived is not an empty one. */

import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import type { OcientHosts } from "../../simulation/products/ocient.ts";

async function openSiteWithoutAnswer() {
  const site = await openHistorySite({ product: "ocient" });
  const hosts = site.simulation.hosts as OcientHosts;
  hosts.world.pipelines.push({ database: "shop", name: "orders", state: "RUNNING", node: "l1" });
  const probe = hosts.probe.bind(hosts);
  hosts.probe = async (node, name) => {
    if (name === "pipelines") await site.stage.clock.sleep(200_000);
    return await probe(node, name);
  };
  return { ...site, letAnswer: () => Object.assign(hosts, { probe }) };
}

test("a stop is refused until the list has arrived, and then stops them", async () => {
  const site = await openSiteWithoutAnswer();
  expect(await site.exits(3, "stop db --yes -o wide")).toMatch(/unseen +unknown whether a data pipeline runs/);
  expect(site.commands()).toEqual([]);
  site.letAnswer();
  await site.pass(200_000);
  await site.carryOut("stop db");
  expect(site.commands()[0]).toBe("s1 stop-pipeline");
  expect(site.stage.world.harms).toEqual([]);
});

test.each(["--override unseen:s1", "--within 10m"])("a stop with %s goes on without it", async (flags) => {
  const site = await openSiteWithoutAnswer();
  await site.carryOut(`stop db ${flags}`);
  expect(site.listRunning()).toEqual([]);
});
