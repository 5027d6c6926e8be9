/**
 * Identifies a process even if its PID is reused: by the kernel's boot id and the process's start time. PIDs and start
 * times are those of the container, so two containers must not share a state directory.
 */
import { readFile } from "node:fs/promises";
import { BOOT_ID_FILE, startTicksOf } from "../../shared/proc-stat.ts";

export interface ProcessIdentity {
  readonly pid: number;
  /** Start time in clock ticks since boot. */
  readonly start: string;
  readonly boot: string;
}

export async function ownIdentity(): Promise<ProcessIdentity> {
  return { pid: process.pid, start: startTicksOf(process.pid) ?? "", boot: await bootId() };
}

export async function isAlive(identity: ProcessIdentity): Promise<boolean> {
  return startTicksOf(identity.pid) === identity.start && (await bootId()) === identity.boot;
}

const bootId = async (): Promise<string> => (await readFile(BOOT_ID_FILE, "utf8")).trim();
