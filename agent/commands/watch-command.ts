/**
 * Streams a command's output and ending.
 */

import { readSpellings } from "../host/command-secrets.ts";
import type { Command } from "./command-outcome.ts";
import { readMasked } from "./execution/masked-output.ts";
import type { ChangeSignal } from "./execution/monitor.ts";
import type { OutputFile } from "./execution/output.ts";

export interface CommandUpdate {
  /** Offset of `output` in the whole output; higher than the requested offset if that part was dropped. */
  readonly offset: number;
  readonly output: Buffer;
  readonly command: Command;
}

interface WatchedCommand {
  readonly output: OutputFile;
  readonly secretFiles: readonly string[];
  /** Null once it has ended. */
  changes(): ChangeSignal | null;
  status(): Command;
}

/** The first update comes at once; the last one is the first whose command is not running. */
export async function* watch(
  watched: WatchedCommand,
  offset: number,
  signal: AbortSignal,
): AsyncGenerator<CommandUpdate> {
  const secrets = watched.secretFiles.length > 0 ? await readSpellings(watched.secretFiles) : [];
  let at = offset;
  let lastSent = "";
  while (!signal.aborted) {
    const next = watched.changes()?.next(signal);
    // Read the status before the output: if the command has ended, the output read afterwards is complete.
    const command = watched.status();
    const { offset: from, bytes } = readMasked(watched.output, at, secrets, command.is.outcome !== "running");
    if (bytes.length > 0) {
      at = from + bytes.length;
      yield { offset: from, output: bytes, command: { ...command, is: { outcome: "running" }, endedMs: 0 } };
      continue;
    }
    if (command.is.outcome !== "running" || lastSent !== command.is.outcome) {
      lastSent = command.is.outcome;
      yield { offset: at, output: bytes, command };
    }
    if (command.is.outcome !== "running") return;
    await next;
  }
}

/** Both listeners are removed at the end: the agent's own signal outlives many watchers. */
export async function* untilEither<T>(
  one: AbortSignal,
  other: AbortSignal,
  work: (until: AbortSignal) => AsyncIterable<T>,
): AsyncIterable<T> {
  const until = new AbortController();
  const over = () => until.abort("over");
  const signals = [one, other];
  for (const signal of signals) signal.addEventListener("abort", over);
  if (signals.some((signal) => signal.aborted)) over();
  try {
    yield* work(until.signal);
  } finally {
    for (const signal of signals) signal.removeEventListener("abort", over);
  }
}
