/** The one lab test of `.ci/run`: real etcd, the real packages and systemd, under writes. */
import { expect, test } from "vitest";
import { expectNoLoss, listStops } from "../three-nodes/changes.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { muster, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { installTask } from "../three-nodes/tasks.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
const hosts = sharedCluster(database);
const CRASHED = "etcd-2";

test("a roll with a task, a crashed host, and the advice lose no write", { timeout: 4 * 60_000 }, async () => {
  const readRecord = await installTask(hosts, database, "echo ETCD_SNAPSHOT_COUNT=20000 >>/etc/default/etcd");
  const sinceMs = Date.now();
  await expectExit(hosts, 0, "roll keys --while-down change --yes");
  expect(await readRecord()).toEqual(database.nodes.map((node) => `run ${node}`));
  expect((await listStops(hosts, database, sinceMs)).sort()).toEqual(database.nodes);

  await hosts.run(CRASHED, ["systemctl", "disable", "--quiet", "etcd"]);
  await hosts.crash(CRASHED);
  await untilItWrites(hosts);
  await hosts.start(CRASHED);
  const { command } = await until("the status reports the stopped node", 90_000, async () => {
    const { attention = [] } = JSON.parse((await muster(hosts, "status keys -o json")).stdout || "{}");
    return attention.find(({ reason, next }: { reason: string; next?: object }) => reason === "node-differs" && next);
  });
  expect(await database.inStep(hosts)).toBe(false);
  await expectExit(hosts, 0, `${command.replace("muster ", "")} --yes`);
  expect(await database.inStep(hosts)).toBe(true);
  await expectExit(hosts, 0, "status --check");
  await expectNoLoss(hosts, database);
});
