/**
 * Files in a world's directory, apart from its hosts' file trees.
 */

import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { BOOT_ID_FILE } from "../../../shared/proc-stat.ts";

/** A simulated host's own file tree; the product's paths are prefixed with it. */
export const sysroot = (dir: string, node: string) => join(dir, "hosts", node);

export const files = {
  /** Shell text that every command sources. */
  ask: "ask.sh",
  /** Named pipe for requests, one record each. */
  requests: "requests",
  /** Named pipes for replies, one per call. */
  slots: "slots",
  /** What a flood repeats: 1 MB of lines. */
  flood: "flood",
  /** Every simulated process is this program under its own name. */
  program: "program",
  pid: "world.pid",
  ready: "world.ready",
  /** What kind of run the commands belong to. */
  run: "run.json",
  fault: "fault",
  commands: "commands.jsonl",
  probes: "probes.jsonl",
  harm: "harm.jsonl",
  state: "state.json",
} as const;

/** For concurrent readers: nobody reads half of it. */
export function writeAtomically(path: string, text: string): void {
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
}

/** Agents in a rehearsal read it there. */
export function writeBootId(dir: string, node: string, boot: string): void {
  const path = join(sysroot(dir, node), BOOT_ID_FILE);
  mkdirSync(dirname(path), { recursive: true });
  writeAtomically(path, `${boot}\n`);
}
