/** What a task does to etcd's unit, and what becomes of a hold. */

import { expect, onTestFinished, test } from "vitest";
import { REPOSITORY } from "../hosts.ts";
import { packageFiles, packagesOf } from "../muster-packages.ts";
import { expectNoLoss } from "../three-nodes/changes.ts";
import { listHolds, runOnAll } from "../three-nodes/package-upgrade.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { sharedCluster } from "../three-nodes/shared-cluster.ts";
import { installTask } from "../three-nodes/tasks.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
const hosts = sharedCluster(database);
const LONG = { deadlineMs: 120_000 };
const DROP_INS = "/etc/systemd/system/etcd.service.d";
const setVariable = (value: string): string =>
  `mkdir -p ${DROP_INS}; printf '[Service]\\nEnvironment=LAB_MARK=${value}\\n' >${DROP_INS}/mark.conf`;

test.for(["--while-down", "--before"])("what a task under %s writes into the unit is in force", LIMIT, async (flag) => {
  await installTask(hosts, database, setVariable(flag));
  onTestFinished(async () => void (await runOnAll(hosts, database, `rm -r ${DROP_INS}; systemctl daemon-reload`)));
  await expectExit(hosts, 0, `roll keys ${flag} change --yes`);
  for (const variables of await runOnAll(hosts, database, "cat /proc/$(systemctl show etcd -P MainPID)/environ"))
    expect(variables).toContain(`LAB_MARK=${flag}`);
  await hosts.run("etcd-2", ["sh", "-ec", setVariable("by-hand")]);
  expect(await expectExit(hosts, 0, "plan roll keys -o wide")).toMatch(/can-start on etcd-2:.*daemon-reload/s);
});

test("a task with login is told its node's port and data folder, and has its user's profile", LIMIT, async () => {
  await installTask(hosts, database, 'echo "told $MUSTER_PORT $MUSTER_DATA $FROM_PROFILE"', "", "login: true");
  await runOnAll(hosts, database, "echo export FROM_PROFILE=profile >/etc/profile.d/lab.sh");
  await expectExit(hosts, 0, "roll keys --nodes etcd-1 --while-down change --yes");
  expect(await expectExit(hosts, 0, "log keys")).toContain("told 2379 /var/lib/etcd/default profile");
});

test("a task that lifts its hold and starts etcd pauses the run, and a retry restarts that node", LIMIT, async () => {
  const start = "rm /etc/systemd/system.control/etcd.service.d/*; systemctl start --no-block etcd; sleep 2";
  const readRecord = await installTask(hosts, database, `[ $MUSTER_NODE != etcd-2 ] || { ${start}; }`);
  for (const verb of ["roll", "restart"]) {
    await expectExit(hosts, 5, `${verb} keys --while-down change --yes`);
    await expectExit(hosts, 0, "retry keys etcd-2");
    await expectExit(hosts, 0, "watch keys");
  }
  expect(await readRecord()).toHaveLength(6);
  expect(await listHolds(hosts, database)).toEqual([]);
  await expectNoLoss(hosts, database);
});

test("a task that runs once holds every member, also beyond an abort, until its undo", LIMIT, async () => {
  await installTask(hosts, database, "false", "", "once: true");
  await expectExit(hosts, 5, "restart keys --while-down change --no-canary --yes");
  await expectExit(hosts, 0, "abort keys");
  const tryStart = "sleep 6; systemctl start --no-block etcd; sleep 1; systemctl show etcd -P ActiveState";
  expect(await runOnAll(hosts, database, tryStart)).toEqual(["inactive", "inactive", "inactive"]);
  await expectExit(hosts, 0, "abort keys --undo --yes");
  expect(await listHolds(hosts, database)).toEqual([]);
  await expectNoLoss(hosts, database);
});

test("a tool that restarts nothing pauses the run", LIMIT, async () => {
  await installTask(hosts, database, "true");
  expect(await expectExit(hosts, 5, "restart keys --by-task change --no-canary --yes")).toContain("LEFT BEHIND");
  await runOnAll(hosts, database, "systemctl restart etcd");
  await expectExit(hosts, 0, "resume keys");
  expect(await expectExit(hosts, 0, "watch keys")).not.toContain("LEFT BEHIND");
});

test("removing the agent's package lifts the hold of a failed task", LIMIT, async () => {
  await installTask(hosts, database, "false");
  await expectExit(hosts, 5, "roll keys --nodes etcd-3 --while-down change --yes");
  const start = "systemctl start etcd; systemctl show etcd -P ActiveState";
  expect(await hosts.run("etcd-3", ["sh", "-ec", start])).toBe("inactive");
  const removed = await hosts.run("etcd-3", ["sh", "-ec", `dpkg --remove muster-agent; ${start}`], LONG);
  expect(removed).toMatch(/Removed .*held-by-muster.*\nactive$/s);
  expect(await listHolds(hosts, database)).toEqual([]);
  const files = packageFiles(await packagesOf(REPOSITORY), ["muster-agent"]);
  await hosts.run("etcd-3", ["dpkg", "--install", ...files], LONG);
  await hosts.run("etcd-3", ["systemctl", "enable", "--now", "muster-agent"]);
  await expectExit(hosts, 0, "abort keys --undo");
  await expectExit(hosts, 0, "status --check");
});
