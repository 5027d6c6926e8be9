/** Each excuse of reboots covers its own cause, and not a deliberate bug right beside it. */

import { expect, test } from "vitest";
import { attentionNow } from "../../../controller/api/messages/status-message.ts";
import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import { sound } from "../bugs/flaws.ts";
import { rebootBugs } from "../bugs/reboot-bugs.ts";
import { PatchDesk } from "../cases/patch-desk.ts";
import { AutostartJudge } from "../judge/autostart.ts";
import { dice } from "../kernel/dice.ts";
import { loadProduct } from "../products/all.ts";
import { ModelHosts } from "../products/model-hosts.ts";
import { Stage } from "../stage.ts";
import { findExcuse } from "../storm/judges/harm.ts";

async function setStage(product: string, controllers = 1, flaws = sound) {
  const model = await loadProduct(product);
  const stage = new Stage({ model, scene: model.measured, dice: dice(1), controllers, flaws, looksOnBeat: true });
  const { world, witness } = stage;
  if (!(world instanceof ModelHosts)) throw new TypeError("not a model");
  world.inStorm = true;
  const judge = new AutostartJudge(stage);
  return {
    ...{ stage, world, judge },
    reboot(...nodes: string[]) {
      for (const node of nodes) world.killed(node);
      for (const node of nodes) world.revived(node);
    },
    async runCommand(node: string, action: string) {
      const id = stage.scene.declared.nodes.find(({ name }) => name === node)?.id ?? "";
      void world.call(node, "memsqlctl", action, "--memsql-id", id, "--yes");
      await stage.pass(15_000);
    },
    judgeEnd(alarms: Parameters<AutostartJudge["judgeEnd"]>[0] = []) {
      for (const { harm, message } of world.harms) witness.fault(`harm: ${harm}: ${message}`);
      judge.judgeEnd(alarms, null);
      return { faults: witness.faults.join("\n"), excuses: [...new Set(witness.excuses.map(({ name }) => name))] };
    },
  };
}

test("a leaf's crash excuses its failover, but not that of a stop soon after it", async () => {
  const { reboot, runCommand, judgeEnd } = await setStage("singlestore");
  reboot("l1");
  await runCommand("l1", "start-node");
  expect(judgeEnd()).toEqual({ faults: "", excuses: ["leaf-crashed"] });
  reboot("l2");
  await runCommand("l2", "start-node");
  await runCommand("l1", "stop-node");
  expect(judgeEnd().faults).toMatch(/harm: (failover|database-offline): .* l1 went away/);
});

test.each([true, false])("a unit starts the master too early, and the site has enabled it: %s", async (isOfSite) => {
  const { stage, world, reboot, judgeEnd } = await setStage("singlestore");
  if (isOfSite) world.fault("m1:autostart");
  else world.world.hosts.m1 = { autostart: true };
  reboot("m1", "l1");
  await stage.pass(15_000);
  const { faults, excuses } = judgeEnd();
  expect([excuses.includes("unit-came-first"), faults.includes("harm: ")]).toEqual([isOfSite, !isOfSite]);
});

test.each([
  { isOrdered: false, isHeld: false, isExcused: true, isHarm: false },
  { isOrdered: true, isHeld: false, isExcused: false, isHarm: true },
  { isOrdered: true, isHeld: true, isExcused: false, isHarm: false },
])("an enabled unit excuses only a boot that Muster did not order: %o", async ({ isOrdered, isHeld, ...wanted }) => {
  const { stage, world, judgeEnd } = await setStage("singlestore");
  world.fault("m1:autostart");
  for (const node of ["m1", "l1"]) world.killed(node);
  await stage.pass(60_000);
  for (const node of ["m1", "l1"]) stage.world.revived?.(node, { isOrdered, isHeld: () => isHeld });
  await stage.pass(15_000);
  const { faults, excuses } = judgeEnd();
  expect({ isExcused: excuses.includes("unit-came-first"), isHarm: faults.includes("harm: ") }).toEqual(wanted);
});

test.each([
  { named: "l1 and l2", isExcused: true },
  { named: "l1", isExcused: false },
  { named: "nobody", isExcused: false },
])("an aggregator starts before two leaves that are left out, and the plan has named $named", (row) => {
  const harm = {
    harm: "child-started-before-leaves-recovered",
    node: "c1",
    message: "c1 before l1, l2 had recovered",
    atMs: 0,
  };
  const run = {
    away: ["l1", "l2"],
    told: [{ codes: ["ahead-of-order"], text: `Risk: c1 starts before ${row.named}.` }],
    shortcuts: undefined,
    undeclared: [],
    wasStopping: [],
    lacksMembers: false,
  };
  expect(findExcuse(harm, run, ["m1", "c1", "l1", "l2"])).toBe(row.isExcused ? "person-was-told" : null);
});

test.each([
  { next: "writer", bug: "none", faults: /^$/, excuses: [] },
  { next: "writer", bug: "forget-what-ran", faults: /liveness: nothing keeps/, excuses: [] },
  { next: "standby", bug: "none", faults: /^$/, excuses: ["boot-record-lost"] },
  { next: "standby", bug: "no alarm", faults: /silence: /, excuses: [] },
])("NATS loses the boot records in a blackout, and the $next leads next; bug: $bug", async (row) => {
  const { stage, judgeEnd } = await setStage("etcd", 2, rebootBugs[row.bug]);
  await new PatchDesk(stage).apply(`${stage.scene.text}autostart: true\n`);
  await stage.pass(50_000);
  const next = stage.controllers.find((one) => (one === stage.leader) === (row.next === "writer"));
  for (const one of stage.controllers) one.stop();
  for (const host of stage.hosts.values()) host.losePower(5_000);
  while (stage.nats.last(JOURNAL_STREAM, "muster.journal.db.boots.1")) stage.nats.loseTail(JOURNAL_STREAM, 1);
  next?.start();
  await stage.pass(90_000);
  const alarms = attentionNow(next?.office ?? expect.unreachable(), 0);
  expect(judgeEnd(row.bug === "no alarm" ? [] : alarms)).toEqual({
    faults: expect.stringMatching(row.faults),
    excuses: row.excuses,
  });
});

test.each([
  { boots: 6, faults: /^$/, excuses: ["host-keeps-rebooting"] },
  { boots: 5, faults: /liveness: nothing keeps member1/, excuses: [] },
])("a node is down after $boots boots of its host in a row", async (row) => {
  const { stage, world, judgeEnd } = await setStage("etcd");
  await new PatchDesk(stage).apply(`${stage.scene.text}autostart: true\n`);
  await stage.pass(50_000);
  for (let left = row.boots; left > 0; left -= 1) {
    for (const host of left > 1 ? ["member1"] : ["member1", "member2"]) stage.hosts.get(host)?.losePower(5_000);
    await stage.pass(90_000);
  }
  world.killed("member1");
  expect(judgeEnd(attentionNow(stage.leader?.office ?? expect.unreachable(), 0))).toEqual({
    faults: expect.stringMatching(row.faults),
    excuses: row.excuses,
  });
});
