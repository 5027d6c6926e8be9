/** A drain of a cluster that has lost power detaches nothing, also if it follows unfinished work on the same host. */

import { expect, test } from "vitest";
import { type HistorySite, openHistorySite, PRODUCTS } from "../../simulation/histories/history-site.ts";

const UNFINISHED = {
  "a return that had attached it": async (site: HistorySite) => {
    await site.carryOut("host drain l1");
    await site.begin("host return l1");
    await site.until(() => site.commands().some((line) => line.includes("rebalance")));
  },
  "a drain that had not detached it": async (site: HistorySite) => {
    site.stage.world.setFault?.("m1", "commands-fail", true);
    await site.carryOut("host drain l1");
    site.stage.world.setFault?.("m1", "commands-fail", false);
  },
};

test.each(Object.entries(UNFINISHED))("autostart starts no master without a leaf after %s", async (_, interrupt) => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  await interrupt(site);
  await site.exits(0, "abort db").then(site.settle);
  for (const [name, host] of site.stage.hosts) host.losePower(name === "m1" ? 200_000 : 5_000);
  await site.pass(30_000);
  await site.carryOut("host drain l1");
  await site.pass(300_000);
  expect(site.listRunning()).not.toContain("m1");
  expect(await site.exits(1, "status --check")).toContain("in a start without l1");
});

test("a detached leaf that was started by hand on its drained host can be drained again", async () => {
  const id = "B".repeat(40);
  const nodes = { ...PRODUCTS.singlestore.nodes, l1: { roles: ["leaf"], id } };
  const site = await openHistorySite({ product: "singlestore", nodes });
  await site.carryOut("host drain l1");
  void site.stage.world.run("l1", "start-node", ["memsqlctl", "start-node", "--memsql-id", id, "--yes"]);
  await site.pass(40_000);
  expect(site.listRunning()).toContain("l1");
  await site.carryOut("host drain l1");
  expect([site.listRunning().includes("l1"), site.stage.world.harms]).toEqual([false, []]);
});
