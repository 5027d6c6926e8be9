/** Two clusters on the same hosts, where the way on for one leads through the other. */

import { expect, test } from "vitest";
import { readFleetState } from "../../../controller/api/messages/next-steps.ts";
import { evaluateRequest } from "../../../controller/health/advice/evaluate-request.ts";
import { NO_OPTIONS } from "../../../controller/health/advice/fleet-state.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { SimUpsd } from "../../simulation/controllers/upsd.ts";
import { dice } from "../../simulation/kernel/dice.ts";
import { buildGenericScene, modelDefinition } from "../../simulation/products/any-product.ts";
import { product as atscale } from "../../simulation/products/atscale.ts";
import { loadBundled, type ProductModel, writeCluster } from "../../simulation/products/model.ts";
import { type OcientHosts, product as ocient } from "../../simulation/products/ocient.ts";
import { type SingleStoreHosts, product as singlestore } from "../../simulation/products/singlestore.ts";
import { Tracker } from "../../simulation/storm/coverage.ts";
import type { Layout } from "../../simulation/storm/feature.ts";
import { StormSite } from "../../simulation/storm/storm-site.ts";
import { wrapStage } from "../drain/virtual-cli.ts";
import { attachSite, openSharedSite, type SiteSetup } from "../unfinished/site.ts";

/** A product on its own simulator, and an etcd `keys` on three of its hosts. */
async function openSiteWith(model: ProductModel, hosts: string[], prepare?: SiteSetup["prepare"], tasks = {}) {
  const etcd = modelDefinition(loadBundled("etcd"));
  const nodes = Object.fromEntries(hosts.map((host) => [`keys-${host}`, { roles: ["member"], host }]));
  const scene = buildGenericScene(etcd.definition, writeCluster("keys", "etcd", nodes), dice(1), "roll", 6, true);
  const clusters: Layout["clusters"] = [
    { model, scene: model.measured },
    { model: etcd, scene },
  ];
  const storm = new StormSite(
    model,
    { clusters, otherProducts: model === ocient ? [singlestore.definition] : [], needs: [], controllers: 1 },
    dice(1),
    new Tracker(),
    {},
  );
  prepare?.(storm.stage);
  await storm.open();
  const site = await attachSite(wrapStage(storm.stage), { change: {}, other: {}, ...tasks });
  return { ...site, main: storm.main.world, keysText: scene.text };
}

test("a patch that waits for another job of its neighbour points to that job", async () => {
  const site = await openSiteWith(atscale, ["c1", "e1", "e2"]);
  site.failTask(3);
  await site.carryOut("patch bi keys --reboot never --outage bi --while-down change");
  await site.exits(0, "abort bi.1");
  await site.pass(5_000);
  site.failTask(4);
  await site.carryOut("roll keys --nodes keys-c1 --while-down other --no-canary");
  for (const work of ["keys.1", "order.1"]) await site.exits(0, `abort ${work}`);
  await site.pass(5_000);
  await site.carryOut("start bi --without e2");
  expect(await site.exits(3, "resume order.1 --dry-run")).toContain("task-unfinished");
  expect(readAdvice((await site.muster("why bi")).out)).toBe("resume keys");
});

test("the drain of SingleStore's master is no unforeseen loss for the other cluster on its host", async () => {
  const site = await openSiteWith(singlestore, ["c1", "l2", "m1"]);
  site.main.runOnHost = async () => 0;
  await site.carryOut(`patch ${singlestore.measured.cluster} keys --hosts l2,m1 --reboot never`);
  expect(site.office().jobs.find("order.1")?.status).toMatchObject({
    how: "done",
    verdict: expect.not.stringContaining("UNPLANNED"),
  });
});

test("a cluster that serves with a broken leaf is enough for the start of one that needs it", async () => {
  const site = await openSiteWith(singlestore, ["c1", "l2", "m1"]);
  const name = singlestore.measured.cluster;
  await site.apply(`${site.keysText}needs: [${name}]\n`);
  await site.carryOut("stop keys");
  (site.main as SingleStoreHosts).fault("l1:recovery-failed");
  await site.carryOut(`roll ${name} --nodes l1`);
  await site.exits(0, `abort ${name}`).then(site.settle);
  await site.pass(30_000);
  expect(await site.exits(0, "plan start keys")).toContain(
    `keys reads from ${name}, which serves, but is only partly up`,
  );
  await site.carryOut("start keys");
  expect(await site.exits(0, "status keys")).toContain("3/3");
});

test("no host is drained while an open run still has a node there that the file has dropped", async () => {
  const site = await openSiteWith(singlestore, ["c1", "l2", "m1"]);
  const { cluster, text } = singlestore.measured;
  await site.carryOut(`roll ${cluster} --step`);
  await site.apply(text.replace(/^ {2}c1:.*\n/m, ""));
  expect(await site.exits(3, "host drain c1 --yes")).toContain(`${cluster}.1 is still open`);
});

test("the rest of a joint restart waits for the newer job of the cluster that needs it", async () => {
  const site = await openSharedSite({ change: {}, other: {} }, ["keys"]);
  await site.begin("restart db keys --while-down change --no-canary");
  await site.until(() => site.tasks.begun.length === 4);
  for (const work of ["order.1", "keys.1"]) await site.exits(0, `abort ${work}`);
  await site.settle();
  await site.carryOut("start db keys");
  site.failTask(site.tasks.begun.length + 1);
  await site.carryOut("roll db --while-down other");
  await site.exits(0, "abort db").then(site.settle);
  // Until the node has reported since its task.
  await site.pass(35_000);
  expect(readAdvice((await site.muster("status keys")).out)).toBe("resume db");
});

test("the resume of a roll --if-needed ends its job although no node needs a restart", async () => {
  const site = await openSiteWith(ocient, ["a1", "a2", "a3"]);
  await site.apply(`${ocient.measured.text}needs: [keys]\n`);
  await site.begin("roll keys oc --if-needed");
  await site.until(() => site.office().openRuns("keys").length > 0);
  await site.exits(0, "abort order.1").then(site.settle);
  await site.exits(0, "resume order.1 --yes");
  expect((await site.muster("resume order.1 --dry-run")).out).not.toContain("ROLL oc");
});

test("the UPS starts no master without a leaf whose host an outage patch has drained for a neighbour", async () => {
  let upsd = {};
  const site = await openSiteWith(singlestore, ["m1", "l1", "l2"], (stage) => {
    upsd = new SimUpsd(stage.controllers, { onlineFor: "5s" });
  });
  await site.apply(`${singlestore.measured.text.replace(/^options:.*\n/m, "")}options: { redundancy: 2 }\n`);
  await site.exits(0, "ups arm --reason test");
  await site.begin("patch keys wh --outage wh --hosts l1 --reboot never");
  await site.until(() => site.stage.witness.starts.some(({ id }) => id.includes("/host/patch/")));
  Object.assign(upsd, { status: "OB LB" });
  await site.pass(60_000);
  Object.assign(upsd, { status: "OL" });
  await site.pass(120_000);
  expect(site.listRunning()).not.toContain("m1");
  expect((await site.muster("ups status")).out).toMatch(/wh\s+cannot\s+start\s+without\s+l1/);
});

test("a resumed drain stops a node again that a boot has started during the pause", async () => {
  const site = await openSiteWith(ocient, ["a1", "a2", "a3"]);
  const hosts = site.main as OcientHosts;
  Object.assign(hosts.world.hosts.a3?.units.rolehostd ?? {}, { enabled: true });
  await site.apply(`${ocient.measured.text}needs: [keys]\n`);
  await site.begin("host drain a3");
  await site.until(() => site.office().openRuns("oc").length > 0);
  await site.exits(0, "pause order.1").then(site.settle);
  expect(hosts.isRunning("a3")).toBe(false);
  await site.cutPower(["a3"]);
  expect(hosts.isRunning("a3")).toBe(true);
  await site.muster("resume order.1 --yes --detach").then(site.settle);
  expect(site.office().jobs.find("order.1")?.status).toMatchObject({ how: "done" });
  expect(hosts.isRunning("a3")).toBe(false);
});

test.for(["keys", "db"])("the resume of a joint roll finishes the aborted undo in %s", async (cluster) => {
  const site = await openSharedSite({ change: { undo: ["/opt/undo"] } });
  await site.carryOut("roll keys db --while-down change --no-canary");
  await site.begin(`roll ${cluster} --undo order.1`);
  await site.until(() => site.ran.filter((line) => line.startsWith("start ")).length === 7);
  await site.exits(0, `abort ${cluster}`).then(site.settle);
  await site.pass(30_000);
  await site.exits(0, "resume order.1 --yes");
  expect(site.tasks.begun).toHaveLength(9);
  await site.exits(0, `status ${cluster} --check`);
});

test("the hint for --leader with several clusters does not put a cluster before one that it needs", async () => {
  const site = await openSharedSite({}, ["keys"]);
  expect(await site.exits(2, "start keys db --leader db-a")).toContain("in the order of their plan");
});

test("a host is not patched for one cluster while it runs a member that the file of another lacks", async () => {
  const site = await openSiteWith(ocient, ["a1", "a2", "l1"]);
  await site.apply(ocient.measured.text.replace(/ {2}l1:.*\n/, ""));
  await site.muster("plan stop oc");
  await site.pass(40_000);
  const patch = "plan patch keys --hosts l1 --reboot never";
  expect(await site.exits(3, patch)).toContain("An undeclared member of oc may run on l1");
  await site.exits(0, `${patch} --override undeclared-node`);
});

test("nor does a roll reboot such a host", async () => {
  const site = await openSiteWith(ocient, ["a1", "a2", "a3"]);
  const nodes = { m: { roles: ["master-aggregator"], host: "x" }, l: { roles: ["leaf"], host: "y" } };
  await site.apply(writeCluster("wh", "singlestore", { ...nodes, dropped: { roles: ["leaf"], host: "f1" } }));
  await site.apply(writeCluster("wh", "singlestore", nodes));
  const refusal = await site.exits(3, "plan roll oc --nodes f1 --with reboot");
  expect(refusal).toContain("An undeclared member of wh may run on f1");
});

test("a cluster without a leader has a way on while one that it needs has a drained host", async () => {
  const site = await openSiteWith(atscale, ["c1", "e1", "e2"]);
  await site.apply(`${atscale.measured.text}needs: [keys]\n`);
  await site.carryOut("stop bi");
  await site.carryOut("host drain e2");
  await site.begin("start bi --without e2 --override needs-down");
  await site.until(() => site.commands().includes("e1 start"));
  await site.pass(1_000);
  site.main.killed?.("c1");
  site.main.revived?.("c1");
  await site.settle();
  await site.exits(0, "abort bi");
  await site.pass(90_000);
  expect(readAdvice((await site.muster("status bi")).out)).toBe("start keys --override host-drained:keys-e2");
});

test("a restart with a canary goes on although the host of its half changed node was drained", async () => {
  const site = await openSharedSite({ change: {} }, ["keys"]);
  await site.carryOut("stop db keys");
  site.failTask(4);
  await site.carryOut("restart db keys --while-down change --canary");
  for (const work of ["keys.2", "order.2"]) await site.exits(0, `abort ${work}`).then(site.settle);
  for (const line of ["host drain a", "resume order.2", "resume order.2"]) await site.carryOut(line);
  await site.pass(15_000);
  const repair = "resume keys --override host-drained:keys-a";
  expect(readAdvice((await site.muster("status")).out)).toBe(repair);
  for (const line of [repair, "host return a", "resume order.2"]) await site.carryOut(line);
  await site.exits(0, "status --check");
});

test("a restart whose stops have ended resumes with the task that was left half done", async () => {
  const site = await openSharedSite({ change: {} }, ["keys"]);
  site.failTask(6);
  await site.carryOut("restart db keys --while-down change");
  const run = site.office().openRuns(null)[0]?.run;
  const node = run?.status.is === "paused" && run.status.node;
  await site.exits(0, `skip ${run?.id} ${node} --reason test`);
  await site.until(
    () =>
      site
        .office()
        .jobs.find("order.1")
        ?.steps.every(({ verb, state }) => verb !== "stop" || state === "done") === true,
  );
  await site.exits(0, "abort order.1").then(site.settle);
  await site.exits(0, "resume order.1 --yes");
  await site.exits(0, "status --check");
});

async function abortPatchOfStopped(flags: string) {
  const site = await openSiteWith(atscale, ["c1", "e1", "e2"]);
  await site.carryOut("stop bi");
  await site.begin(`patch bi ${flags}`);
  await site.until(() => site.commands().some((line) => /^keys-\w+ stop$/.test(line)));
  await site.exits(0, "abort order.1").then(site.settle);
  await site.pass(30_000);
  return site;
}

test.each([
  ["--reboot never", "resume order.1"],
  ["--reboot never --outage bi", "resume order.1"],
  ["--reboot if-needed --override cluster-stopped", "resume order.1 --override cluster-stopped"],
])("the resume of a patch with %s leaves a stopped cluster stopped", async (flags, resume) => {
  const site = await abortPatchOfStopped(`${flags} --hosts e2,q3`);
  await site.exits(0, `${resume} --yes`);
  expect(site.commands().filter((line) => /^\w+ start$/.test(line))).toEqual([]);
  expect((await site.muster("status")).out).not.toMatch(/Drained hosts|Needs a person/);
});

test("if that cluster was started since, its outage gets past the host that the patch left drained", async () => {
  const site = await abortPatchOfStopped("--reboot never --outage bi");
  await site.carryOut("start bi --override host-drained");
  await site.exits(0, "resume order.1 --override host-drained --yes");
  await site.pass(15_000);
  await site.carryOut(readAdvice((await site.muster("status")).out) ?? "");
  await site.exits(0, "status --check");
});

test("a restart that was finished in one cluster alone is not resumed again through the other", async () => {
  const site = await openSharedSite({ change: {} }, ["keys"]);
  await site.begin("restart db keys");
  await site.until(() => site.office().openRuns(null)[0]?.run.id === "keys.1");
  for (const work of ["keys.1", "order.1"]) await site.exits(0, `abort ${work}`).then(site.settle);
  await site.pass(30_000);
  await site.carryOut("start db keys");
  await site.exits(0, "resume order.1 --override needed-by --yes");
  await site.muster("resume order.1 --override needed-by --yes");
  expect(
    site
      .office()
      .runs("keys")
      .filter(({ verb }) => verb === "restart"),
  ).toHaveLength(1);
});

test("the tasks of a patch that took a neighbour's outage are undone without another outage", async () => {
  const site = await openSiteWith(atscale, ["c1", "e1", "e2"], undefined, { change: { undo: ["/opt/undo"] } });
  await site.carryOut("patch keys --reboot never --outage bi --while-down change");
  const [commands, tasks] = [site.commands().length, site.tasks.begun.length];
  await site.exits(0, "abort order.1 --undo --yes");
  expect(site.tasks.begun.slice(tasks)).toHaveLength(3);
  expect(
    site
      .commands()
      .slice(commands)
      .filter((line) => !line.startsWith("keys-")),
  ).toEqual([]);
  await site.exits(0, "status --check");
});

test("the advice knows that an undo by a patch would need a neighbour's outage", async () => {
  const undoable = { undo: ["/opt/undo"] };
  const site = await openSiteWith(atscale, ["c1", "e1", "e2"], undefined, { change: undoable, other: undoable });
  site.failTask(4);
  await site.carryOut("patch bi keys --reboot never --outage bi --hosts e2 --while-down change --after other");
  for (const work of ["bi", "order.1"]) await site.muster(`abort ${work}`).then(site.settle);
  await site.carryOut("restart bi --undo order.1");
  const now = readFleetState(site.office());
  const options = { ...NO_OPTIONS, undo: "order.1" };
  const listRules = (verb: "patch" | "roll") =>
    evaluateRequest(now, { verb, clusters: ["keys"], options }, 0).map(({ rule }) => rule);
  expect([listRules("patch"), listRules("roll")]).toEqual([["cannot-roll"], []]);
  expect(await site.exits(3, "patch keys --undo order.1 --yes -o wide")).toContain("cannot-roll");
});

test("no outage of a cluster that reads from it is advised for a failed tool, which runs again only if a person resumes it", async () => {
  const site = await openSharedSite({ upgrade: { once: true } }, ["keys"]);
  site.failTask(1);
  await site.carryOut("restart keys --by-task upgrade --no-canary --override needed-by");
  await site.exits(0, "abort keys");
  await site.carryOut("stop keys --override needed-by");
  await site.pass(30_000);
  expect(readAdvice((await site.muster("status keys")).out)).toContain("--accept");
  expect(await site.exits(3, "resume keys.1 --yes -o wide")).toMatch(/needed-by +db/);
  await site.carryOut("stop db");
  await site.pass(30_000);
  expect(readAdvice((await site.muster("status keys")).out)).toContain("--accept");
  await site.carryOut("resume keys.1");
  expect(site.tasks.begun).toHaveLength(2);
  expect(site.ran.filter((command) => command.startsWith("stop db-"))).toHaveLength(3);
});

test("a needed cluster is not stopped under a member that its reader's file lacks, except by an override or a deadline", async () => {
  const site = await openSiteWith(singlestore, Object.values(singlestore.measured.hosts).slice(0, 3));
  const whole = `${singlestore.measured.text}needs: [keys]\n`;
  await site.apply(whole);
  await site.carryOut("stop wh");
  await site.apply(whole.replace(/^ +l2: .*\n/m, ""));
  for (const line of ["stop keys", "stop wh keys", "restart keys"])
    expect(await site.exits(3, `plan ${line} -o wide`)).toMatch(/needed-by +wh reads from keys, and may still run on /);
  await site.exits(0, "plan stop keys --override needed-by:wh");
  expect(await site.exits(0, "plan stop wh keys --within 10m")).not.toContain("needed-by");
  await site.apply(whole);
  await site.exits(0, "plan stop keys");
});
