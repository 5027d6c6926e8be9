/** The option file of MySQL's manual has no super_read_only, so a server takes writes from its start until it joins. */
import { expect, onTestFinished, test } from "vitest";
import { CLIENT } from "../three-nodes/database.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { muster, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { CLUSTER, NODES } from "./configuration.ts";
import { findPrimary, LONG, mysql, onAll, query, startServer } from "./database.ts";

const database = mysql(readVariant());
const hosts = sharedCluster(database);
const WITHIN_MS = 15 * 60_000;

async function runMuster(line: string, expectedExit = 0): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, WITHIN_MS);
  expect(exitCode, `muster ${line}\n${stdout}\n${stderr}`).toBe(expectedExit);
  return `${stdout} ${stderr}`.replaceAll(/\s+/g, " ");
}

/** The client tries every server, and one that it reached before the fence would have a write of its own. */
async function withoutClient(work: () => Promise<unknown>): Promise<void> {
  await hosts.run(CLIENT, ["systemctl", "kill", "--signal=STOP", "writer"]);
  await work().finally(() => hosts.run(CLIENT, ["systemctl", "kill", "--signal=CONT", "writer"]));
}

test("servers that start writable are started as a group, and one by one", { timeout: WITHIN_MS }, async () => {
  await restore(hosts, database);
  await onAll((host) => query(hosts, host, "reset persist super_read_only"));
  onTestFinished(
    async () => void (await onAll((host) => query(hosts, host, "set persist_only super_read_only = on"))),
    LONG.deadlineMs,
  );
  await runMuster(`stop ${CLUSTER} --yes`);
  await withoutClient(async () =>
    expect(await runMuster(`start ${CLUSTER} --yes`)).toContain("Read-only: running the command"),
  );
  expect(await database.inStep(hosts)).toBe(true);
  await untilItWrites(hosts);

  const primary = await findPrimary(hosts);
  const [secondary = ""] = NODES.filter((host) => host !== primary);
  await withoutClient(async () => {
    await hosts.run(secondary, ["systemctl", "stop", "mysql"], LONG);
    await startServer(hosts, secondary);
    expect(await query(hosts, secondary, "select @@super_read_only")).toBe("0");
    await runMuster(`start ${CLUSTER} --yes`);
  });
  expect(await database.inStep(hosts)).toBe(true);
  await untilItWrites(hosts);
  expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
});
