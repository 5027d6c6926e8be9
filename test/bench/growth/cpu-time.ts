/** Reads CPU time, which other work on the machine changes far less than it changes the elapsed time. */
import { readdirSync, readFileSync } from "node:fs";

const MS_PER_TICK = 10;

/** The milliseconds that the living threads of these processes have run. */
export function readCpuMs(pids: readonly number[]): number {
  const threads = pids.flatMap((pid) => readdirSync(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}`));
  return threads.reduce((sum, thread) => sum + readRunNs(thread), 0) / 1e6;
}

function readRunNs(thread: string): number {
  try {
    return Number.parseInt(readFileSync(`${thread}/schedstat`, "utf8"), 10);
  } catch {
    // The thread has just ended.
    return 0;
  }
}

/** The milliseconds of all ended children of this process. */
export function readChildrenCpuMs(): number {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return (Number(fields[13]) + Number(fields[14])) * MS_PER_TICK;
}
