/** What a judge excuses is narrow: the same bug is caught right beside each excuse. */
import { expect, test } from "vitest";
import { sound } from "../bugs/flaws.ts";
import { powerBugs } from "../bugs/power-bugs.ts";
import { PatchDesk } from "../cases/patch-desk.ts";
import { SharedHosts, writeSharedCluster } from "../cases/shared-hosts.ts";
import { SimUpsd } from "../controllers/upsd.ts";
import { dice } from "../kernel/dice.ts";
import { PowerJudge } from "./power.ts";

const hosts = ["h1", "h2", "h3"];
const CLUSTERS = [
  { name: "db", product: "patroni", hosts, needs: ["store"] },
  { name: "store", product: "etcd", hosts },
];

async function applyClusters(flaws = sound) {
  const world = new SharedHosts(CLUSTERS, { dice: dice(1), controllers: 1, flaws });
  const desk = new PatchDesk(world.stage);
  for (const cluster of CLUSTERS) await desk.apply(writeSharedCluster(cluster));
  const carryOut = async (verb: string, options: object, clusters: string[] = []) => {
    expect(await desk.start(clusters, options, verb)).toEqual([]);
    await desk.until(() => world.stage.leader?.office?.jobs.all()[0]?.status.is !== "running");
  };
  return { world, carryOut, listFaults: () => world.stage.witness.faults.join("\n") };
}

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
  await carryOut("stop", { withinMs: 600_000, origin: { is: "unattended" } }, ["db"]);
  expect(listFaults()).toContain("is not true of store-h1");
});

test.each([
  { bug: "give-up-after-takeover", faults: [expect.stringContaining("db-h1,db-h2,db-h3 stayed down")] },
  { bug: "skip-rebooted-host", faults: expect.arrayContaining([expect.stringContaining("db-h3")]) },
  { bug: "no bug", faults: [] },
])("neither an earlier crash nor a report excuses what an outage leaves down: $bug", async ({ bug, faults }) => {
  const cluster = { name: "db", product: "etcd", hosts };
  const world = new SharedHosts([cluster], {
    dice: dice(1),
    controllers: 1,
    looksOnBeat: true,
    flaws: powerBugs[bug] ?? sound,
  });
  const { stage } = world;
  const [upsd, desk] = [new SimUpsd(stage.controllers, { onlineFor: "5s" }), new PatchDesk(stage)];
  const judge = Object.assign(new PowerJudge(world, [cluster]), { isCalm: false, hasPowerFailed: true });
  await desk.apply(writeSharedCluster(cluster));
  await desk.call(({ ups }) => ups.arm("ann", "a test"));
  world.startsAtBoot.add("h3");
  judge.noteCrash("h3");
  stage.hosts.get("h3")?.losePower(5_000);
  stage.leader?.kill();
  await stage.pass(60_000);
  upsd.status = "OB LB";
  await stage.pass(30_000);
  upsd.status = "OL";
  expect(await stage.clock.until(() => judge.outages === 1, 120_000)).toBe(true);
  judge.judgeEnd();
  expect(stage.witness.faults).toEqual(faults);
});
