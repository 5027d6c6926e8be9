/** What the tests of this folder do to the shared replica set. */
import { afterEach, beforeEach, expect } from "vitest";
import type { PlanDocument } from "../../../controller/cli/output/plan/plan-document.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { muster, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { LONG, mongodb } from "./database.ts";

export const LIMIT = { timeout: 20 * 60_000 };
export const database = mongodb(readVariant());
export const hosts = sharedCluster(database);

export const runShell = (host: string, script: string): Promise<string> => hosts.run(host, ["sh", "-ec", script], LONG);
export const wipeDisk = (host: string): Promise<string> => runShell(host, "rm -r /var/lib/mongodb/*");

export async function run(line: string, expectedExit = 0): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, LONG.deadlineMs);
  expect(exitCode, `muster ${line}\n${stdout}${stderr}`).toBe(expectedExit);
  return stdout + stderr;
}

export async function listRefusals(line: string): Promise<string[]> {
  const { refused }: PlanDocument = JSON.parse((await muster(hosts, `plan ${line} -o json`, LONG.deadlineMs)).stdout);
  return [...new Set(refused.map(({ rule }) => rule))].sort();
}

export async function expectAllWrites(): Promise<void> {
  await untilItWrites(hosts);
  expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
}

export function judgeEachTest(): void {
  beforeEach(async () => {
    await restore(hosts, database);
    await untilItWrites(hosts);
  }, LIMIT.timeout);
  afterEach(({ task }) => (task.result?.state === "fail" ? undefined : expectAllWrites()), LIMIT.timeout);
}
