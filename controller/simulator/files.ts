/**
 * Files in a world's directory, apart from its hosts' file trees.
 */
import { join } from "node:path";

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
  fault: "fault",
  commands: "commands.jsonl",
  probes: "probes.jsonl",
  harm: "harm.jsonl",
  state: "state.json",
} as const;
