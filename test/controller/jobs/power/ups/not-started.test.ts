import { expect, test } from "vitest";
import { openSite } from "./site.ts";

test("the alarm about a cluster that was not started ends once all but its drained nodes are up", async () => {
  const site = await openSite();
  await site.order([], { hosts: ["c"] }, "drain");
  await site.reach("OB LB", "stopped");
  await site.desk.call(({ ups }) => ups.disarm("ann", "by hand"));
  await site.reach("OL", "idle");
  expect(site.alarms()).toContain("ups-not-started");
  for (const node of ["db-a", "db-b", "app-d"]) site.world.startByHand(node);
  await site.stage.pass(60_000);
  expect(site.alarms()).toEqual([]);
});

test("nodes that started at boot while the mains flickered are stopped again", async () => {
  const site = await openSite({ settings: { onlineFor: "10m" } });
  await site.reach("OB LB", "stopped");
  await site.hold("OL", 10);
  site.world.startByHand("app-d");
  await site.hold("OB LB", 120);
  expect(site.running()).toEqual([]);
});
