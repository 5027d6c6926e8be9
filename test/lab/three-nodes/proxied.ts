/** What the tests of a database behind proxies share. */
import { afterEach, beforeEach, expect } from "vitest";
import type { Hosts } from "../hosts.ts";
import { readFailures, readWriteTimes, restartClient } from "./client.ts";
import { type Database, PROXY } from "./database.ts";
import { listDrained } from "./haproxy.ts";
import { judge, listCommands, untilItWrites } from "./judge.ts";
import { LIMIT } from "./patching.ts";
import { muster, restore } from "./shared-cluster.ts";

/** After each test no write may be missing, no command may have run twice, and no server may be drained. */
export function judgeEachTest(hosts: Hosts, database: Database): void {
  beforeEach(async () => {
    await restore(hosts, database);
    await restartClient(hosts, database);
  }, LIMIT.timeout);
  afterEach(async ({ task }) => {
    if (task.result?.state === "fail") return console.log((await muster(hosts, `log ${database.cluster}`)).stdout);
    const { acknowledged, missing, twice } = await judge(hosts, database);
    const onProxy = [await listCommands(hosts, [PROXY]), await listBegunCommands(hosts)].flat();
    const drained = await listDrained(hosts);
    if (drained.length > 0) console.log((await muster(hosts, `log ${database.cluster}`)).stdout);
    expect({ missing, twice, drained }).toEqual({ missing: [], twice: [], drained: [] });
    expect(onProxy).toEqual([...new Set(onProxy)]);
    Object.assign(task.meta, { writes: { acknowledged, missing: missing.length } });
  }, LIMIT.timeout);
}

/** By the agent's log: most commands on a proxy have no unit. */
async function listBegunCommands(hosts: Hosts): Promise<string[]> {
  const log = await hosts.run(PROXY, ["journalctl", "--output=cat", "--unit=muster-agent"]);
  return [...log.matchAll(/"cmd":"([^"]+)".*"starting command"/g)].map(([, id = ""]) => id);
}

/** Returns what Muster printed. */
export async function expectExit(hosts: Hosts, code: number, line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, LIMIT.timeout);
  console.log(`$ muster ${line}\n${stdout}\n${stderr}`);
  expect(exitCode, `muster ${line}`).toBe(code);
  return `${stdout}\n${stderr}`;
}

/** Returns the longest time between two writes, in milliseconds. */
export async function expectNoFailedWrite(hosts: Hosts): Promise<number> {
  await untilItWrites(hosts);
  const times = await readWriteTimes(hosts);
  const gapMs = Math.max(...times.map((time, i) => time - (times[i - 1] ?? time)));
  console.log(`${times.length} writes, at most ${(gapMs / 1000).toFixed(1)} s apart`);
  expect(await readFailures(hosts)).toEqual([]);
  return gapMs;
}
