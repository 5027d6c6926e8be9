/** `--parallel` while a real etcd is down. The hosts record when their script ran. */
import { beforeEach, expect, test } from "vitest";
import { arePatchedTogether, installPatch, readHostTimes, runPatch } from "../patch-outage.ts";
import { expectNoLoss } from "../three-nodes/changes.ts";
import { readWriteTimes, restartClient } from "../three-nodes/client.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
const hosts = sharedCluster(database);
const site = { hosts, admin: ADMIN, cluster: database.cluster, nodes: database.nodes };

beforeEach(async () => {
  await installPatch(site, 20);
  await restore(hosts, database);
  await restartClient(hosts, database);
}, LIMIT.timeout);

async function expectOneRound(): Promise<void> {
  await untilItWrites(hosts);
  const writes = await readWriteTimes(hosts);
  console.log(`longest gap between writes: ${Math.max(...writes.map((ms, i) => ms - (writes[i - 1] ?? ms)))} ms`);
  const times = await readHostTimes(site, 1);
  expect(arePatchedTogether(times), JSON.stringify(times)).toBe(true);
  await expectNoLoss(hosts, database);
}

test("the patches of an outage run at once", LIMIT, async () => {
  const { output, totalMs } = await runPatch(site, "--reboot never --parallel 3");
  console.log(`${output}\ntook ${totalMs} ms`);
  await expectOneRound();
});

test("the tasks of a restart run at once", LIMIT, async () => {
  await expectExit(hosts, 0, "restart keys --while-down note --parallel 3 --yes");
  await expectOneRound();
});
