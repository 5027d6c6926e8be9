/** Work on SingleStore goes on while its master is stopped. No other node comes online without it, and it reports what a roll needs. */

import { expect, test } from "vitest";
import { readFleetState } from "../../../controller/api/messages/next-steps.ts";
import { listStarts } from "../../../controller/health/advice/bring-back.ts";
import { completeAdvice, readAdvice } from "../../simulation/advised-person.ts";
import { type HistorySite, openHistorySite } from "../../simulation/histories/history-site.ts";

const tasks = { change: { undo: ["/opt/undo-change"] } };

async function rebootHosts(site: HistorySite, nodes: string[]) {
  for (const node of nodes) {
    site.stage.world.killed?.(node);
    site.stage.world.revived?.(node);
  }
  await site.pass(40_000);
  expect(site.listRunning()).toEqual(["l1", "l2"]);
}

/** No advised command may be refused, or pause. */
async function followAdvice(site: HistorySite) {
  for (let step = 0; step < 4; step += 1) {
    const advice = readAdvice((await site.muster("status")).out);
    if (!advice) break;
    await site.exits(130, completeAdvice(advice)).then(site.settle);
    expect(site.office().openRuns(null), advice).toEqual([]);
  }
  await site.exits(0, "status --check");
  expect(site.listRunning()).toEqual(["m1", "c1", "l1", "l2"]);
}

/** Aborts the undo of a restart when this node gets its stop. */
async function abortUndoAt(site: HistorySite, node: string) {
  await site.carryOut("restart db --while-down change");
  const aborted = Promise.withResolvers<unknown>();
  site.stage.witness.onEvent.add((log, _n, event) => {
    if (log === "db.2" && event.type === "command-issued" && event.node === node && event.action === "stop-node")
      aborted.resolve(site.muster("abort db"));
  });
  await site.carryOut("restart db --undo db.1");
  await aborted.promise;
  await site.pass(40_000);
}

const countUndos = (site: HistorySite) => site.commands().filter((line) => line.includes("undo.change")).length;

test("an undo whose restart was aborted after the aggregators had stopped does not go on as a roll", async () => {
  const site = await openHistorySite({ product: "singlestore", tasks });
  await abortUndoAt(site, "c1");
  expect(site.listRunning()).toEqual(["l1", "l2"]);
  expect(await site.exits(3, "roll db --undo db.1 --yes --detach")).toContain("without m1, which manages");
  await site.exits(0, "resume db --yes");
  expect(countUndos(site)).toBe(4);
});

test("without replicas, an undo does not go on as a roll that begins with the stopped master", async () => {
  const site = await openHistorySite({ product: "singlestore", tasks, options: { redundancy: 1 } });
  await abortUndoAt(site, "m1");
  expect(site.listRunning()).toEqual(["c1", "l1", "l2"]);
  expect(await site.exits(3, "roll db --undo db.1 --yes --detach")).toContain("holds the only copy");
  await site.exits(0, "resume db --yes");
  expect(countUndos(site)).toBe(4);
});

test("if the master stops after the child's task has failed, the advice works", async () => {
  const site = await openHistorySite({ product: "singlestore", tasks });
  site.failTask(3);
  await site.carryOut("roll db --while-down change");
  await site.exits(0, "abort db").then(site.settle);
  await rebootHosts(site, ["m1"]);
  await followAdvice(site);
});

test("if the master stops after the patch of the child's host has failed, the advice works", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  site.stage.world.runOnHost = async () => 1;
  await site.carryOut("patch db --hosts c1,m1 --reboot never");
  await site.exits(0, "abort order.1").then(site.settle);
  site.stage.world.runOnHost = async () => 0;
  await rebootHosts(site, ["m1"]);
  await followAdvice(site);
});

test("no start is advised without a stopped master whose drain has not finished", async () => {
  const site = await openHistorySite({ product: "singlestore", tasks: { backup: { once: true } } });
  site.failTask(1);
  await site.carryOut("patch db --hosts m1 --reboot never --before backup");
  await site.exits(0, "abort order.1").then(site.settle);
  await site.apply(site.stage.scene.text.replace(/ {2}l2:.*\n/, ""));
  await site.carryOut("stop db --within 5m");
  await site.apply(site.stage.scene.text);
  await site.pass(30_000);
  expect(site.listRunning()).toEqual(["l2"]);
  const now = readFleetState(site.office()).readCluster("db") ?? expect.unreachable();
  expect(listStarts(now).map(({ options }) => options.without)).toEqual([[]]);
  await followAdvice(site);
});

test("the master and a child on one host come back together", async () => {
  const nodes = {
    m1: { roles: ["master-aggregator"], id: "AAAAAAAAAA" },
    c1: { roles: ["child-aggregator"], host: "m1", port: 3307, id: "BBBBBBBBBB" },
    c2: ["child-aggregator"],
    l1: ["leaf"],
    l2: ["leaf"],
  };
  const site = await openHistorySite({ product: "singlestore", nodes });
  await site.carryOut("host drain m1");
  expect(site.listRunning()).toEqual(["c2", "l1", "l2"]);
  await site.carryOut("host return m1");
  await site.exits(0, "status --check");
});
