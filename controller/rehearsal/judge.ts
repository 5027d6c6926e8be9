/**
 * Reads the simulator's own record of a rehearsal, which is independent of what Muster believes.
 */

import { join } from "node:path";
import { type CommandRecord, type HarmRecord, readCommands, readHarm, type Stamp } from "./simulator/records.ts";

/** A vendor command that changes state, as the simulator recorded it. */
export type RecordedCommand = Omit<CommandRecord, "argv" | "uid">;

export interface Assessment {
  readonly commands: readonly RecordedCommand[];
  readonly harm: readonly Omit<HarmRecord, keyof Stamp>[];
  /** Commands that began more than once on a node in the same direction without the opposite one in between. */
  readonly twice: readonly string[];
  /** Those that began while the previous one was still running: no person can have requested that. */
  readonly overlapping: readonly string[];
  readonly files: { readonly commands: string; readonly harm: string };
}

export async function judge(worldDir: string): Promise<Assessment> {
  const files = { commands: join(worldDir, "commands.jsonl"), harm: join(worldDir, "harm.jsonl") };
  const commands = readCommands(worldDir);
  return { commands, harm: readHarm(worldDir), ...findRepeated(commands), files };
}

export function findRepeated(commands: readonly RecordedCommand[]): Pick<Assessment, "twice" | "overlapping"> {
  const again = repeated(commands);
  const overlapping = again.filter(({ before }) => before === "running");
  return { twice: again.map(written), overlapping: overlapping.map(written) };
}

interface Again {
  readonly node: string;
  readonly command: string;
  readonly before: "running" | "ended";
}

const written = ({ command, node }: Again) => `${command} on ${node}`;

function repeated(commands: readonly RecordedCommand[]): Again[] {
  const last = new Map<string, RecordedCommand>();
  const ended = new Set<number>();
  const found: Again[] = [];
  for (const recorded of commands) {
    const { n, node, command, event } = recorded;
    if (event === "ended") ended.add(n);
    if (event !== "began") continue;
    const before = last.get(node);
    if (before?.command === command) found.push({ node, command, before: ended.has(before.n) ? "ended" : "running" });
    last.set(node, recorded);
  }
  return found;
}
