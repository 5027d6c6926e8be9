/**
 * Notices the end of processes. Node has no pidfd, but an open /proc/PID/stat belongs to one process only: a later one with the same number is
 * never taken for it. Reading the state of one takes some microseconds.
 */
import { closeSync, openSync, readFileSync, readSync } from "node:fs";
import { join } from "node:path";
import { parseProcStat } from "../../shared/proc-stat.ts";

/** PF_FORKNOEXEC of include/linux/sched.h: it runs the program that its parent runs. */
const FORKED_ONLY = 0x40;
/** More are not watched one by one; heartbeats still probe them. */
const MAX_FILES = 512;
/** Process id, name and state are in the first 40 bytes. */
const HEAD_BYTES = 64;

export class ProcessEnds {
  readonly #proc: string;
  /** By process id; null for those whose end says nothing. */
  readonly #open = new Map<number, number | null>();
  #files = 0;
  readonly #head = Buffer.alloc(HEAD_BYTES);

  constructor(proc = "/proc") {
    this.#proc = proc;
  }

  /** Watches exactly these from now on. Returns those that had ended before. */
  watch(pids: ReadonlySet<number>): number[] {
    for (const pid of this.#open.keys()) if (!pids.has(pid)) this.#forget(pid);
    return [...pids].filter((pid) => !this.#open.has(pid) && !this.#begin(pid, pids));
  }

  /** Those that have ended since the last call. */
  ended(): number[] {
    const ended = [...this.#open].flatMap(([pid, file]) => (file === null || this.#lives(file) ? [] : [pid]));
    for (const pid of ended) {
      this.#forget(pid);
      this.#open.set(pid, null);
    }
    return ended;
  }

  close(): void {
    for (const pid of [...this.#open.keys()]) this.#forget(pid);
  }

  /** False if it has ended. */
  #begin(pid: number, others: ReadonlySet<number>): boolean {
    this.#open.set(pid, null);
    const path = join(this.#proc, String(pid), "stat");
    try {
      const stat = parseProcStat(readFileSync(path, "utf8"));
      if (stat === null || stat.ended) return false;
      // A server's own workers, such as one for each connection, come and go.
      const worker = (stat.flags & FORKED_ONLY) !== 0 && others.has(stat.parent);
      if (!worker && this.#files < MAX_FILES) {
        this.#open.set(pid, openSync(path, "r"));
        this.#files += 1;
      }
      return true;
    } catch (error) {
      // Hidden from this agent: its end cannot be seen.
      return ["EACCES", "EPERM", "EMFILE"].includes((error as NodeJS.ErrnoException).code ?? "");
    }
  }

  #lives(file: number): boolean {
    try {
      const length = readSync(file, this.#head, 0, HEAD_BYTES, 0);
      const state = this.#head.toString("latin1", 0, length).split(") ").at(-1)?.[0];
      return state !== "Z" && state !== "X";
    } catch {
      return false;
    }
  }

  #forget(pid: number): void {
    const file = this.#open.get(pid);
    if (file !== null && file !== undefined) {
      closeSync(file);
      this.#files -= 1;
    }
    this.#open.delete(pid);
  }
}
