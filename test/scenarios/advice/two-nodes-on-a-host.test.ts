/** SingleStore's master shares its host with a leaf, which only the master can detach and attach. */

import { expect, test } from "vitest";
import { readFleetState } from "../../../controller/api/messages/next-steps.ts";
import { listStarts } from "../../../controller/health/advice/bring-back.ts";
import { completeAdvice, readAdvice } from "../../simulation/advised-person.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";

const nodes = {
  m1: { roles: ["master-aggregator"], id: "AAAAAAAAAA" },
  c1: ["child-aggregator"],
  l1: { roles: ["leaf"], host: "m1", port: 3307, id: "BBBBBBBBBB" },
  l2: ["leaf"],
};

async function abortPatch(failing: "task" | "patch") {
  const site = await openHistorySite({ product: "singlestore", nodes });
  if (failing === "task") site.failTask(2);
  site.stage.world.runOnHost = async () => 1;
  await site.carryOut("patch db --hosts m1 --reboot never --while-down change");
  await site.exits(0, "abort order.1").then(site.settle);
  site.stage.world.runOnHost = async () => 0;
  expect(site.listRunning()).toEqual(["c1", "l2"]);
  return site;
}

test.for(["task", "patch"] as const)("after a failed %s, the resume starts the master first", async (failing) => {
  const site = await abortPatch(failing);
  await site.carryOut("resume db");
  expect(site.commands().filter((line) => line.endsWith("start-node"))).toEqual(["m1 start-node", "l1 start-node"]);
  await site.exits(0, "status --check");
});

test.for(["task", "patch"] as const)(
  "after a failed %s, the advice works if only the leaf runs again",
  async (failing) => {
    const site = await abortPatch(failing);
    void site.stage.world.run("l1", "start-node", ["memsqlctl", "start-node", "--memsql-id", nodes.l1.id, "--yes"]);
    await site.pass(40_000);
    expect(site.listRunning()).toContain("l1");
    for (let step = 0; step < 4; step += 1) {
      const advice = readAdvice((await site.muster("status")).out);
      if (advice) await site.muster(completeAdvice(advice)).then(site.settle);
      expect(
        site
          .office()
          .jobs.all()
          .map(({ status }) => status.is),
      ).not.toContain("paused");
    }
    await site.exits(0, "status --check");
  },
);

test("no start without the master is offered for a leaf that is detached", async () => {
  const site = await abortPatch("patch");
  site.stage.world.killed?.("l2");
  site.stage.world.revived?.("l2");
  await site.pass(40_000);
  const now = readFleetState(site.office()).readCluster("db") ?? expect.unreachable();
  // After a restore, every leaf may be detached.
  const debts = now.clusterRecord.debts.flatMap((debt) => [debt, { ...debt, node: "l2" }]);
  // Without a master that is seen stopped, none is offered in any case.
  const unseen = now.nodes.map((one) => (one.node === "m1" ? { ...one, isNow: "unknown" as const } : one));
  const listLeftOut = (clusterRecord: typeof now.clusterRecord) =>
    listStarts({ ...now, nodes: unseen, clusterRecord }).map(({ options }) => options.without.length);
  expect(listLeftOut(now.clusterRecord)).toEqual([0, 2]);
  expect(listLeftOut({ ...now.clusterRecord, debts })).toEqual([0]);
});

async function stopAllButChild() {
  const site = await openHistorySite({ product: "singlestore", nodes });
  await site.apply(site.stage.scene.text.replace(/ {2}c1:.*\n/, ""));
  await site.carryOut("stop db --within 5m");
  await site.apply(site.stage.scene.text);
  await site.pass(30_000);
  expect(site.listRunning()).toEqual(["c1"]);
  return site;
}

test("a patch does not start the master with the leaf of its host while another leaf is stopped", async () => {
  const site = await stopAllButChild();
  expect(await site.exits(3, "patch db --hosts m1,l2 --reboot never --yes --detach")).toContain(
    "m1 would start before these leaves are seen recovered: l2",
  );
});

test.for(["refused", "failed"])("after a %s return, the advice is to start the stopped nodes", async (how) => {
  const site = await stopAllButChild();
  const { world } = site.stage;
  // The package starts the servers of its host.
  world.runOnHost = async () => {
    for (const node of ["l1", "m1"] as const)
      await world.run(node, "start-node", ["memsqlctl", "start-node", "--memsql-id", nodes[node].id, "--yes"]);
    return 0;
  };
  const waiver = how === "failed" ? " --override leaves-missing:m1" : "";
  await site.carryOut(
    `patch db --hosts m1,l2 --reboot never --override out-of-order:m1 --override leaves-first:m1${waiver} --reason test`,
  );
  if (how === "failed") await site.exits(0, `abort ${site.office().runs("db")[0]?.id}`).then(site.settle);
  expect(readAdvice((await site.muster("why order.2")).out)).toMatch(/^start db/);
});

test("if the master's drained host has booted while the other leaf is stopped, the advice brings every node back", async () => {
  const site = await openHistorySite({ product: "singlestore", nodes });
  await site.carryOut("host drain m1");
  await site.cutPower(["l2"], 40_000);
  for (const node of ["l1", "m1"] as const)
    void site.stage.world.run(node, "start-node", ["memsqlctl", "start-node", "--memsql-id", nodes[node].id, "--yes"]);
  await site.pass(40_000);
  expect(await site.exits(3, "host return m1 --yes")).toContain("leaves-missing");
  for (let step = 0; step < 2; step += 1) {
    await site
      .muster(completeAdvice(readAdvice((await site.muster("status")).out) ?? "host return m1"))
      .then(site.settle);
    expect(site.office().openRuns(null)).toEqual([]);
  }
  expect([await site.drained(), site.listRunning()]).toEqual([[], ["m1", "c1", "l1", "l2"]]);
});
