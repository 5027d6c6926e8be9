/** The advice after work that a reboot, a pause or an abort has interrupted in the middle of a command or a start. */

import { expect, test } from "vitest";
import { adviseOn } from "../../../controller/api/messages/next-steps.ts";
import { openProxiedSite } from "../../released/proxied-site.ts";
import { listChoices, readAdvice } from "../../simulation/advised-person.ts";
import { SimUpsd } from "../../simulation/controllers/upsd.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { SimPowerDevices } from "../../simulation/hosts/power-devices.ts";
import { loadProduct } from "../../simulation/products/all.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import type { Stage } from "../../simulation/stage.ts";
import { wrapStage } from "../drain/virtual-cli.ts";
import { attachSite, openSharedSite, openSite } from "../unfinished/site.ts";

type Site = Pick<Awaited<ReturnType<typeof openSite>>, "muster">;
const advise = async (site: Site, line = "status db") => readAdvice((await site.muster(line)).out);

test("after a manual run, what is owed to a proxy is paid by a stepwise start", async () => {
  const { stage } = openProxiedSite(
    (await loadProduct("patroni")).definition,
    ["haproxy", "pgbouncer"].map(loadBundled),
  );
  const site = await attachSite(wrapStage(stage), {});
  await site.pass(40_000);
  await site.begin("roll db --nodes b");
  await site.until(() => site.commands().includes("b start"));
  await site.exits(0, "abort db");
  await site.pass(40_000);
  await site.carryOut("start db --manual");
  await site.pass(15_000);
  expect(await advise(site)).toBe("start db --step");
});

test("that start is stepwise also if it leaves a drained host out", async () => {
  const { stage } = openProxiedSite(
    (await loadProduct("patroni")).definition,
    ["haproxy", "pgbouncer"].map(loadBundled),
  );
  const site = await attachSite(wrapStage(stage), {});
  await site.pass(40_000);
  await site.carryOut("host drain c");
  await site.carryOut("stop db");
  await site.begin("start db --without c");
  await site.until(() => site.commands().filter((line) => /^[ab] start/.test(line)).length === 2);
  await site.exits(0, "abort db");
  await site.pass(40_000);
  await site.carryOut("start db --without c --manual");
  await site.pass(15_000);
  expect(await advise(site)).toBe("start db --without c --step");
});

test("a start that a person has paused is pointed at, although autostart waits for it", async () => {
  const site = await openSite({ autostart: true });
  await site.cutPower(undefined, 0);
  await site.until(() => site.commands().some((line) => line.endsWith(" start")));
  await site.exits(0, "pause db.1");
  await site.pass(15_000);
  expect(adviseOn(site.office(), "db", site.fleet.controller.process.clock.wall())).toMatchObject([
    { command: "muster why db.1" },
  ]);
});

test("the resume of a start with --power-on is judged like any other once its hosts are on", async () => {
  const site = await openSite({ prepare: (stage) => void new SimPowerDevices(stage) });
  await site.carryOut("host drain b");
  await site.carryOut("stop db");
  await site.begin("start db --power-on --override host-drained");
  await site.exits(0, "abort order.2");
  await site.pass(30_000);
  const advice = await advise(site, "why order.2");
  expect([advice, (await site.muster(`${advice} --yes --detach`)).exit]).toEqual([expect.any(String), 130]);
});

test("an undo that was begun by a restart is resumed as one", async () => {
  const site = await openSite();
  await site.carryOut("roll db --nodes b --while-down change");
  await site.begin("restart db --undo db.1");
  await site.exits(0, "abort db");
  await site.settle();
  await site.byHand("c", "stop");
  await site.pass(15_000);
  expect(await site.exits(0, "resume db --dry-run")).toContain("undo, by a restart");
});

test("a stop command that a reboot has cut off is offered again before a new check", async () => {
  const site = await openSite();
  site.stage.world.setFault?.("b", "never-reaches", true);
  await site.begin("roll db --nodes b");
  await site.until(() => site.commands().includes("b stop"));
  await site.exits(0, "pause db");
  await site.pass(1_000);
  site.stage.world.setFault?.("b", "never-reaches", false);
  await site.cutPower(["b"], 40_000);
  await site.byHand("b", "start");
  await site.pass(30_000);
  await site.exits(0, "resume db");
  await site.pass(10_000);
  expect(listChoices((await site.muster("why db")).out).slice(0, 3)).toEqual([
    "abort db.1",
    "retry db.1 b",
    "resume db.1",
  ]);
});

test("where every copy was rolled back, the way on from the newest names the override that it needs", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.carryOut("stop db");
  for (const fault of ["e1:volume-snapshot=20", "e2:volume-snapshot=5"]) site.simulation.hosts.fault(fault);
  const refusal = (await site.exits(3, "plan start db")).replace(/\s+/g, " ");
  const [, leader, override] = /use (--leader \w+),.* this needs (--override \S+)/.exec(refusal) ?? [];
  await site.exits(0, `plan start db ${leader} ${override}`);
});

test("a Loader that has booted during a restart's task gets its LAT stopped before it is killed again", async () => {
  const site = await openHistorySite({ product: "ocient", startsAtBoot: true });
  await site.begin("restart db --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  await site.exits(0, "pause db");
  await site.cutPower(["l1"], 60_000);
  await site.exits(0, "resume db");
  await site.settle();
  await site.exits(0, "retry db.1 l1");
  await site.settle();
  const own = site.commands().filter((line) => /^l1 (stop-lat|kill)/.test(line));
  expect(own).toEqual(["l1 stop-lat", "l1 kill-rolehostd", "l1 stop-lat", "l1 kill-rolehostd"]);
});

test("a graceful stop with a deadline that waits in vain for the list of queries takes its shortcut in time", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.carryOut("restart db --graceful");
  for (const node of ["a1", "a2"]) await site.cutPower([node], 20_000);
  await site.pass(30_000);
  await site.apply(site.stage.scene.text.replace(/^options: \{/m, "options: { graceful: true,"));
  await site.begin("stop db --within 5m");
  await site.pass(300_000);
  expect([site.listRunning(), (await site.muster("log order.1")).out]).toEqual([
    [],
    expect.stringContaining("the deadline is near"),
  ]);
});

test("the UPS starts Ocient without a Foundation node that was drained before the power cut", async () => {
  let upsd!: SimUpsd;
  const prepare = (stage: Stage) => {
    upsd = new SimUpsd(stage.controllers, { onlineFor: "5s" });
  };
  const site = await openHistorySite({ product: "ocient", prepare });
  await site.exits(0, "ups arm --reason test");
  await site.carryOut("host drain f1");
  for (const status of ["OB LB", "OL"]) {
    upsd.status = status;
    await site.pass(150_000);
  }
  expect(site.nodes.filter((node) => !site.listRunning().includes(node))).toEqual(["f1"]);
});

test("a roll of Ocient starts no Foundation node while the administrators have lost their majority", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.begin("roll db --nodes f1 --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  for (const host of ["a1", "a2"]) site.stage.hosts.get(host)?.losePower();
  await site.settle();
  expect(site.commands()).not.toContain("f1 start-rolehostd");
});

test("a restart of two clusters is resumed with both if the one that is back needs the other", async () => {
  const site = await openSharedSite({ change: {} }, ["keys"]);
  await site.begin("restart db keys --while-down change");
  await site.until(() => site.tasks.begun.length === 3);
  await site.exits(0, "abort order.1");
  await site.pass(30_000);
  await site.carryOut("start db");
  await site.pass(15_000);
  await site.carryOut("resume order.1");
  await site.pass(60_000);
  expect(site.tasks.begun).toHaveLength(6);
  await site.exits(0, "status --check");
});

test("a resumed restart includes a left-out node whose host has returned since", async () => {
  const site = await openSite();
  await site.carryOut("host drain c");
  await site.begin("restart db --without c --override host-drained");
  await site.exits(0, "abort db");
  await site.settle();
  await site.carryOut("host return c");
  await site.pass(15_000);
  const restart = site
    .office()
    .runs("db")
    .find(({ verb }) => verb === "restart")?.id;
  expect(await site.exits(0, `resume ${restart} --dry-run`)).toMatch(/simulated c stop|\bc\b.*simulated \w stop/);
});

test("an unfinished undo under a newer change is closed by accepting it", async () => {
  const site = await openSite({ tasks: { change: {}, upgrade: { undo: undefined } } });
  await site.carryOut("roll db --while-down change");
  await site.begin("roll db --undo db.1");
  await site.until(() => site.commands().filter((line) => line.endsWith(" start")).length === 4);
  await site.exits(0, "abort db");
  await site.pass(30_000);
  await site.carryOut("restart db --after upgrade");
  await site.pass(15_000);
  expect(await advise(site)).toMatch(/accept/);
});

test("a patch that has shown itself too long for every window is not advised again as it is", async () => {
  const site = await openSite();
  site.stage.world.runOnHost = (_host, action) =>
    site.stage.clock.sleep(action === "patch" ? 2_400_000 : 0).then(() => 0);
  await site.apply(`${site.stage.scene.text}windows: { zone: UTC, open: ["daily 19:55 for 35m"] }\n`);
  await site.carryOut("patch db --reboot never --in-window");
  await site.exits(0, "abort order.1");
  await site.pass(15_000);
  expect((await site.muster("why order.1")).out.replace(/\s+/g, " ")).toMatch(/resume db --dry-run.*long enough/);
});

test("a roll that first brings back a node is refused at once for a later turn that the cluster file rules out", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.cutPower(["l1"], 60_000);
  const options = { overrides: [], leader: null, without: ["s2"], nodes: ["l1", "s1"], resumes: "db.1" };
  const { refused } = await site.wait(site.office().plan("db", "roll", options));
  expect(refused.map(({ rule }) => rule)).toContain("another-sql");
});

test("an order that rolls a cluster which somebody has stopped since recommends its end", async () => {
  const site = await openSharedSite();
  await site.begin("roll db keys");
  await site.exits(0, "pause order.1");
  await site.settle();
  await site.pass(60_000);
  await site.begin("stop db keys --within 2m");
  await site.pass(120_000);
  await site.exits(0, "resume order.1");
  await site.pass(30_000);
  expect((await site.muster("why order.1")).out).toMatch(/1 end the job, because \S+ has stopped \w+ in the meantime/);
});

test("a manual run that has twice paused for the same node out of turn recommends its end", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.begin("stop db --manual");
  await site.pass(5_000);
  await site.cutPower(["c1"], 60_000);
  await site.wait(site.simulation.hosts.run("q1", "stop"));
  await site.pass(30_000);
  await site.exits(0, "resume db");
  await site.pass(10_000);
  expect(await advise(site, "why db")).toBe("abort db.1");
});

test("the pause of a failed task offers no new check, since no probe can see its result", async () => {
  const site = await openSite();
  site.failTask(1);
  await site.carryOut("roll db --nodes b --while-down change");
  const choices = listChoices((await site.muster("why db")).out);
  expect([choices[0], choices.includes("resume db.1")]).toEqual(["retry db.1 b", false]);
});

test("an order whose step is refused again after a resume recommends its end", async () => {
  const site = await openHistorySite({ product: "atscale" });
  site.failTask(1);
  await site.carryOut("patch db --outage db --reboot never --while-down change");
  for (const line of ["skip db.1 e1 --reason test", "abort db.1"]) await site.exits(0, line);
  for (let resumes = 0; resumes < 2; resumes += 1) {
    await site.settle();
    await site.exits(0, "resume order.1");
    await site.pass(200_000);
  }
  expect((await site.muster("why order.1")).out).toContain("1 end the job, because resuming it has not helped");
});

test("no roll begins whose first turn waits for a Foundation node that only a later turn starts", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.cutPower(["f1", "f2"], 60_000);
  const options = { overrides: [], leader: null, without: [], nodes: ["f1", "f2"], resumes: "db.1" };
  const { refused } = await site.wait(site.office().plan("db", "roll", options));
  expect(refused).toMatchObject([{ rule: "cannot-finish", passesWhen: "f2 has been started" }]);
});

test("a short soak does not rule out windows that are long enough for a patch without it", async () => {
  const site = await openSite();
  await site.apply(`${site.stage.scene.text}windows: { zone: UTC, open: ["daily 03:00 for 10m"] }\n`);
  const patch = "plan patch db --reboot never --in-window --soak";
  await site.exits(0, `${patch} 20s`);
  await site.exits(3, `${patch} 6m`);
  await site.carryOut("patch db --reboot never --override window --reason test");
  await site.exits(0, `${patch} 6m`);
  await site.exits(3, `${patch} 10m`);
});

test.each(["finished", "aborted"])(
  "a patch that waits for its window still runs after an urgent one has %s",
  async (end) => {
    const site = await openSite();
    const patched: string[] = [];
    site.stage.world.runOnHost = async (host, action) => {
      if (action === "patch") patched.push(host);
      await site.stage.clock.sleep(action === "patch" ? 10_000 : 0);
      return 0;
    };
    await site.apply(`${site.stage.scene.text}windows: { zone: UTC, open: ["daily 20:15 for 2h"] }\n`);
    await site.begin("patch db --reboot never --in-window");
    await site.begin("patch db --hosts b --reboot never --override window --reason urgent");
    await site.until(() => patched.length > 0);
    if (end === "aborted") {
      await site.exits(0, "abort order.2");
      await site.pass(30_000);
      await site.begin("host return b");
    }
    await site.pass(1_500_000);
    expect(patched.toSorted()).toEqual(["a", "b", "b", "c"]);
    await site.exits(0, "status --check");
  },
);

test("autostart finishes a start that it has aborted, although the boot has brought the last node up", async () => {
  const site = await openHistorySite({ product: "atscale", autostart: true, options: { balancer: true } });
  await site.begin("restart db");
  await site.until(() => site.commands().includes("q1 drain"));
  await site.exits(0, "abort db").then(site.settle);
  await site.cutPower(undefined, 0);
  site.simulation.hosts.fault("e2:slow-start=600");
  await site.until(() => site.commands().includes("e2 start"));
  site.stage.hosts.get("q1")?.losePower(1_000);
  await site.pass(1_500);
  void site.simulation.hosts.run("q1", "start");
  await site.pass(300_000);
  expect([site.listRunning(), site.stage.world.switchedOff?.()]).toEqual([site.nodes, []]);
});
