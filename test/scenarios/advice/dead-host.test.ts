/** A job pauses for a host that stays dead. The advice names that host, and leads on without it. */

import { expect, test } from "vitest";
import { completeAdvice, readAdvice } from "../../simulation/advised-person.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { SimPowerDevices } from "../../simulation/hosts/power-devices.ts";
import { hang, openSite } from "../unfinished/site.ts";

type Site = Awaited<ReturnType<typeof openSite>>;

function breakHost({ stage }: Site, name: string): void {
  const host = stage.hosts.get(name);
  if (!host) throw new Error(`there is no host ${name}`);
  host.switchOff();
  host.isBroken = true;
}

async function repairHost({ stage, pass }: Site, name: string): Promise<void> {
  const host = stage.hosts.get(name);
  if (!host) throw new Error(`there is no host ${name}`);
  host.isBroken = false;
  host.switchOn(1_000);
  await pass(40_000);
}

async function readPause(site: Site, jobId: string): Promise<string> {
  await site.settle();
  await site.pass(100_000);
  return (await site.muster(`why ${jobId}`)).out;
}

async function expectRepairThenAbort(site: Site, jobId: string, host: string): Promise<void> {
  expect(await readPause(site, jobId)).toContain(`Choose\n  1 first bring back the silent agent on ${host} `);
  await site.exits(0, `resume ${jobId}`);
  expect(await readPause(site, jobId)).toContain(
    `Choose\n  1 end the job, because the agent on ${host} is still silent`,
  );
}

/** The host dies once the stop of the outage has ended. */
async function patchInOutage(hosts: string, dead: string): Promise<Site> {
  const site = await openSite({ product: "atscale" });
  await site.begin(`patch db --outage db --reboot always --hosts ${hosts}`);
  await site.until(() => site.office().runs("db")[0]?.status.is === "ended");
  breakHost(site, dead);
  return site;
}

test.each([
  ["the host to patch", "q2"],
  ["another host of the outage", "e2"],
])("if %s dies, the advice brings the cluster back without it", async (_, patched) => {
  const site = await patchInOutage(patched, "q2");
  await expectRepairThenAbort(site, "order.1", "q2");
  await site.exits(0, "abort order.1");
  await site.pass(130_000);
  const advice = readAdvice((await site.muster("why db")).out) ?? "";
  expect(advice).toContain("--without q2");
  await site.exits(130, completeAdvice(advice)).then(site.settle);
  expect(site.listRunning()).toEqual(expect.arrayContaining(["e1", "e2"]));
});

test("a host that does not come back from its reboot is named, and once it is back the job is resumed", async () => {
  const site = await openSite();
  await site.begin("patch db --reboot always --hosts b");
  await site.until(() => site.stage.hosts.get("b")?.isOff === true || site.commands().includes("host reboot"));
  breakHost(site, "b");
  await expectRepairThenAbort(site, "order.1", "b");
  await repairHost(site, "b");
  expect(readAdvice((await site.muster("why order.1")).out)).toBe("resume order.1");
});

test("a power-on that has failed is advised again only once its host answers", async () => {
  const site = await openSite({ prepare: (stage) => void new SimPowerDevices(stage, []) });
  await site.carryOut("stop db");
  breakHost(site, "a");
  await site.pass(100_000);
  await site.begin("start db --power-on");
  await expectRepairThenAbort(site, "order.1", "a");
  await site.exits(0, "abort order.1");
  expect(await readPause(site, "order.1")).toMatch(/^Next +muster hosts$/m);
  await site.exits(0, "resume db --dry-run");
  await repairHost(site, "a");
  expect(readAdvice((await site.muster("why order.1")).out)).toBe("resume db");
});

/** The job has seen every host on. Its run db.2 goes on. */
async function abortPowerOn(product: "atscale" | "singlestore"): Promise<Site> {
  const site = await openSite({ product, prepare: (stage) => void new SimPowerDevices(stage, []) });
  await site.carryOut("stop db");
  await site.begin("start db --power-on");
  await site.until(() => site.office().runs("db")[0]?.verb === "start");
  await site.exits(0, "abort order.1");
  return site;
}

test("a power-on is not advised for a host that was on and has died alone", async () => {
  const site = await abortPowerOn("singlestore");
  await site.exits(0, "abort db.2");
  await site.settle();
  breakHost(site, "c1");
  expect(readAdvice(await readPause(site, "order.1"))).toBe("start db --without c1");
  for (const host of site.stage.hosts.values()) host.switchOff();
  expect(readAdvice(await readPause(site, "order.1"))).toBe("resume db");
});

test("if no start without that host is left, the advice does not lead to the plan of the power-on", async () => {
  const site = await abortPowerOn("atscale");
  await site.settle();
  breakHost(site, "q2");
  const screen = await readPause(site, "order.1");
  expect(screen).toMatch(/^Next +muster hosts\n +The agent on q2 has fallen silent/m);
  expect(screen).not.toContain("Then see the plan");
});

test("a host that a power-off has only found off does not count as switched off", async () => {
  const site = await openSite({ prepare: (stage) => void new SimPowerDevices(stage, []) });
  breakHost(site, "c");
  await site.pass(120_000);
  await site.carryOut("stop db --within 3m --power-off --without c");
  const { exit, out } = await site.muster("status --check");
  expect(out).toContain("1 agent is silent: c");
  expect(exit).not.toBe(0);
});

test("an abort that waits for a dead host says so, although the cluster file has lost that host", async () => {
  const site = await openSite();
  site.tasks.perform = hang;
  await site.begin("roll db --nodes c --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  breakHost(site, "c");
  await site.exits(0, "abort db");
  await site.apply(site.stage.scene.text.replace(/^ {2}c: .*\n/m, ""));
  await site.pass(120_000);
  expect((await site.muster("status")).out).toContain("the abort of db.1 waits for a command on c");
  expect((await site.muster("plan start db")).out).toContain("The abort of db.1 waits for the silent agent on c");
  await site.exits(0, "host dead c --reason off").then(site.settle);
});

test("a dead coordinator is to come back before a person gives up the leader's unreadable copy", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.carryOut("stop db");
  await site.begin("start db");
  await site.exits(0, "abort db").then(site.settle);
  await site.cutPower(undefined, 20_000);
  site.setFault("e1:volume-empty");
  breakHost(site, "c1");
  await site.pass(180_000);
  // Only a plan reads the copy of a stopped node.
  await site.exits(3, "plan start db");
  const status = (await site.muster("status")).out.replaceAll(/\s+/g, " ");
  expect(status).toMatch(/First bring back the silent agent on c1\. .*e1 must not start first/);
});
