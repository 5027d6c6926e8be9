/**
 * Follows one command until it has ended and its ending is in the ledger: asks the runner, caps the output, wakes watchers.
 */

import { type Clock, trySleep } from "../../../shared/clock.ts";
import { parseTaskAction } from "../../../shared/tasks.ts";
import type { Ended } from "../command-outcome.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { Intent } from "../ledger/record.ts";
import { OUTPUT_CAP_BYTES, type OutputFile } from "./output.ts";
import type { Found, Runner } from "./runner.ts";

/** A command whose ending is not in the ledger yet. */
export interface RunningCommand {
  readonly intent: Intent;
  readonly output: OutputFile;
  /** Fires at new output and at the ending. */
  readonly changes: ChangeSignal;
  /** Why the state is not known now; null while the command is seen running. */
  unclear: { readonly reason: string; readonly unwritten: boolean } | null;
  /** The command was reported as unknown, or the agent was unavailable, so its run may have stopped waiting for it. */
  wasUnclear?: true;
}

/** The same command of the same node, if that still runs although a controller may have given it up. */
export function findUnattendedTwin(commands: Iterable<RunningCommand>, next: Intent): Intent | undefined {
  // The words of a task name its run.
  const describe = ({ cluster, node, action, argv }: Intent): string =>
    JSON.stringify([cluster, node, action, parseTaskAction(action) ? [] : argv]);
  return [...commands].find(
    ({ intent, unclear, wasUnclear }) => wasUnclear && !unclear && describe(intent) === describe(next),
  )?.intent;
}

interface MonitorDependencies {
  readonly ledger: Ledger;
  readonly runner: Runner;
  readonly clock: Clock;
  readonly boot: string;
}

/** Retry interval for a runner or disk that does not answer. */
const RETRY_MS = 1000;
/** Maximum age of output when a watcher gets it; how often the file is checked. */
const TAIL_MS = 100;
/** Check interval while there is much output: what is written in between stays on the disk for a moment. */
const POURING_MS = 10;

/** Returns when the ending is durable, or when the agent stops; the command then continues. */
export async function monitorCommand(
  open: RunningCommand,
  dependencies: MonitorDependencies,
  signal: AbortSignal,
): Promise<void> {
  const over = new AbortController();
  // Without a file there is nothing to cap.
  const tailing = open.output.dropped
    ? Promise.resolve()
    : tail(open, dependencies.clock, AbortSignal.any([signal, over.signal]));
  const ended = await untilEnded(open, dependencies, signal);
  over.abort("over");
  await tailing;
  if (ended) await write(open, ended, dependencies, signal);
}

/** Checks the runner once; null while there is nothing to record. Sets `unclear`. */
export function interpret(found: Found, open: RunningCommand, boot: string): Ended | null {
  const rebooting = open.intent.ends === "reboot";
  switch (found.is) {
    case "running":
      if (open.unclear) open.wasUnclear = true;
      open.unclear = null;
      return null;
    case "unclear":
      open.unclear = { reason: found.reason, unwritten: false };
      return null;
    case "exited":
      if (rebooting && found.exitCode > 128) return maybeRebooting(open);
      return { outcome: "exited", exitCode: found.exitCode, ...(found.reason ? { reason: found.reason } : {}) };
    case "signalled":
      return rebooting ? maybeRebooting(open) : { outcome: "signalled", signal: found.signal };
    case "absent":
      // A boot is what a reboot asks for. It does not show that a power-off has ever begun.
      if (rebooting && open.intent.boot !== boot && open.intent.action !== "power-off")
        return { outcome: "exited", exitCode: 0, reason: "the host was rebooted" };
      return { outcome: "interrupted", reason: found.reason };
  }
}

/** A reboot kills the command that requested it: only the next boot shows the result. */
function maybeRebooting(open: RunningCommand): null {
  open.unclear = { reason: "it was killed, perhaps by the reboot that it asks for", unwritten: false };
  return null;
}

async function untilEnded(
  open: RunningCommand,
  dependencies: MonitorDependencies,
  signal: AbortSignal,
): Promise<Ended | null> {
  while (!signal.aborted) {
    const before = open.unclear?.reason;
    const ended = interpret(await dependencies.runner.find(open.intent), open, dependencies.boot);
    if (ended) return ended;
    if (open.unclear?.reason !== before) open.changes.notify();
    if (open.unclear) await trySleep(dependencies.clock, RETRY_MS, signal);
    else await dependencies.runner.changed(open.intent, signal);
  }
  return null;
}

async function write(
  open: RunningCommand,
  ended: Ended,
  dependencies: MonitorDependencies,
  signal: AbortSignal,
): Promise<void> {
  while (!(await writeEnding(open, ended, dependencies)))
    if (!(await trySleep(dependencies.clock, RETRY_MS, signal))) return;
}

/** True once it is durable; else `unclear` says why not. */
export async function writeEnding(
  open: RunningCommand,
  ended: Ended,
  dependencies: Pick<MonitorDependencies, "ledger" | "clock">,
): Promise<boolean> {
  const { output, intent, changes } = open;
  output.cap();
  const outputCapped = output.capped || output.dropped;
  try {
    await dependencies.ledger.writeEnding(intent.id, {
      ended,
      atMs: dependencies.clock.wall(),
      outputBytes: output.size(),
      outputCapped,
    });
    return true;
  } catch (error) {
    open.unclear = { reason: `it has ended, but the ledger cannot be written: ${String(error)}`, unwritten: true };
    return false;
  } finally {
    changes.notify();
  }
}

async function tail(open: RunningCommand, clock: Clock, signal: AbortSignal): Promise<void> {
  let before = open.output.size();
  let interval = TAIL_MS;
  while (await trySleep(clock, interval, signal)) {
    const size = open.output.size();
    if (size !== before) open.changes.notify();
    interval = size - before > OUTPUT_CAP_BYTES / 4 ? POURING_MS : TAIL_MS;
    before = size;
    open.output.cap();
  }
}

/** Wakes everyone who waits for the next change. */
export class ChangeSignal {
  #next = Promise.withResolvers<void>();

  notify(): void {
    this.#next.resolve();
    this.#next = Promise.withResolvers<void>();
  }

  /** Call it before reading the state, so that no change is missed. Returns early when the signal aborts. */
  next(signal: AbortSignal): Promise<void> {
    const { promise } = this.#next;
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const done = () => {
        signal.removeEventListener("abort", done);
        resolve();
      };
      signal.addEventListener("abort", done, { once: true });
      void promise.then(done);
    });
  }
}
