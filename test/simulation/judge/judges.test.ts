/** What a judge excuses is narrow: the same bug is caught right beside each excuse. */
import { expect, test } from "vitest";
import { nightBugs } from "../bugs/bugs.ts";
import { sound } from "../bugs/flaws.ts";
import { powerBugs } from "../bugs/power-bugs.ts";
import { PatchDesk } from "../cases/patch-desk.ts";
import { dice } from "../kernel/dice.ts";
import { SharedHosts, writeSharedCluster } from "../nights/shared-hosts.ts";
import { NightJudge } from "./night.ts";
import { PowerJudge } from "./power.ts";

const hosts = ["h1", "h2", "h3"];
const spans = [{ opensMs: 0, closesMs: Number.POSITIVE_INFINITY }];
const CLUSTERS = [
  { name: "db", product: "patroni", hosts, needs: ["store"], spans },
  { name: "store", product: "etcd", hosts, spans },
];

async function applyClusters(flaws = sound) {
  const world = new SharedHosts(CLUSTERS, { dice: dice(1), controllers: 1, flaws });
  const desk = new PatchDesk(world.stage);
  for (const cluster of CLUSTERS) await desk.apply(writeSharedCluster(cluster));
  const carryOut = async (verb: string, options: object, clusters: string[] = []) => {
    expect(await desk.start(clusters, options, verb)).toEqual([]);
    await desk.until(() => world.stage.leader?.office?.orders.all()[0]?.life.is !== "running");
  };
  return { world, carryOut, listFaults: () => world.stage.witness.faults.join("\n") };
}

async function recoverFromPowerLoss(bug: string) {
  const staged = await applyClusters(nightBugs[bug]);
  const { stage, startsAtBoot } = staged.world;
  const judge = new NightJudge(staged.world, CLUSTERS);
  startsAtBoot.add("h1");
  judge.notePowerLoss("h1");
  stage.hosts.get("h1")?.losePower(5_000);
  await stage.pass(15_000);
  judge.noteRecoveries();
  await stage.pass(75_000);
  return { ...staged, judge };
}

test("an earlier loss of power does not excuse two drained hosts", async () => {
  const { judge, carryOut, listFaults } = await recoverFromPowerLoss("admit-a-second-drain");
  for (const host of ["h1", "h2"]) {
    await carryOut("drain", { hosts: [host] });
    judge.lend(host);
  }
  expect(listFaults()).toContain("h1 and h2 of store are drained together");
});

test("an earlier loss of power excuses neither a wrong order nor a host that is left down", async () => {
  const { judge, carryOut, listFaults } = await recoverFromPowerLoss("drain-the-needed-first");
  await carryOut("drain", { hosts: ["h1"] });
  expect(listFaults()).toContain("store-h1 was stopped under db-h1");
  judge.judgeRest();
  expect(listFaults()).toContain("h1 is left down");
});

test("a fault does not excuse a cluster that is down without a paused restart", async () => {
  const { world, listFaults } = await applyClusters(powerBugs["stop-at-takeover"]);
  const judge = new PowerJudge(world, CLUSTERS);
  judge.isCalm = false;
  world.stage.leader?.kill();
  await world.stage.clock.until(() => hosts.every((host) => world.isStopped(`db-${host}`)), 120_000);
  judge.judgeEnd();
  expect(listFaults()).toContain("db-h1,db-h2,db-h3 stayed down");
});

test("a false account is caught, however its verdict is worded", async () => {
  const { world, carryOut, listFaults } = await applyClusters(powerBugs["report-everything-stopped"]);
  new PowerJudge(world, CLUSTERS).hasPowerFailed = true;
  await carryOut("stop", { withinMs: 600_000, unattended: true }, ["db"]);
  expect(listFaults()).toContain("is not true of store-h1");
});
