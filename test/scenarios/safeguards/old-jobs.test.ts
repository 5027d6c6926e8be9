/** What a job has left stays known, and its advice is accepted, however many other jobs have followed. */
import { expect, test } from "vitest";
import { JOBS_REMEMBERED } from "../../../controller/store/jobs/job-projection.ts";
import { RUNS_REMEMBERED } from "../../../controller/store/projection.ts";
import { stageSharedHosts } from "../../simulation/cases/patch-desk.ts";
import { SimPowerDevices } from "../../simulation/hosts/power-devices.ts";
import { wrapStage } from "../drain/virtual-cli.ts";
import { attachSite } from "../unfinished/site.ts";

const LIMIT = { timeout: 120_000 };

async function openBusySite() {
  const { world } = await stageSharedHosts(
    [
      { name: "db", product: "patroni", hosts: ["a", "b", "c"] },
      { name: "other", product: "etcd", hosts: ["x"] },
    ],
    1,
    (stage) => void new SimPowerDevices(stage),
  );
  const site = await attachSite(wrapStage(world.stage), { change: {} });
  return {
    ...site,
    world,
    async runOtherJobs() {
      for (let count = 0; count <= JOBS_REMEMBERED; count += 1) await site.carryOut("stop other --within 10m");
      await site.pass(40_000);
    },
    readAdvice: async () =>
      /^ +muster (.+)$/m.exec((await site.exits(0, "status db")).split("Needs a person")[1] ?? "")?.[1],
  };
}

test.each(["", " --outage db"])("an unfinished patch%s can be resumed after 50 other jobs", LIMIT, async (flag) => {
  const site = await openBusySite();
  site.world.failsOnce.add("c");
  await site.carryOut(`patch db --reboot never${flag}`);
  await site.exits(0, "abort order.1");
  await site.runOtherJobs();
  expect(await site.readAdvice()).toBe("resume db");
  await site.carryOut("resume db");
  await site.exits(0, "status db --check");
  expect([...new Set(site.world.patched)].sort()).toEqual(["a", "b", "c"]);
  expect(site.office().jobs.all()).toHaveLength(JOBS_REMEMBERED);
});

test("hosts that Muster has switched off raise no alarm after 50 other jobs", LIMIT, async () => {
  const site = await openBusySite();
  await site.carryOut("stop db --power-off");
  for (const host of ["a", "b"]) site.stage.hosts.get(host)?.switchOn(1_000);
  await site.pass(60_000);
  await site.carryOut("stop db --within 10m --without db-c");
  await site.runOtherJobs();
  expect(site.office().jobs.find("order.1")).toBeUndefined();
  const [db] = (await site.session.call("GetStatus", { cluster: "db" })).clusters;
  expect(db?.health?.hostsOff).toMatchObject([{ host: "c", job: "order.1" }]);
  await site.exits(0, "status db --check");
});

test("a half done task can be resumed after 50 other runs of its cluster", LIMIT, async () => {
  const site = await openBusySite();
  site.failTask(1);
  await site.carryOut("roll db --nodes db-c --while-down change");
  await site.exits(0, "abort db");
  await site.settle();
  for (let count = 0; count < RUNS_REMEMBERED; count += 1) await site.carryOut("start db --without db-c");
  await site.pass(40_000);
  expect(await site.readAdvice()).toBe("resume db.1");
  await site.carryOut("resume db.1");
  expect(await site.exits(0, "status db")).toMatch(/ up +3\/3/);
  expect(site.tasks.begun).toHaveLength(2);
});
