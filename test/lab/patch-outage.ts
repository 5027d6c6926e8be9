/** Patches a cluster's hosts in an outage. The hosts themselves record their patches and boots. */

import type { ChangedCluster } from "./abort-and-resume.ts";
import { configureAgent } from "./agent-config.ts";
import { muster, untilPresent } from "./install-muster.ts";
import { until } from "./until.ts";

/** On each host: when its patch began, and when it ended. */
export const RECORD = "/root/patches";
const WITHIN_MS = 20 * 60_000;
/** systemd's id of the message. */
const STARTED = "MESSAGE_ID=39f53479d3a045ac8e11786248231fbf";

/** All hosts share this machine's clock. */
export interface HostTimes {
  readonly host: string;
  /** The beginning and the end of each. */
  readonly patchesMs: readonly number[];
  readonly bootsMs: readonly number[];
}

export interface TimedPatch {
  readonly beganMs: number;
  readonly totalMs: number;
  /** Of its plan. Null unless each part has a history. */
  readonly estimateMs: number | null;
  readonly output: string;
}

/** The same script is the host's patch, and its task `note`. */
export async function installPatch({ hosts, admin, nodes }: ChangedCluster, seconds: number): Promise<void> {
  const note = `date +%s%3N >>${RECORD}`;
  const patching = { patch: ["/root/patch"], reboot: ["/usr/bin/systemctl", "reboot"] };
  const install = async (host: string): Promise<void> => {
    await hosts.write(host, "/root/patch", `#!/bin/sh -e\n${note}\nsleep ${seconds}\n${note}\n`, "700");
    await hosts.write(host, RECORD, "");
    await configureAgent(hosts, host, { patching, tasks: { note: { run: ["/root/patch"] } } });
  };
  await Promise.all(nodes.map(install));
  await untilPresent(hosts, admin, nodes);
}

export const awaitGreen = ({ hosts, admin }: ChangedCluster): Promise<unknown> =>
  until("the status is green", WITHIN_MS, async () => (await muster(hosts, admin, "status --check")).exitCode === 0);

/** Throws unless it ends as done. */
export async function runPatch(site: ChangedCluster, flags: string): Promise<TimedPatch> {
  const { hosts, admin, cluster } = site;
  const line = `patch ${cluster} --outage ${cluster} ${flags}`;
  const ask = async (words: string): Promise<string> => {
    const { exitCode, stdout, stderr } = await muster(hosts, admin, words, WITHIN_MS);
    if (exitCode !== 0) throw new Error(`muster ${words} exited with ${exitCode}:\n${stdout}\n${stderr}`);
    return stdout;
  };
  await awaitGreen(site);
  const { estimate } = JSON.parse(await ask(`plan ${line} -o json`));
  const beganMs = Date.now();
  const output = await ask(`${line} --yes`);
  const estimateMs = estimate?.unmeasured.length === 0 ? estimate.totalMs : null;
  return { beganMs, totalMs: Date.now() - beganMs, estimateMs, output };
}

export function readHostTimes({ hosts, nodes }: ChangedCluster, sinceMs: number): Promise<HostTimes[]> {
  const read = async (host: string, argv: string[], unitMs: number): Promise<number[]> => {
    const lines = (await hosts.run(host, argv)).split("\n");
    return lines.map((line) => Number.parseFloat(line) * unitMs).filter((ms) => ms >= sinceMs);
  };
  const listBoots = ["journalctl", "--quiet", "--output=short-unix", STARTED, "UNIT=sysinit.target"];
  return Promise.all(
    nodes.map(async (host) => ({
      host,
      patchesMs: await read(host, ["cat", RECORD], 1),
      bootsMs: await read(host, listBoots, 1000),
    })),
  );
}

/** Whether each host was patched once, and at some moment all were being patched. */
export const arePatchedTogether = (times: readonly HostTimes[]): boolean =>
  times.every(({ patchesMs }) => patchesMs.length === 2) &&
  Math.max(...times.map(({ patchesMs }) => patchesMs[0] ?? 0)) <
    Math.min(...times.map(({ patchesMs }) => patchesMs[1] ?? 0));
