/**
 * The records that a world writes for its judge, and functions to read them.
 */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { files, writeAtomically } from "./files.ts";
import type { Call } from "./model.ts";

/** One line of commands.jsonl (changes state) or probes.jsonl (read-only). */
export interface CommandRecord extends Stamp, Pick<Call, "n" | "node" | "command" | "argv" | "pid" | "uid"> {
  readonly event: "began" | "ended";
  /** Null at the beginning, and if the caller of a probe went away before the reply. */
  readonly exit: number | null;
}

/** One line of harm.jsonl. */
export interface HarmRecord extends Stamp {
  /** One of the product's `harms`. */
  readonly harm: string;
  readonly node: string;
  readonly message: string;
}

/** In the order of events; empty if nothing was written. */
export const readCommands = (dir: string): CommandRecord[] => readLines(join(dir, files.commands));
export const readProbes = (dir: string): CommandRecord[] => readLines(join(dir, files.probes));
export const readHarm = (dir: string): HarmRecord[] => readLines(join(dir, files.harm));

/** The summary `S` of the product's world; null before the world has written it. */
export function readState<S>(dir: string): S | null {
  const path = join(dir, files.state);
  return existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as S) : null;
}

export function recordCommand(
  dir: string,
  call: Call,
  event: "began" | "ended",
  record: Stamp & { exit: number | null },
) {
  const { n, node, command, argv, pid, uid } = call;
  const { at, simMs, exit } = record;
  const line: CommandRecord = { n, at, simMs, node, command, argv, pid, uid, event, exit };
  append(join(dir, call.changes ? files.commands : files.probes), line);
}

export interface Stamp {
  /** Wall time, for people; `simMs` gives the order. */
  readonly at: string;
  readonly simMs: number;
}

export function recordHarm(dir: string, record: HarmRecord): void {
  append(join(dir, files.harm), record);
}

export const writeState = (dir: string, summary: object): void =>
  writeAtomically(join(dir, files.state), `${JSON.stringify(summary, null, 2)}\n`);

function append(path: string, line: object): void {
  appendFileSync(path, `${JSON.stringify(line)}\n`);
}

function readLines<T>(path: string): T[] {
  if (!existsSync(path)) return [];
  const lines = readFileSync(path, "utf8").split("\n");
  // The last piece is empty, or a line that is still being written.
  return lines.slice(0, -1).map((line) => JSON.parse(line) as T);
}
