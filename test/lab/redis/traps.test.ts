/** In each situation the ordinary way does harm, and Muster does not. */
import { afterAll, expect, test } from "vitest";
import { untilItWrites } from "../three-nodes/judge.ts";
import { until } from "../until.ts";
import {
  countLost,
  database,
  flavor,
  hosts,
  limit,
  REFUSED,
  recreate,
  runMuster,
  runOnAll,
  runShell,
  signalWriter,
} from "./scene.ts";

const { unit } = database;
const UNITS = database.units.join(" ");
const DATA = `/var/lib/${flavor}`;

afterAll(() => recreate(), limit.timeout);

test("SENTINEL FAILOVER loses writes; a roll loses none, and respects replica-priority 0", limit, async () => {
  await recreate();
  await runShell("red-1", "lab-cli -p 26379 SENTINEL FAILOVER mymaster");
  await until("red-1 is demoted", limit.timeout, async () => (await database.leader(hosts)) !== "red-1");
  expect(await countLost()).toBeGreaterThan(0);

  await recreate("appendonly yes\nreplica-priority 0");
  expect(await runMuster("roll sessions --yes", REFUSED)).toContain("a replica that can take over");
  await runShell("red-3", "lab-cli CONFIG SET replica-priority 100; lab-cli CONFIG REWRITE");
  await runMuster("roll sessions --yes");
  expect(await countLost()).toBe(0);
  expect(await database.leader(hosts)).toBe("red-3");
});

test("a killed master that starts again wipes its replicas; Muster starts from a replica", limit, async () => {
  const killMaster = async () => {
    await recreate("appendonly no");
    await runShell("red-1", "lab-cli SAVE");
    await untilItWrites(hosts);
    await signalWriter("STOP");
    // However slow this machine is, the master comes back before a failover.
    await runOnAll("lab-cli -p 26379 SENTINEL SET mymaster down-after-milliseconds 900000");
    await runShell("red-1", `systemctl kill -s KILL ${unit}`);
  };
  await killMaster();
  expect(await countLost()).toBeGreaterThan(0);

  const dropIn = `/run/systemd/system/${unit}.service.d/lab.conf`;
  await hosts.write("red-1", dropIn, "[Service]\nRestart=no\n");
  await runShell("red-1", "systemctl daemon-reload");
  await killMaster();
  await runShell("red-1", `rm ${dropIn}; systemctl daemon-reload`);
  expect(await runMuster("start sessions --yes -o wide", REFUSED)).toContain("replicas-run");
  await runMuster("stop sessions --yes");
  await runMuster("start sessions --yes");
  expect(await countLost()).toBe(0);
  await signalWriter("CONT");
  await runMuster("restart sessions --yes");
  expect(await countLost()).toBe(0);
});

test("without persistence a restart loses everything; Muster refuses it, and rolls", limit, async () => {
  await recreate('save ""');
  expect(await runMuster("stop sessions --yes", REFUSED)).toMatch(/red-1(, red-\d)*:? would lose its data/);
  await runMuster("roll sessions --yes");
  expect(await countLost()).toBe(0);

  await runOnAll(`systemctl stop ${UNITS}`);
  await database.revive(hosts);
  expect(await countLost()).toBeGreaterThan(0);
});

test("a master with a replaced disk wipes its replicas; Muster starts the one that is named", limit, async () => {
  await recreate();
  await signalWriter("STOP");
  await runMuster("stop sessions --yes");
  await runShell("red-1", `rm -r ${DATA}/*`);
  expect(await runMuster("start sessions --yes", REFUSED)).toMatch(/its copy is empty.*--leader red-[23]/);
  await runMuster("start sessions --leader red-2 --override data-missing:red-1 --yes");
  await signalWriter("CONT");
  await untilItWrites(hosts);
  expect(await countLost()).toBe(0);

  await runOnAll(`systemctl stop ${UNITS}`);
  await runShell("red-2", `rm -r ${DATA}/*`);
  await database.revive(hosts);
  expect(await countLost()).toBeGreaterThan(0);
});

test("a master whose disk forgot its last writes takes them from its replicas; Muster refuses it", limit, async () => {
  // The lab's disks forget nothing, so the master's files are put back to an earlier moment.
  const forgetWrites = async () => {
    await recreate();
    await runShell("red-1", `cp -a ${DATA}/appendonlydir ${DATA}/synced`);
    await untilItWrites(hosts);
    await signalWriter("STOP");
    await runOnAll(`systemctl stop ${UNITS}`);
    await runShell("red-1", `cd ${DATA}; rm -r appendonlydir; mv synced appendonlydir`);
  };
  await forgetWrites();
  await database.revive(hosts);
  expect(await countLost()).toBeGreaterThan(0);

  await forgetWrites();
  expect(await runMuster("start sessions --yes", REFUSED)).toMatch(
    /red-1 (lacks writes at the end|may have lost its last writes)/,
  );
  await runMuster("start sessions --leader red-2 --override not-last-master --override leader-behind --yes");
  expect(await countLost()).toBe(0);
});

test("a server that cannot save does not exit; Muster refuses to stop it", limit, async () => {
  await recreate("appendonly no");
  await runShell("red-1", `rm -f ${DATA}/dump.rdb; mkdir ${DATA}/dump.rdb; lab-cli BGSAVE`);
  await runShell("red-1", "until lab-cli INFO | grep -q bgsave_status:err; do sleep 0.2; done");
  expect(await runMuster("stop sessions --yes", REFUSED)).toContain("red-1 cannot save its data");
  expect(await runShell("red-1", "lab-cli SHUTDOWN 2>&1 || :")).toContain("Errors trying to SHUTDOWN");
});
