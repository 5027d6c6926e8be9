/** What the tests of Redis's own faults share. Each begins with a new, empty cluster. */
import { expect } from "vitest";
import { ACKNOWLEDGED } from "../three-nodes/cluster.ts";
import { CLIENT } from "../three-nodes/database.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { muster, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { nameFlavor } from "./configuration.ts";
import { redis } from "./database.ts";

export const variant = readVariant();
export const flavor = nameFlavor(variant);
export const database = redis(variant);
export const hosts = sharedCluster(database);
export const REFUSED = 3;
const WITHIN_MS = 4 * 60_000;
/** Against hanging. */
export const limit = { timeout: 4 * WITHIN_MS };

/** Resolves to what Muster printed, without line breaks. */
export async function runMuster(line: string, expectedExit = 0): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, WITHIN_MS);
  expect(exitCode, `muster ${line}\n${stdout}\n${stderr}`).toBe(expectedExit);
  return `${stdout} ${stderr}`.replaceAll(/\s+/g, " ");
}

export const runShell = (host: string, script: string): Promise<string> =>
  hosts.run(host, ["sh", "-ec", script], { deadlineMs: WITHIN_MS });

export const runOnAll = (script: string): Promise<string[]> =>
  Promise.all(database.nodes.map((host) => runShell(host, script)));

export const signalWriter = (signal: "STOP" | "CONT"): Promise<string> =>
  runShell(CLIENT, `systemctl kill -s ${signal} writer`);

export async function recreate(settings?: string): Promise<void> {
  await muster(hosts, "abort sessions");
  await database.recreate(hosts, settings);
  await signalWriter("CONT");
  await untilItWrites(hosts);
  await runShell(CLIENT, `: >${ACKNOWLEDGED}`);
  await untilItWrites(hosts);
}

/** Acknowledged writes that the cluster lacks once it is whole again. */
export async function countLost(): Promise<number> {
  await until("all servers and Sentinels agree", WITHIN_MS, () => database.inStep(hosts));
  const { acknowledged, missing, twice } = await judge(hosts, database);
  expect(twice).toEqual([]);
  console.log(`${missing.length} of ${acknowledged} writes lost`);
  return missing.length;
}
