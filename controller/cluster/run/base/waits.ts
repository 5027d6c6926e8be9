/**
 * How long each precondition has blocked the next command. Only the clock of the one that blocks it now is running, so a long wait for
 * one never uses up the time of another. Pure.
 */

import type { DecisionInput } from "./decision.ts";
import type { PreconditionName, Timers, Waits } from "./timers.ts";

type Clocked = Pick<DecisionInput, "timers" | "now">;

export function countWaitedMs({ timers: { waits }, now }: Clocked, name: PreconditionName, key = ""): number {
  const waitedMs = waits?.waitedMs[name]?.get(key);
  if (!waits || waitedMs === undefined) return 0;
  return waits.running === name ? waitedMs + now - waits.atMs : waitedMs;
}

/** The timers while this precondition waits for the things in `keys`. Its clocks for any other key are reset. */
export const keepWaiting = (input: Clocked, name: PreconditionName, keys: readonly string[] = [""]): Timers =>
  updateWaits(input, name, keys, name);

/** The timers once this precondition has passed. */
export const endWait = (input: Clocked, name: PreconditionName): Timers =>
  updateWaits(input, name, [], input.timers.waits?.running ?? null);

function updateWaits(
  input: Clocked,
  name: PreconditionName,
  keys: readonly string[],
  running: Waits["running"],
): Timers {
  const { waits } = input.timers;
  const count = (of: PreconditionName, own: Iterable<string> = []) => ({
    [of]: new Map([...own].map((key) => [key, countWaitedMs(input, of, key)])),
  });
  const earlier = waits?.running && count(waits.running, waits.waitedMs[waits.running]?.keys());
  return {
    ...input.timers,
    waits: { running, atMs: input.now, waitedMs: { ...waits?.waitedMs, ...earlier, ...count(name, keys) } },
  };
}

/** The timers while no precondition blocks the command. */
export function stopWaits(input: Clocked): Timers {
  const { waits } = input.timers;
  if (!waits?.running) return input.timers;
  return updateWaits(input, waits.running, [...(waits.waitedMs[waits.running]?.keys() ?? [])], null);
}

/**
 * The timers while the precondition `turn` waits for `key`. Its waits follow one another, and each keeps its clock until all have passed.
 */
export const delayTurn = (input: Clocked, key: string): Timers =>
  keepWaiting(input, "turn", [key, ...(input.timers.waits?.waitedMs.turn?.keys() ?? [])]);
