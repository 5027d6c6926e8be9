/** A secondary under a backup's lock is ONLINE with a short queue, and could not take writes. */
import { expect, onTestFinished, test } from "vitest";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { muster, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { expectRefusal, readStatus } from "../three-nodes/status.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { CLUSTER, NODES } from "./configuration.ts";
import { findPrimary, LONG, mysql, query } from "./database.ts";

const database = mysql(readVariant());
const hosts = sharedCluster(database);
const SLEEPER = "select id from information_schema.processlist where info = 'do sleep(900)'";

/** Returns what releases the lock. */
async function lockTables(host: string): Promise<() => Promise<void>> {
  const release = async (): Promise<void> => {
    const id = await query(hosts, host, SLEEPER);
    if (id !== "") await query(hosts, host, `kill ${id}`);
  };
  onTestFinished(release, LONG.deadlineMs);
  const client = ["mysql", "--defaults-file=/etc/my.cnf", "-e", "flush tables with read lock; do sleep(900)"];
  await hosts.run(host, ["systemd-run", "--collect", ...client]);
  await until("it is locked", LONG.deadlineMs, async () => (await query(hosts, host, SLEEPER)) !== "");
  return release;
}

test("a locked secondary gets no hand-over, whatever its weight", { timeout: 15 * 60_000 }, async () => {
  await restore(hosts, database);
  const primary = await findPrimary(hosts);
  const [heavy = "", light = ""] = NODES.filter((host) => host !== primary);
  await query(hosts, heavy, "set global group_replication_member_weight = 90");
  onTestFinished(async () => void (await query(hosts, heavy, "set global group_replication_member_weight = 50")));
  const releases = [await lockTables(heavy), await lockTables(light)];
  expect(await expectRefusal(hosts, `plan roll ${CLUSTER} --nodes ${primary} -o wide`)).toContain("successor-applies");
  await releases[1]?.();
  expect(await expectRefusal(hosts, `ok-to-stop ${primary}`)).toContain(`may hand over to ${heavy},`);
  const { stdout } = await muster(hosts, `plan roll ${CLUSTER} --nodes ${primary} -o wide`);
  expect(stdout).toContain(await query(hosts, light, "select @@server_uuid"));
  expect(await readStatus(hosts)).toEqual({ isGreen: true, problems: [] });
  await releases[0]?.();
  await untilItWrites(hosts);
  expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
});
