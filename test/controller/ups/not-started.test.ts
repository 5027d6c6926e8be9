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
