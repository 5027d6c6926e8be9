/** A change stays on record until it is done, undone or accepted. */

import { expect, test } from "vitest";
import { readFleetState } from "../../../controller/api/messages/next-steps.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../controller/cluster/plan/plan-types.ts";
import { listUnfinished } from "../../../controller/cluster/plan/unfinished/unfinished.ts";
import { listNextSteps } from "../../../controller/health/advice/choose-next.ts";
import { evaluateRequest } from "../../../controller/health/advice/evaluate-request.ts";
import type { ClusterNow } from "../../../controller/health/advice/fleet-state.ts";
import { addLostRuns } from "../../../controller/runtime/run-registry.ts";
import { buildSite, hang, openSharedSite, openSite } from "./site.ts";

test("a task that fails after the start is an alarm until a named person accepts it", async () => {
  const site = await openSite({
    tasks: { finish: { description: "Rebuilds the statistics" }, other: { clusters: ["shop"] } },
  });
  site.failTask(2);
  await site.carryOut("restart db --after finish");
  await site.exits(0, "abort db");
  await site.settle();
  expect(await site.exits(1, "status --check")).toContain(
    "task finish of db.1 is unfinished: done on a; failed on b; not run on c",
  );
  const list = await site.exits(0, "tasks");
  expect(list).toMatch(
    /finish · db · has an undo · Rebuilds the statistics\n.*\na +done +db.1 +\d{4}-.*\nb +failed.*\nc +never run/,
  );
  expect(list).not.toContain("other");
  await site.exits(2, "tasks db --accept db.1");
  expect(await site.exits(2, "tasks db --accept db.9 --reason typo")).toContain("unfinished: db.1");
  await site.exits(0, "tasks db --accept db.1 --reason checked");
  await site.exits(0, "status --check");
  expect(await site.exits(0, "tasks db")).toContain("failed (accepted by ann");
});

test("a roll that is aborted between two nodes is an alarm until the others have had the task; --nodes alone is none", async () => {
  const site = await openSite();
  await site.carryOut("roll db --while-down change --nodes b");
  await site.exits(0, "status --check");
  await site.carryOut("roll db --while-down change --step");
  await site.exits(0, "resume db");
  await site.settle();
  await site.exits(0, "abort db");
  await site.settle();
  expect(await site.exits(1, "status --check")).toContain("done on b; not run on a, c");
  await site.carryOut("roll db --while-down change --nodes a,c");
  await site.exits(0, "status --check");
});

test("an interrupted task stays on record although its node is started by hand", async () => {
  const site = await openSite();
  site.tasks.perform = hang;
  await site.begin("roll db --while-down change --nodes b");
  await site.until(() => site.tasks.begun.length === 1);
  await site.cutPower(["b"], 60_000);
  await site.exits(0, "abort db");
  await site.byHand("b", "start");
  await site.pass(60_000);
  await site.exits(0, "start db --yes");
  expect(await site.exits(3, "roll db --nodes b --yes")).toContain("task-unfinished");
  expect(await site.exits(1, "status --check")).toContain("may be half done on b");
  await site.exits(0, "roll db --nodes b --override task-unfinished:b --yes");
  await site.exits(0, "status --check");
});

test("a task that was only shown in a manual run counts as unfinished", async () => {
  const site = await openSite();
  await site.begin("roll db --while-down change --manual");
  await site.pass(20_000);
  await site.byHand("b", "stop");
  await site.pass(60_000);
  expect(await site.exits(0, "why db")).toContain("/opt/change");
  await site.exits(0, "abort db");
  expect(await site.exits(3, "start db --yes")).toContain("task-unfinished");
  expect(await site.exits(0, "plan roll db --undo db.1")).toContain("/opt/undo-change");
});

test("a task that is open at a restore counts as unfinished, and can be undone", async () => {
  const site = await openSite();
  const task = Promise.withResolvers();
  site.tasks.perform = () => task.promise;
  await site.begin("roll db --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  const { controller } = site.fleet;
  controller.stop();
  site.stage.witness.noteRestore();
  controller.restore = { id: "r1", who: "ann", takenMs: 0, epoch: 1 };
  controller.start();
  await site.stage.pass(40_000);
  expect(await site.exits(3, "start db --yes")).toContain("task-unfinished");
  site.tasks.perform = () => 0;
  task.resolve(1);
  await site.pass(10_000);
  await site.exits(0, "abort db.1 --undo");
  await site.exits(0, "status --check");
});

test("a task that only the hosts' ledgers know holds its node, until a person closes it", async () => {
  const site = await openSite();
  site.failTask(1);
  await site.carryOut("roll db --while-down change");
  await site.pass(40_000);
  const known = site.office().cluster("db");
  const { agents } = site.office().observations;
  const clusterRecord = addLostRuns(
    EMPTY_CLUSTER_RECORD,
    known,
    { id: agents.get("b")?.heartbeat.journal ?? "", newest: 0 },
    agents,
  );
  expect(listUnfinished({ ...known, clusterRecord }, { effect: "blocksStart" })).toMatchObject([
    { job: "db.1", nodes: ["b"] },
  ]);

  const whole = readFleetState(site.office());
  const now = { ...(whole.readCluster("db") as ClusterNow), clusterRecord, runs: [] };
  const fleet = { ...whole, readCluster: () => now };
  const [next] = listNextSteps(fleet, now, (request) => evaluateRequest(fleet, request, 0));
  expect(next).toMatchObject({
    command: expect.stringContaining("--accept db.1"),
    says: expect.stringContaining("by hand first"),
  });
});

test("the hosts remember an aborted change for a journal that lacks it, until the next run ends", async () => {
  const site = await openSite();
  const listEntries = async () => {
    await site.pass(40_000);
    const known = site.office().cluster("db");
    const { agents } = site.office().observations;
    const clusterRecord = addLostRuns(
      EMPTY_CLUSTER_RECORD,
      known,
      { id: agents.get("b")?.heartbeat.journal ?? "", newest: 0 },
      agents,
    );
    return listUnfinished({ ...known, clusterRecord }, { kind: "half-changed" });
  };
  await site.begin("roll db --while-down change --no-canary");
  await site.until(() => site.commands().includes("b start"));
  await site.exits(0, "abort db.1");
  expect(await listEntries()).toMatchObject([{ job: "db.1", nodes: ["b"] }]);
  await site.carryOut("resume db");
  expect(await listEntries()).toEqual([]);
});

test.for([
  ["--before", ["a", "b", "c"]],
  ["--while-down", ["a", "c"]],
] as const)("a patch leaves out the host whose task under %s has failed and was skipped", async ([flag, running]) => {
  const site = await openSite({ tasks: { change: {}, verify: {} } });
  const patched: string[] = [];
  site.stage.world.runOnHost = async (host) => Number(patched.push(host) < 0);
  site.failTask(1);
  await site.carryOut(`patch db ${flag} change --after verify --reboot never`);
  await site.exits(0, "skip db.1 b --reason later");
  await site.settle();
  expect(site.tasks.begun.filter((line) => line.startsWith("b "))).toHaveLength(1);
  expect(patched).not.toContain("b");
  expect(site.listRunning()).toEqual(running);
  if (flag === "--before") expect([patched, site.commands().includes("b stop")]).toEqual([["c", "a"], false]);
  await site.exits(flag === "--before" ? 0 : 1, "status --check");
});

test("a patch asks before its last task for the whole cluster, if a host was skipped", async () => {
  const site = await openSite({ tasks: { finalize: { once: true } } });
  site.stage.world.runOnHost = async (host) => Number(host === "b");
  await site.carryOut("patch db --after finalize --reboot never");
  await site.exits(0, "skip order.1 b --reason later");
  await site.settle();
  expect(await site.exits(0, "why db")).toContain("the change has skipped b");
  expect(site.tasks.begun).toEqual([]);
  await site.exits(0, "resume db --override nodes-skipped");
  await site.exits(0, "watch order.1");
  expect(site.tasks.begun).toHaveLength(1);
});

test("a patch runs its task only for the clusters that were named", async () => {
  const site = await openSharedSite();
  await site.carryOut("patch db --before change --reboot never");
  expect([...site.tasks.changes].sort()).toEqual(["db-a change", "db-b change", "db-c change"]);
  expect(site.world.patched).toHaveLength(3);
});

test.for(["ocient", "singlestore", "patroni"] as const)(
  "%s: the roll of a stopped cluster is refused",
  async (product) => {
    const site = await openSite({ product });
    await site.carryOut("stop db");
    expect(await site.exits(3, "roll db --yes")).toContain("muster start db");
    expect(site.listRunning()).toEqual([]);
  },
);

test("Ocient: a roll starts no Foundation node while the administrators are down", async () => {
  const site = await buildSite({ product: "ocient" });
  for (const node of ["a1", "a2", "f1"]) await site.byHand(node, "kill-rolehostd");
  await site.pass(60_000);
  expect(await site.exits(3, "roll db --nodes f1 --yes")).toContain(
    "f1 needs a majority of the declared administrators ready",
  );
});
