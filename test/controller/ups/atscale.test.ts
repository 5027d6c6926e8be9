/** A power cut in which the UPS cannot reach AtScale's leader, in virtual time. */
import { expect, test } from "vitest";
import { SimUpsd } from "../../simulation/controllers/upsd.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";

async function stopAroundLeader() {
  let upsd!: SimUpsd;
  const site = await openHistorySite({
    product: "atscale",
    prepare(stage) {
      upsd = new SimUpsd(stage.controllers, { onlineFor: "5s" });
    },
  });
  await site.exits(0, "ups arm --reason test");
  await site.pass(40_000);
  site.stage.network.cut("e1", "nats");
  site.stage.network.cut("m1", "e1");
  await site.pass(120_000);
  upsd.status = "OB LB";
  await site.until(() => site.listRunning().length === 1);
  await site.settle();
  expect(site.listRunning()).toEqual(["e1"]);
  upsd.status = "OL";
  return site;
}

test("a node that the stop could not reach is stopped once power is back, and the cluster starts in order", async () => {
  const site = await stopAroundLeader();
  const [commands, harms] = [site.commands().length, site.stage.world.harms.length];
  site.stage.network.heal();
  await site.pass(400_000);
  expect(site.commands().slice(commands)).toEqual(["e1 stop", "c1 start", "e1 start", "e2 start", "q1 start"]);
  expect(site.stage.world.harms.slice(harms)).toEqual([]);
  await site.exits(0, "status --check");
});

test("while that node stays silent, nothing is stopped or started, and the outage ends with an alarm", async () => {
  const site = await stopAroundLeader();
  const before = site.commands();
  await site.pass(60_000);
  site.fleet.controller.wallOffsetMs += 3_600_000;
  await site.pass(60_000);
  expect(site.commands()).toEqual(before);
  expect(await site.exits(1, "status --check")).toContain("not started after the power cut");
});
