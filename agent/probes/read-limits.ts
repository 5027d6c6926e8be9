/** Reads the resource limits of a server's processes from /proc. */
import { readFile } from "node:fs/promises";
import {
  type ProcessLimits,
  RESOURCE_NAMES,
  RESOURCES,
  type Resource,
  type SoftLimits,
} from "../../shared/state/process-limits.ts";

export interface ServerProcess {
  readonly pid: number;
  readonly parent: number;
  readonly name: string;
  readonly ageMs: number;
}

/** The kernel derives the default of the first from the host's memory, and systemd that of the second. Process 1 has both defaults. */
const FROM_MEMORY: readonly Resource[] = ["nproc", "memlock"];
/** Probes and health checks end well within this time. */
const RECENT_MS = 60_000;

/** Null if the limits of a long-lived process cannot be read. */
export async function readLimits(proc: string, processes: readonly ServerProcess[]): Promise<ProcessLimits[] | null> {
  const read = (pid: number): Promise<SoftLimits | null> =>
    readFile(`${proc}/${pid}/limits`, "utf8").then(parseSoftLimits, () => null);
  const defaults = await read(1);
  const recentMs = Math.min(RECENT_MS, Math.max(...processes.map(({ ageMs }) => ageMs)) / 2);
  const found: ProcessLimits[] = [];
  for (const { pid, parent, name, ageMs } of processes) {
    const isWorker = processes.some((other) => other.pid === parent && other.name === name);
    if (isWorker) continue;
    const isRecent = ageMs < recentMs;
    const soft = await read(pid);
    if (soft === null && isRecent) continue;
    if (soft === null) return null;
    const fromMemory = FROM_MEMORY.filter((one) => soft[one] !== "unlimited" && soft[one] === defaults?.[one]);
    found.push({ name, soft, fromMemory, ...(isRecent && { isRecent }) });
  }
  return found;
}

/** The rows of proc_pid_limits(5) are: title, soft limit, hard limit, unit. Null if one is missing. */
function parseSoftLimits(text: string): SoftLimits | null {
  const entries = RESOURCE_NAMES.flatMap((resource) => {
    const soft = new RegExp(`^Max ${RESOURCES[resource].title} +(unlimited|\\d{1,20}) `, "m").exec(text)?.[1];
    return soft === undefined ? [] : [[resource, soft === "unlimited" ? soft : Number(soft)]];
  });
  return entries.length === RESOURCE_NAMES.length ? Object.fromEntries(entries) : null;
}
