/** The first choice of a pause works and adds no risk. Where Muster cannot know that, it recommends none. */
import { expect, test } from "vitest";
import { Fleet } from "../../simulation/cases/fleet.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { modelDefinition } from "../../simulation/products/any-product.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";
import { attachSite, openSite } from "../unfinished/site.ts";

type Site = Awaited<ReturnType<typeof attachSite>>;

const readChoices = async (site: Site, run = "db") => (await site.session.call("GetRun", { run })).pause?.choices ?? [];
const readState = async (site: Site, run = "db.1") => (await site.session.call("GetRun", { run })).state;

async function takeFirstChoice(site: Site): Promise<void> {
  const [first] = await readChoices(site);
  await site.exits(0, first?.command.replace("muster ", "") ?? "");
  await site.settle();
}

test.each([
  ["a3", "start-fails", "start-rolehostd"],
  ["l1", "lat-fails", "start-lat"],
])("after %s:%s in a restart, the retry comes first, and finishes the run", async (node, fault, action) => {
  const site = await openHistorySite({ product: "ocient" });
  site.setFault(`${node}:${fault}`);
  await site.carryOut("restart db");
  const retry = { command: `muster retry db.1 ${node}`, recommended: true };
  expect((await readChoices(site))[0]).toMatchObject(retry);
  // Before the repair it only leads to the same choice.
  await takeFirstChoice(site);
  expect((await readChoices(site))[0]).toMatchObject(retry);
  site.setFault(`${node}:${fault}`, false);
  const before = site.commands().length;
  await takeFirstChoice(site);
  const added = site.commands().slice(before);
  expect(added.filter((command) => !command.endsWith("clear-failed"))).toEqual([`${node} ${action}`]);
  expect([await readState(site), site.listRunning(), site.stage.world.harms]).toEqual(["done", site.nodes, []]);
  expect(await site.exits(0, "why db.1")).toContain("UP: every node was seen up, 8/8");
});

async function failUpgrade() {
  const site = await openHistorySite({ product: "singlestore", tasks: { upgrade: { once: true } } });
  site.failTask(1);
  await site.carryOut("restart db --by-task upgrade");
  return site;
}

test("after a vendor's tool has failed, nothing is recommended, and the job can be closed by hand at once", async () => {
  const site = await failUpgrade();
  expect(await site.exits(0, "why db")).toMatch(/^Choose\n +1 finish .* muster tasks db --accept db\.1 /m);
  await site.exits(0, "tasks db --accept db.1 --reason finished");
  await site.pass(40_000);
  await site.exits(0, "status --check");
  expect([await readState(site), site.tasks.begun.length]).toEqual(["aborted", 1]);
});

test("after the abort of such a run, the status does not advise the tool again either", async () => {
  const site = await failUpgrade();
  await site.exits(0, "abort db");
  await site.pass(40_000);
  const status = await site.exits(0, "status");
  expect(status).toContain("muster tasks db --accept db.1");
  expect(status).not.toContain("muster resume");
});

test("the retry of a failed task is not recommended, and a run that still works is not closed", async () => {
  const site = await openSite();
  site.failTask(2);
  await site.begin("roll db --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  await site.exits(3, "tasks db --accept db.1 --reason early");
  await site.settle();
  const choices = await readChoices(site);
  expect([choices[0]?.asks, choices.filter(({ recommended }) => recommended)]).toEqual(["retry", []]);
});

test("a failed patch is named as what the job waits for, and no screen advises the return of its host", async () => {
  const site = await openSite();
  let isBroken = true;
  site.stage.world.runOnHost = async (_host, action) => Number(action === "patch" && isBroken);
  await site.carryOut("patch db --reboot never");
  const screen = await site.exits(0, "why db");
  expect(screen).toMatch(/^patch \w failed: exited 1/m);
  expect(screen).toMatch(/repair \w, then patch it again and continue +muster resume order\.1/);
  expect(screen).toContain("whatever the failed patch has left");
  expect(screen + (await site.exits(0, "status"))).not.toContain("muster host return");
  isBroken = false;
  await site.exits(0, "resume order.1");
  await site.settle();
  await site.exits(0, "status --check");
});

test("a job does not say that it waits for a reboot which it has not sent", async () => {
  const site = await openSite();
  site.stage.world.runOnHost = async (_host, action) => Number(action === "patch");
  await site.carryOut("patch db --reboot always");
  expect(await site.exits(0, "why db")).not.toContain("Waiting for reboot");
});

test("a failed check can be accepted, and the next start still checks its node", async () => {
  const site = await openSite();
  site.tasks.perform = (node) => site.setFault(`${node}:renamed`);
  await site.carryOut("roll db --nodes c --while-down change");
  await site.exits(0, "abort db");
  await site.settle();
  expect(await site.exits(0, "tasks db")).toContain("another name");
  expect(await site.exits(0, "tasks db --accept db.1 --reason repaired")).toContain("another name");
  expect(await site.exits(0, "status -o json")).not.toContain("change-unfinished");
  await site.carryOut("start db");
  expect(site.listRunning()).toEqual(["a", "b"]);
  site.setFault("c:renamed", false);
  await takeFirstChoice(site);
  await site.exits(0, "status --check");
});

test("after a blackout in its soak, a restart goes on although its canary has come back as the leader", async () => {
  const site = await openSite();
  await site.begin("restart db --canary --soak 1m");
  const isSoaking = () => site.office().openRuns("db")[0]?.sentence.startsWith("Soaking") === true;
  await site.until(isSoaking);
  await site.cutPower();
  await takeFirstChoice(site);
  const [canary] = Object.keys(site.office().readClusterRecord("db").trials ?? {});
  await site.carryOut(`start db --leader ${canary}`);
  const screen = await site.exits(0, "resume db.1 --yes");
  expect(screen).toContain(`the roll of ${canary}, then the restart`);
  expect(screen).toContain("Resuming db.1: the restart of db");
  await site.exits(0, "status --check");
});

/** The task changes what the model shows as a node's name, which this definition takes for its data folder. */
async function rollWithMove() {
  const text = writeCluster("db", "etcd", { a: ["member"], b: ["member"], c: ["member"] });
  const { definition, measured } = modelDefinition(loadBundled("etcd"), text);
  const changed = { ...definition, identity: { data: definition.identity?.name }, writers: undefined };
  const fleet = new Fleet(changed, text, ({ clock, dice }) => measured.world(clock, dice), true);
  fleet.hosts.beginRun?.("");
  const site = await attachSite(fleet, { change: {} });
  site.tasks.perform = (node) => site.setFault(`${node}:renamed`);
  await site.pass(40_000);
  await site.carryOut("roll db --while-down change");
  return site;
}

test("a new data folder is accepted once for all nodes", async () => {
  const site = await rollWithMove();
  const accept = (await readChoices(site)).find(({ accept }) => accept.length > 0);
  expect(accept).toMatchObject({ command: "muster resume db.1 --override moves-data", risks: ["writes-lost"] });
  await site.exits(0, "resume db.1 --override moves-data");
  await site.settle();
  expect([await readState(site), site.tasks.begun.length]).toEqual(["done", 3]);
});

test("the override of the rule itself still accepts the new folder of one node", async () => {
  const site = await rollWithMove();
  const { pause } = await site.session.call("GetRun", { run: "db" });
  await site.exits(0, `resume db.1 --override ${pause?.rule}:${pause?.node}`);
  await site.settle();
  expect([await readState(site), site.tasks.begun.length]).toEqual(["paused", 2]);
});
