/** What the tests of Galera's own faults share: the booted cluster, and Muster's command line on it. */
import { expect } from "vitest";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { muster, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { galera } from "./database.ts";

export const variant = readVariant();
export const database = galera(variant);
export const hosts = sharedCluster(database);
/** Against hanging: a test takes a few minutes. */
export const WITHIN_MS = 20 * 60_000;
export const limit = { timeout: WITHIN_MS };
export const REFUSED = 3;

/** Resolves to what Muster printed, without line breaks. */
export async function runMuster(line: string, expectedExit = 0): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, WITHIN_MS);
  expect(exitCode, `muster ${line}\n${stdout}\n${stderr}`).toBe(expectedExit);
  return `${stdout} ${stderr}`.replaceAll(/\s+/g, " ");
}

export const runShell = (host: string, script: string): Promise<string> =>
  hosts.run(host, ["sh", "-ec", script], { deadlineMs: WITHIN_MS });

export async function expectNoHarm(): Promise<void> {
  await untilItWrites(hosts);
  expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
}
