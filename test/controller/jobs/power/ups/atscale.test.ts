/** A power cut in which the UPS cannot reach AtScale's leader, in virtual time. */
import { expect, test } from "vitest";
import { SimUpsd } from "../../../../simulation/controllers/upsd.ts";
import { openHistorySite } from "../../../../simulation/histories/history-site.ts";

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
  return { ...site, upsd };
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

async function beginStopOfSurvivor() {
  const site = await stopAroundLeader();
  const [commands, harms] = [site.commands().length, site.stage.world.harms.length];
  site.stage.network.heal();
  await site.until(() => site.commands().length > commands);
  return {
    ...site,
    order: site.office().jobs.all()[0]?.id ?? "",
    listNew: () => [...site.commands().slice(commands), ...site.stage.world.harms.slice(harms)],
  };
}

test("the stop before the start does not call the hosts safe to power off", async () => {
  const site = await beginStopOfSurvivor();
  await site.pass(400_000);
  expect(site.office().jobs.find(site.order)?.status).toMatchObject({
    how: "done",
    verdict: expect.stringContaining("Do not power off: db is about to be started"),
  });
});

test("if a person aborts that stop, no start follows", async () => {
  const site = await beginStopOfSurvivor();
  await site.exits(0, `abort ${site.order}`);
  await site.pass(400_000);
  expect(site.listNew()).toEqual(["e1 stop"]);
  expect(await site.exits(1, "status --check")).toContain("not started after the power cut");
});

test("if the power fails again during that stop, the start waits for mains", async () => {
  const site = await beginStopOfSurvivor();
  site.upsd.status = "OB LB";
  await site.pass(400_000);
  expect(site.listNew()).toEqual(["e1 stop"]);
  expect(await site.exits(1, "status --check")).not.toContain("about to be started");
  site.upsd.status = "OL";
  await site.pass(400_000);
  expect(site.listNew()).toEqual(["e1 stop", "c1 start", "e1 start", "e2 start", "q1 start"]);
  await site.exits(0, "status --check");
});

test("if a person aborts the start that waits for that node, nothing is stopped or started", async () => {
  const site = await stopAroundLeader();
  const before = site.commands();
  const findStart = () =>
    site
      .office()
      .jobs.all()
      .find(({ verb }) => verb === "start");
  site.stage.network.heal();
  await site.until(() => findStart() !== undefined);
  await site.pass(8_000);
  await site.exits(0, `abort ${findStart()?.id}`);
  await site.pass(400_000);
  expect(site.commands()).toEqual(before);
});

test("the UPS sends nothing to an outdated agent, and stops the other nodes", async () => {
  let upsd!: SimUpsd;
  const site = await openHistorySite({
    product: "atscale",
    prepare(stage) {
      upsd = new SimUpsd(stage.controllers, { onlineFor: "5s" });
    },
  });
  await site.exits(0, "ups arm --reason test");
  const host = site.stage.hosts.get("q1");
  if (host) host.agentVersion = "0.5.0";
  await site.pass(40_000);
  upsd.status = "OB LB";
  await site.pass(600_000);
  expect(site.listRunning()).toEqual(["q1"]);
});
