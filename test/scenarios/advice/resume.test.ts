/** `muster resume` finishes work that was aborted or interrupted. The hosts' own records say what ran. */

import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { openSharedSite, openSite } from "../unfinished/site.ts";

type Site = Awaited<ReturnType<typeof openSite>>;

const listTasks = ({ tasks }: Pick<Site, "tasks">): string[] => tasks.begun.map((one) => one.replace("task.", ""));
const listStops = ({ commands }: Pick<Site, "commands">): string[] =>
  commands().filter((one) => / (stop|stop-node|restart)$/.test(one));

async function abortAll(site: Pick<Site, "exits" | "settle">, name = "db"): Promise<string> {
  await site.exits(0, `abort ${name}`);
  await site.settle();
  return await site.exits(0, `why ${name}`);
}

test("a roll whose task has failed on the second leaf continues there, in one run", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  site.failTask(2);
  await site.carryOut("roll db --while-down change --reason CHG-7");
  expect(await site.exits(0, "why db")).toMatch(
    /PAUSED.*\n3 of 4 nodes are seen up\. The cluster cannot lose another node \(Leaves\)/s,
  );
  const screen = await abortAll(site);
  expect(screen).toMatch(
    /Aborted: the task change failed on l2: exited 1\nNodes +l1 up; l2 stopped; c1, m1 not touched\n/,
  );
  expect(screen).toMatch(
    /Next +muster resume db\n.*runs the task change on l2 again.*\nOr +muster abort db.1 --undo\n/,
  );
  expect(await site.exits(1, "watch db")).toMatch(/\nDone +the roll of l1\nLeft +the roll of l2, c1, m1\n/);
  expect(await site.exits(3, "start db --yes")).toMatch(/task-unfinished[\s\S]*\nNext +muster resume db\n/);
  expect(await site.exits(3, "plan roll db --while-down change")).toContain(
    "To do only what is left: muster resume db.1",
  );

  const before = site.commands().length;
  expect(await site.exits(3, "resume db")).toContain("Cannot ask for confirmation");
  expect(await site.exits(0, "resume db --dry-run")).toContain(
    "The task change was not seen to succeed for l2 in db.1, and runs there again",
  );
  expect(site.commands()).toHaveLength(before);
  const run = JSON.parse(await site.exits(0, "resume db --yes -o json"));
  expect(run).toMatchObject({ run: "db.2", verb: "roll", state: "done", reason: "CHG-7", next: [] });
  expect(listTasks(site)).toEqual(["l1", "l2", "l2", "c1", "m1"].map((node) => `${node} change down`));
  expect(listStops(site)).toEqual(["l1", "l2", "c1", "m1"].map((node) => `${node} stop-node`));
  await site.exits(0, "status --check");
  expect(await site.exits(3, "resume db --yes")).toContain("nothing left to resume");
  expect(site.stage.world.harms).toEqual([]);
});

test("a restart whose task has failed continues with the next node, and stops nothing again", async () => {
  const site = await openHistorySite({ product: "atscale", tasks: { change: {}, check: {} } });
  site.failTask(2);
  await site.carryOut("restart db --while-down change --after check");
  await abortAll(site);
  await site.exits(0, "resume db --yes");
  expect(listTasks(site).filter((one) => one.includes("change"))).toEqual(
    ["c1", "e1", "e1", "e2", "q1"].map((node) => `${node} change down`),
  );
  expect(listTasks(site).filter((one) => one.includes("check up"))).toHaveLength(4);
  expect(listStops(site)).toHaveLength(4);
  await site.exits(0, "status --check");
});

test("a task for the whole cluster is not repeated, and a node that is back is not stopped for its last task", async () => {
  const site = await openSite({ tasks: { backup: { once: true }, change: {}, check: {} } });
  await site.begin("roll db --before backup --while-down change --after check");
  await site.until(() => site.commands().includes("c start"));
  await abortAll(site);
  await site.pass(40_000);
  const { out, err, exit } = await site.muster("resume db --yes -o json");
  expect(exit).toBe(0);
  expect(err).toContain("Resuming db.1: the start of db, then the roll of a.");
  expect(JSON.parse(out)).toMatchObject({ run: "db.3", state: "done" });
  expect(listTasks(site).filter((one) => one.includes("backup"))).toHaveLength(1);
  expect(listTasks(site).filter((one) => one.startsWith("c "))).toEqual(["c change down", "c check up"]);
  expect(listStops(site).toSorted()).toEqual(["a stop", "b stop", "c stop"]);
  await site.exits(0, "status --check");
});

test("a cluster's name does not revive an old stop", async () => {
  const site = await openSite();
  await site.carryOut("stop db --step");
  await abortAll(site);
  await site.carryOut("start db");
  expect(await site.exits(3, "resume db --yes")).toContain("db.2, the latest work on db, has nothing left to resume");
  expect(site.listRunning()).toHaveLength(3);
  expect(await site.exits(0, "resume db.1 --dry-run")).toContain("STOP db");
});

test("a change that a person has accepted as it is, is not advised again", async () => {
  const site = await openSite();
  site.failTask(2);
  await site.carryOut("restart db --while-down change");
  await abortAll(site);
  await site.exits(0, "tasks db --accept db.1 --reason repaired");
  expect(await site.exits(1, "status --check")).toContain("    muster start db\n");
});

test("a resume keeps the options of the product and of attendance, but no override", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.carryOut("stop db --graceful --step --override window:s1");
  await abortAll(site);
  expect((await site.session.call("GetResume", { run: "db" })).options).toMatchObject({
    resumes: "db.1",
    step: true,
    overrides: [],
    setJson: '{"graceful":true}',
  });
});

test("approvals and windows hold, also for the start that finishes a task", async () => {
  const site = await openSite();
  site.failTask(1);
  await site.carryOut("restart db --while-down change");
  await abortAll(site);
  await site.apply(`${site.stage.scene.text}approval: [restart]\n`);
  expect(await site.exits(0, "resume db --dry-run")).toMatch(/START db[\s\S]*A second person must approve/);
  const { options } = await site.session.call("GetResume", { run: "db" });
  const request = { cluster: "db", verb: "start", options, who: "ann" };
  await expect(site.session.call("StartRun", request)).rejects.toMatchObject({ code: "approval-needed" });

  await site.apply(`${site.stage.scene.text}windows: { zone: UTC, open: ["Mon 03:00-04:00"] }\n`);
  expect(await site.exits(3, "resume db --yes")).toMatch(
    /window[\s\S]*Next +muster resume db --override window --reason/,
  );
  expect(site.tasks.begun).toHaveLength(1);
  await site.exits(0, "resume db --override window --reason outage --yes");
  await site.exits(0, "status --check");
});

test.each(["patch", "reboot"])("a patch that is aborted during a host's %s repeats no command", async (action) => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.begin("patch db --hosts l1,l2 --reboot always --while-down change");
  await site.until(() => site.commands().includes(`host ${action}`));
  await site.exits(0, "abort db");
  await site.pass(90_000);
  expect(await site.exits(1, "status db --check")).toContain("    muster resume db\n");
  await site.exits(0, "resume db --yes");
  expect(site.patched).toEqual(["l1", "l2"]);
  expect(site.commands().filter((one) => one === "host reboot")).toHaveLength(2);
  expect(listTasks(site)).toEqual(["l1 change down", "l2 change down"]);
  await site.exits(0, "status --check");
});

test("an aborted outage is an alarm, and its resume patches only the hosts that are left", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.begin("patch db --outage db --reboot never");
  await site.until(() => site.patched.length === 2);
  await site.exits(0, "abort order.1");
  await site.pass(30_000);
  expect(await site.exits(1, "status --check")).toContain("every node is stopped, and order.1 has ended unfinished");
  await site.exits(0, "resume order.1 --yes");
  expect(site.patched.toSorted()).toEqual(site.nodes);
  expect(site.listRunning()).toEqual(site.nodes);
});

test.each(["restart", "roll"])("an order that %ss two clusters is finished by one resume", async (verb) => {
  const site = await openSharedSite({ change: {} }, ["keys"]);
  site.failTask(2);
  await site.carryOut(`${verb} db keys --while-down change`);
  await abortAll(site, "order.1");
  await site.exits(0, "resume order.1 --yes");
  expect(site.tasks.begun).toHaveLength(7);
  expect(site.tasks.changes.size).toBe(6);
  expect(await site.exits(3, "resume order.1")).toContain("nothing left");
});

test("an undo that was aborted is resumed as an undo", async () => {
  const site = await openSite();
  await site.carryOut("roll db --while-down change");
  site.failTask(5);
  await site.exits(5, "abort db.1 --undo");
  await abortAll(site);
  await site.exits(0, "resume db --yes");
  expect([...site.tasks.changes]).toEqual([]);
  await site.exits(0, "status --check");
});
