/** The booted Patroni cluster, and what the tests beside the common procedures do on it. */
import { expect } from "vitest";
import { ADMIN } from "../three-nodes/database.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { muster, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { buildSettings, CONFIG, selectPaths } from "./configuration.ts";
import { findLeader, formatClusterFile, LONG, patroni } from "./database.ts";
import { MEMBERS, SCOPE } from "./hosts.ts";

/** Against hanging: each test takes some minutes. */
export const WITHIN_MS = 15 * 60_000;
export const SEEN_WITHIN_MS = 4 * 60_000;

export const variant = readVariant();
export const database = patroni(variant);
export const hosts = sharedCluster(database);

/** What Muster printed, on one line. */
export async function expectExit(code: number, line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, WITHIN_MS);
  expect(exitCode, `muster ${line}\n${stdout}${stderr}`).toBe(code);
  return `${stdout} ${stderr}`.replaceAll(/\s+/g, " ");
}

export async function expectNoHarm(): Promise<void> {
  await untilItWrites(hosts);
  expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
}

/** The replicas in the order of the cluster file. */
export async function findRoles(): Promise<{ leader: string; first: string; second: string }> {
  const leader = await findLeader(hosts);
  const [first = "", second = ""] = MEMBERS.filter((member) => member !== leader);
  return { leader, first, second };
}

export const controlUnit = (verb: string, host: string): Promise<string> =>
  hosts.run(host, ["systemctl", verb, "patroni"], LONG);

/** Writes the host's usual configuration with these sections replaced, and has a running Patroni read it. */
export async function configureMember(host: string, sections: object = {}): Promise<void> {
  await hosts.write(host, CONFIG, JSON.stringify({ ...buildSettings(host, hosts.address, variant), ...sections }));
  await controlUnit("try-reload-or-restart", host);
}

export async function applyCluster(members: readonly string[] = MEMBERS, options: object = {}): Promise<void> {
  await muster(hosts, `abort ${SCOPE}`);
  await hosts.write(ADMIN, "/root/changed.yaml", formatClusterFile(members, { ...selectPaths(variant), ...options }));
  await expectExit(0, "apply -f changed.yaml");
}

export const waitForPlan = (verb: string): Promise<unknown> =>
  until(
    `a ${verb} is accepted`,
    SEEN_WITHIN_MS,
    async () => (await muster(hosts, `plan ${verb} ${SCOPE}`)).exitCode === 0,
  );
