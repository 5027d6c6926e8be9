/** Work on a node that its stop would interrupt. */
import { expect } from "vitest";
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import type { Database } from "./database.ts";
import { listCommands } from "./judge.ts";
import { muster } from "./shared-cluster.ts";

const WITHIN_MS = 5 * 60_000;

export const untilPrinted = (hosts: Hosts, line: string, text: string): Promise<true> =>
  until(`muster ${line} says "${text}"`, WITHIN_MS, async () => {
    const { stdout, stderr } = await muster(hosts, line, WITHIN_MS);
    return `${stdout} ${stderr}`.replaceAll(/\s+/g, " ").includes(text);
  });

export const untilPlanNames = (hosts: Hosts, { cluster }: Database, work: string): Promise<true> =>
  untilPrinted(hosts, `plan roll ${cluster}`, work);

interface Backup {
  readonly host: string;
  readonly says: string;
  readonly end: () => Promise<unknown>;
}

/** A roll of that node runs no command until the backup has ended, and then finishes by itself. */
export async function expectRollAwaitsBackup(hosts: Hosts, database: Database, backup: Backup): Promise<void> {
  const { cluster, nodes } = database;
  const { host, says, end } = backup;
  try {
    await untilPlanNames(hosts, database, `${host} ${says}`);
    const before = await listCommands(hosts, nodes);
    await muster(hosts, `roll ${cluster} --nodes ${host} --yes --detach`, WITHIN_MS);
    await untilPrinted(hosts, `why ${cluster}`, `Before the stop: ${host} ${says}`);
    expect(await listCommands(hosts, nodes)).toEqual(before);
  } finally {
    await end();
  }
  const { exitCode, stdout } = await muster(hosts, `watch ${cluster}`, 2 * WITHIN_MS);
  expect(exitCode, stdout).toBe(0);
}
