/**
 * Reads /proc/PID/stat, see proc(5).
 */

import { readdirSync, readFileSync } from "node:fs";
import { tryOr } from "./errors.ts";

/** The kernel's id of this boot. */
export const BOOT_ID_FILE = "/proc/sys/kernel/random/boot_id";

/** The unit of times in /proc, which is the same on every supported machine. */
export const TICK_MS = 10;

export interface ProcStat {
  /** The kernel's name for it, at most 15 bytes. */
  readonly name: string;
  /** Of its main thread: R runs, S sleeps, D waits uninterruptibly, T and t are stopped. */
  readonly state: string;
  /** The CPU time of all its threads. */
  readonly cpuTicks: number;
  /** Its main thread has ended: a zombie, or dead. Other threads may still run. */
  readonly ended: boolean;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** Device number of its terminal; 0 if it has none. */
  readonly tty: number;
  readonly flags: number;
  readonly threads: number;
  /** Start time in clock ticks since boot. With the process id it identifies the process until the next boot. */
  readonly startTicks: string;
}

/** Fields that are read, counted after the name: up to the start time. */
const FIELDS = 20;

/** Null if the text is not of this format. Fields count from the last bracket: the name may contain brackets and spaces. */
export function parseProcStat(text: string): ProcStat | null {
  const close = text.lastIndexOf(")");
  const field = text.slice(close + 2).split(" ", FIELDS);
  const state = field[0];
  const startTicks = field[19];
  if (!state || !startTicks) return null;
  return {
    name: text.slice(text.indexOf("(") + 1, close),
    state,
    cpuTicks: Number(field[11]) + Number(field[12]),
    ended: state === "Z" || state === "X",
    parent: Number(field[1]),
    group: Number(field[2]),
    session: Number(field[3]),
    tty: Number(field[4]),
    flags: Number(field[6]),
    threads: Number(field[17]),
    startTicks,
  };
}

/** Null if the process is gone or hidden. */
export function readProcStat(pid: number): ProcStat | null {
  return tryOr(() => parseProcStat(readFileSync(`/proc/${pid}/stat`, "utf8")), null);
}

/** `startTicks` of a live process; null if it has ended. */
export function startTicksOf(pid: number): string | null {
  const stat = readProcStat(pid);
  return stat === null || stat.ended ? null : stat.startTicks;
}

/** Whether a process with this id exists, even if it belongs to another user. */
export function isAlive(pid: number): boolean {
  if (pid <= 0) return false;
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** Throws if `proc` cannot be listed. */
export const listPids = (proc = "/proc"): number[] =>
  readdirSync(proc)
    .filter((name) => /^\d+$/.test(name))
    .map(Number);
