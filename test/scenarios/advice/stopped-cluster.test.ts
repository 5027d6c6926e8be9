/** Work on the hosts of a stopped cluster ends without a pause, and starts nothing. */

import { expect, test } from "vitest";
import { readAdvice } from "../../simulation/advised-person.ts";
import { SimUpsd } from "../../simulation/controllers/upsd.ts";
import { openHistorySite, PRODUCTS as SITES } from "../../simulation/histories/history-site.ts";
import type { Stage } from "../../simulation/stage.ts";

const PRODUCTS = ["atscale", "ocient", "singlestore"] as const;

test.for(PRODUCTS)("a patch of a stopped %s is refused while a host is drained, and then finishes", async (product) => {
  const site = await openHistorySite({ product });
  const host = site.nodes.at(-1);
  await site.carryOut("stop db");
  await site.carryOut(`host drain ${host}`);
  expect(await site.exits(3, "patch db --reboot never --yes")).toContain("drained-by-other");
  await site.carryOut(`host return ${host}`);
  await site.carryOut("patch db --reboot never");
  expect(site.patched.toSorted()).toEqual(site.nodes.toSorted());
  expect([await site.drained(), site.listRunning()]).toEqual([[], []]);
});

test.for([
  ["has fallen", /^start db --override host-drained/],
  ["was stopped on purpose", /^host return/],
] as const)("with every host drained, there is a way on for a cluster that %s", async ([what, advice]) => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  await site.carryOut("host drain m1");
  await site.cutPower(undefined, 60_000);
  if (what !== "has fallen") await site.carryOut("stop db");
  for (const host of ["l1", "c1", "l2"]) await site.carryOut(`host drain ${host}`);
  site.simulation.controller.wallOffsetMs += 48 * 3_600_000;
  expect(readAdvice((await site.muster("status")).out)).toMatch(advice);
});

test("the UPS does not start a stopped cluster of which a boot had started one node", async () => {
  let upsd!: SimUpsd;
  const prepare = (stage: Stage) => {
    upsd = new SimUpsd(stage.controllers, { onlineFor: "5s" });
  };
  const site = await openHistorySite({ product: "ocient", startsAtBoot: true, prepare });
  await site.exits(0, "ups arm --reason test");
  await site.carryOut("stop db");
  await site.cutPower(["a3"], 90_000);
  expect(site.listRunning()).toEqual(["a3"]);
  for (const status of ["OB LB", "OL"]) {
    upsd.status = status;
    await site.pass(150_000);
  }
  expect(site.listRunning()).toEqual([]);
});

async function openSmallOcient(...stopped: string[]) {
  const { s2: _, ...nodes } = SITES.ocient.nodes;
  const site = await openHistorySite({ product: "ocient", nodes });
  await site.cutPower(stopped, 90_000);
  return site;
}

test("a change that began on stopped nodes can be closed in a cluster that is too small to roll", async () => {
  const site = await openSmallOcient("a1", "s1");
  await site.begin("roll db --nodes a1,s1 --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  await site.exits(0, "abort db");
  await site.settle();
  await site.carryOut("start db");
  const advice = readAdvice((await site.muster("status")).out) ?? "";
  expect(advice).toContain("--accept db.1");
  await site.exits(0, advice.replace('"..."', "done"));
  await site.exits(0, "status --check");
});

test("a roll does not start a SQL node before the administrator that it needs", async () => {
  const site = await openSmallOcient("a1", "a2", "s1");
  expect(await site.exits(3, "plan roll db --nodes a1,a2,s1 -o wide")).toContain("administrators-ready");
});

test("an outage that leaves out a stopped replica can be resumed after its stop", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.cutPower(["e2"], 90_000);
  await site.begin("patch db --reboot never --outage db --without e2 --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  await site.exits(0, "abort order.1");
  await site.settle();
  await site.carryOut("resume db");
  expect(site.listRunning().toSorted()).toEqual(["c1", "e1", "q1"]);
});

test("a restart of a stopped cluster may leave out a replica without power, but not the last leader", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.carryOut("stop db");
  await site.exits(3, "plan restart db --without e1");
  site.stage.hosts.get("e2")?.switchOff();
  await site.pass(120_000);
  await site.carryOut("restart db --without e2");
  expect(site.listRunning().toSorted()).toEqual(["c1", "e1", "q1"]);
});

test("an outage without a replica can be resumed although its stop was aborted at a failed task", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.cutPower(["e2"], 90_000);
  site.failTask(1);
  await site.carryOut("patch db --reboot never --outage db --without e2 --while-down change");
  await site.exits(0, "abort db.1");
  await site.settle();
  await site.muster("abort order.1");
  await site.carryOut("resume db");
  expect(site.listRunning().toSorted()).toEqual(["c1", "e1", "q1"]);
});

test("a restart after a blackout compares the copy of the stopped node that it leaves out", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.carryOut("restart db");
  await site.cutPower(undefined, 90_000);
  await site.exits(3, "plan restart db --without e1");
  await site.carryOut("restart db --without e2");
  expect(site.listRunning().toSorted()).toEqual(["c1", "e1", "q1"]);
});

test("the approval of a stop is not advised after another stop has finished", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.apply(`${site.stage.scene.text}approval: true\n`);
  await site.muster("stop db --manual --yes --detach");
  await site.muster("stop db --within 5m --yes --detach");
  const [urgent, earlier] = site.office().approvals.all();
  await site.muster(`approve ${urgent?.id} --yes`, { user: "bob" });
  await site.settle();
  expect(site.listRunning()).toEqual([]);
  expect(readAdvice((await site.muster("status")).out)).toBe(`decline ${earlier?.id}`);
});

test("an outage stops a SQL node again that has booted, and whose queries hang without the Foundation nodes", async () => {
  const site = await openHistorySite({ product: "ocient", startsAtBoot: true });
  await site.begin("patch db --outage db --reboot always");
  await site.until(() => site.commands().includes("a1 kill-rolehostd"));
  await site.exits(0, "pause order.1");
  await site.settle();
  await site.cutPower(["s1"], 60_000);
  await site.exits(0, "resume order.1");
  await site.settle();
  expect(site.office().jobs.find("order.1")?.status).toMatchObject({ how: "done" });
  expect(site.listRunning()).toHaveLength(8);
});

test("an approver whose request has lapsed with a new cluster file is told who must act", async () => {
  const site = await openHistorySite({ product: "ocient" });
  const whole = `${site.stage.scene.text}approval: true\n`;
  await site.apply(whole.replace(/ {2}l1:.*\n/, ""));
  await site.muster("stop db --within 5m --yes --detach");
  await site.apply(whole);
  const { exit, err } = await site.muster("approve db --yes", { user: "bob" });
  expect([exit, site.commands()]).toEqual([3, []]);
  expect(err).toContain("Whoever asked must review the new plan");
  await site.exits(0, "status --check");
});

test.for(["quiesce db a1", "host drain a1"])(
  "%s does not end the alarm of the UPS for a stopped cluster",
  async (line) => {
    let upsd: SimUpsd | undefined;
    const prepare = (stage: Stage) => {
      upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", onBatteryFor: "20s" });
    };
    const site = await openHistorySite({ product: "ocient", prepare });
    await site.exits(0, "ups arm --reason test");
    Object.assign(upsd ?? {}, { status: "OB", runtimeSeconds: 900 });
    await site.until(() => site.listRunning().length === 0);
    await site.settle();
    await site.restore();
    await site.carryOut(line);
    expect(await site.exits(1, "status --check")).toContain("not started after the power cut");
  },
);

test("a graceful stop is refused while the SQL nodes cannot list queries without the Foundation nodes", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.cutPower(["f1"], 90_000);
  await site.exits(0, "plan stop db --graceful");
  await site.cutPower(undefined, 90_000);
  await site.begin("start db");
  await site.until(() => site.commands().includes("s2 start-rolehostd"));
  await site.exits(0, "abort db");
  await site.pass(60_000);
  for (const verb of ["stop", "restart"])
    expect(await site.exits(3, `plan ${verb} db --graceful`)).toMatch(
      /no running queries, which cannot be true without f1/,
    );
  await site.exits(0, "plan stop db");
  await site.apply(site.stage.scene.text.replace(/^options: \{/m, "options: { graceful: true,"));
  await site.carryOut("stop db --within 10m");
  expect(site.listRunning()).toEqual([]);
});

test.for([1, 2, 4])("a start gives no further node its command after a blackout has undone %i", async (count) => {
  const site = await openHistorySite({ product: "ocient" });
  const countStarts = () => site.commands().filter((line) => line.endsWith("start-rolehostd")).length;
  await site.carryOut("stop db");
  await site.begin("start db");
  await site.until(() => countStarts() === count);
  await site.pass(500);
  const { leader, hosts } = site.stage;
  leader?.stop();
  for (const host of hosts.values()) host.losePower();
  await site.stage.pass(60_000);
  leader?.start();
  await site.stage.pass(120_000);
  expect([countStarts(), site.office().runs("db")[0]?.status]).toMatchObject([count, { rule: "host-rebooted" }]);
});

test.for([" --override replica-lag:e2 --reason test", " --within 10m"])(
  "a new stop%s waits for a Postgres that outlives atscale_stop",
  async (flags) => {
    const site = await openHistorySite({ product: "atscale" });
    site.stage.world.setFault?.("e2", "postgres-stays", true);
    await site.carryOut("stop db");
    await site.exits(0, "abort db").then(site.settle);
    await site.begin(`stop db${flags}`);
    await site.pass(30_000);
    site.stage.world.setFault?.("e2", "postgres-stays", false);
    await site.settle();
    expect([site.commands().filter((line) => line === "e2 stop"), site.listRunning()]).toEqual([["e2 stop"], []]);
  },
);

test("a node that was found stopped, and has booted during a task, is not killed while systemd would restart it", async () => {
  const site = await openHistorySite({ product: "ocient", startsAtBoot: true });
  site.simulation.hosts.fault("*:restart-always");
  await site.carryOut("stop db");
  await site.begin("restart db --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  await site.exits(0, "pause db");
  await site.cutPower(["l1"], 60_000);
  const earlier = site.commands().length;
  for (const line of ["resume db", "retry db.2 l1"]) await site.exits(0, line).then(site.settle);
  const own = site
    .commands()
    .slice(earlier)
    .filter((line) => /^l1 (forbid|kill)/.test(line));
  expect(own).toEqual(["l1 forbid-restart", "l1 kill-rolehostd"]);
  expect(site.office().openRuns(null)).toEqual([]);
});

test("a query engine that was found stopped, and serves again during a task, leaves the balancer before its stop", async () => {
  const site = await openHistorySite({ product: "atscale", options: { balancer: true } });
  await site.carryOut("stop db");
  await site.begin("restart db --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  await site.exits(0, "pause db");
  for (const action of ["start", "undrain"]) {
    void site.simulation.hosts.run("q1", action);
    await site.pass(30_000);
  }
  const earlier = site.commands().length;
  for (const line of ["resume db", "retry db.2 q1"]) await site.exits(0, line).then(site.settle);
  const own = site
    .commands()
    .slice(earlier)
    .filter((line) => /^q1 (drain|stop|start|undrain)$/.test(line));
  expect(own).toEqual(["q1 drain", "q1 stop", "q1 start", "q1 undrain"]);
  expect(site.office().openRuns(null)).toEqual([]);
});

test("the advice to return a host of a stopped cluster promises no start", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("stop db");
  await site.carryOut(`host drain ${site.nodes.at(-1)}`);
  site.simulation.controller.wallOffsetMs += 48 * 3_600_000;
  const { out } = await site.muster("status");
  await site.carryOut(readAdvice(out) ?? "");
  expect([await site.drained(), site.listRunning()]).toEqual([[], []]);
  expect(out).toContain("has ended, ends its drain");
});
