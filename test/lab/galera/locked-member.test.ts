/** A member under a backup's lock keeps its old list of members. */
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { untilItWrites } from "../three-nodes/judge.ts";
import { restore } from "../three-nodes/shared-cluster.ts";
import { expectRefusal, readStatus, untilGreen } from "../three-nodes/status.ts";
import { until } from "../until.ts";
import { DATA, LONG, query } from "./database.ts";
import { database, expectNoHarm, hosts, limit, runMuster, runShell, WITHIN_MS } from "./scene.ts";

const readList = (host: string): Promise<string> =>
  query(hosts, host, "select group_concat(node_name order by node_name) from mysql.wsrep_cluster_members");
const listReasons = async (): Promise<string[]> => (await readStatus(hosts)).problems.map(({ reason }) => reason);

/** Returns what releases the lock. */
async function lockTables(host: string): Promise<() => Promise<void>> {
  const release = async (): Promise<void> => {
    const ids = await query(hosts, host, "select id from information_schema.processlist where info = 'do sleep(900)'");
    if (ids !== "") await query(hosts, host, `kill ${ids}`);
  };
  onTestFinished(release, WITHIN_MS);
  await runShell(host, "systemd-run --collect mariadb --skip-ssl -e 'flush tables with read lock; do sleep(900)'");
  await until("it is desynced", LONG.deadlineMs, async () =>
    (await query(hosts, host, "show status like 'wsrep_local_state_comment'")).includes("Desynced"),
  );
  return release;
}

beforeEach(() => restore(hosts, database), WITHIN_MS);
afterEach(expectNoHarm, WITHIN_MS);

test("a locked member is no rival when the first member leaves, and that one can be started", limit, async () => {
  const release = await lockTables("gal-3");
  await runShell("gal-1", "systemctl stop mariadb");
  await untilItWrites(hosts);
  expect([await readList("gal-2"), await readList("gal-3")]).toEqual(["gal-2,gal-3", "gal-1,gal-2,gal-3"]);
  // The plan asks every member. The status is then watched for longer than the definition's `overlap`.
  await runMuster("plan start shop");
  for (const endMs = performance.now() + 45_000; performance.now() < endMs; )
    expect(await listReasons()).toEqual(["node-differs"]);
  await runMuster("start shop --yes");
  await untilGreen(hosts);
  await release();
});

test("a member that has founded a second cluster is a rival, although a locked member lists both", limit, async () => {
  const release = await lockTables("gal-3");
  await runShell("gal-2", "systemctl stop mariadb");
  await untilItWrites(hosts);
  await runShell(
    "gal-2",
    `sed -i 's/^safe_to_bootstrap: 0/safe_to_bootstrap: 1/' ${DATA}/grastate.dat; galera_new_cluster`,
  );
  expect(await Promise.all(database.nodes.map(readList))).toEqual(["gal-1,gal-3", "gal-2", "gal-1,gal-2,gal-3"]);
  expect(await expectRefusal(hosts, "plan roll shop")).toContain("Keep gal-1, gal-3. On gal-2");
  await until("the status reports it", LONG.deadlineMs, async () => (await listReasons()).includes("two-leaders"));
  // The client writes to gal-1, so the copy of gal-2 can be given up.
  await release();
  await runShell("gal-2", `systemctl stop mariadb; rm ${DATA}/grastate.dat; systemctl start mariadb`);
});
