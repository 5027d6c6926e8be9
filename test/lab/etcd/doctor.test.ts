/** `muster doctor` and `muster why` on installed packages, with faults of real hosts. */
import { expect, test } from "vitest";
import { ADMIN } from "../three-nodes/database.ts";
import { muster, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const WITHIN_MS = 3 * 60_000;
const database = etcd(readVariant());
const hosts = sharedCluster(database);
const runOn = (host: string, script: string) => hosts.run(host, ["sh", "-ec", script], { deadlineMs: WITHIN_MS });

async function expectScreen(line: string, exit: number, shows: RegExp): Promise<void> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, WITHIN_MS);
  expect
    .soft({ exitCode, shown: (stdout + stderr).replaceAll(/\s+/g, " ") })
    .toEqual({ exitCode: exit, shown: expect.stringMatching(shows) });
}

test("doctor names each fault, and none in a cluster that is up or was stopped", {
  timeout: 5 * WITHIN_MS,
}, async () => {
  await restore(hosts, database);
  await expectScreen("doctor", 0, /both directions.*keys: up/);

  await expectScreen("stop keys --yes", 0, /./);
  await runOn("etcd-3", `ip route add blackhole ${hosts.address(ADMIN)}`);
  await expectScreen("doctor", 0, /etcd-3: does not answer, and may be powered off/);
  await runOn("etcd-3", `ip route del blackhole ${hosts.address(ADMIN)}`);
  await until("it is back", WITHIN_MS, async () => (await muster(hosts, "plan start keys", WITHIN_MS)).exitCode === 0);
  await expectScreen("start keys --yes", 0, /./);

  await runOn(
    "etcd-3",
    "systemctl stop etcd; mount -t tmpfs -o size=1m full /var/lib/etcd; mkdir -p /var/lib/etcd/default/member/wal; fallocate -l 1m /var/lib/etcd/fill",
  );
  // In the lab, a new mount does not reach the namespace of a running unit.
  await runOn("etcd-3", "systemctl restart muster-agent");
  await expectScreen("doctor", 1, /etcd-3: a disk is full.*not every node is up/);
  await runOn("etcd-3", "umount /var/lib/etcd; systemctl restart muster-agent");
  await expectScreen("doctor", 0, /not every node is up/);
  await expectScreen("why keys", 0, /partial.*Needs a person.*etcd-3 is stopped/);

  await runOn(ADMIN, "systemctl stop muster-controller");
  await expectScreen("doctor", 4, /FAILED controller.*ok nats/);
  await runOn(ADMIN, "systemctl stop muster-nats; systemctl start --job-mode=ignore-dependencies muster-controller");
  await expectScreen("doctor", 1, /waiting for NATS.*FAILED nats/);
  await runOn(ADMIN, "systemctl start muster-nats");
  await restore(hosts, database);
});
