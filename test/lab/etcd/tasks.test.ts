import { expect, test } from "vitest";
import { expectNoLoss } from "../three-nodes/changes.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { sharedCluster } from "../three-nodes/shared-cluster.ts";
import { installTask, testTasks } from "../three-nodes/tasks.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
const hosts = sharedCluster(database);
const SETTINGS = "/etc/default/etcd";
const inspectServers = (script: string) =>
  Promise.all(
    database.nodes.map((host) =>
      hosts.run(host, ["sh", "-ec", `cd /proc/$(systemctl show etcd -P MainPID); ${script}`]),
    ),
  );

testTasks(database, SETTINGS, "ETCD_ELECTION_TIMEOUT=1");

test("a roll moves the data folder, and its undo moves it back", LIMIT, async () => {
  // With a link in the old place, the folder counts as the same.
  const move = (from: string, to: string) =>
    `rm -f ${to}; mv ${from} ${to}; ln -s ${to} ${from}; sed -i s,${from},${to}, ${SETTINGS}`;
  await installTask(
    hosts,
    database,
    move("/var/lib/etcd/default", "/srv/keys"),
    move("/srv/keys", "/var/lib/etcd/default"),
  );
  await expectExit(hosts, 0, "roll keys --while-down change --yes");
  for (const files of await inspectServers("ls -l fd")) expect(files).toContain("/srv/keys/member/wal");
  await expectExit(hosts, 0, "abort keys --undo");
  for (const files of await inspectServers("ls -l fd")) expect(files).not.toContain("/srv/keys");
  await expectNoLoss(hosts, database);
});

test.runIf(readVariant().server)("a roll upgrades the release of --server to Debian's", LIMIT, async () => {
  await installTask(hosts, database, "install /usr/bin/etcd.debian /usr/bin/etcd");
  expect(await expectExit(hosts, 0, "roll keys --while-down change --soak 3s --yes")).toMatch(/Version\s+changed/);
  expect(await inspectServers("./exe --version")).toEqual(await inspectServers("etcd.debian --version"));
  await expectNoLoss(hosts, database);
});
