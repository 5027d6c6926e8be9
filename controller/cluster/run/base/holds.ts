/**
 * How long each precondition has held back the next command. Only the clock of the one that holds it now is running, so a long wait for
 * one never uses up the time of another. Pure.
 */

import type { DecisionInput } from "./decision.ts";
import type { Holds, PreconditionName, Timers } from "./timers.ts";

type Clocked = Pick<DecisionInput, "timers" | "now">;

export function countHeldMs({ timers: { holds }, now }: Clocked, name: PreconditionName, key = ""): number {
  const heldMs = holds?.heldMs[name]?.get(key);
  if (!holds || heldMs === undefined) return 0;
  return holds.running === name ? heldMs + now - holds.atMs : heldMs;
}

/** The timers while this precondition waits for these things. Its clocks for anything else begin again. */
export const holdBack = (input: Clocked, name: PreconditionName, keys: readonly string[] = [""]): Timers =>
  updateHolds(input, name, keys, name);

/** The timers once this precondition has passed. */
export const releaseHold = (input: Clocked, name: PreconditionName): Timers =>
  updateHolds(input, name, [], input.timers.holds?.running ?? null);

function updateHolds(
  input: Clocked,
  name: PreconditionName,
  keys: readonly string[],
  running: Holds["running"],
): Timers {
  const { holds } = input.timers;
  const count = (of: PreconditionName, own: Iterable<string> = []) => ({
    [of]: new Map([...own].map((key) => [key, countHeldMs(input, of, key)])),
  });
  const earlier = holds?.running && count(holds.running, holds.heldMs[holds.running]?.keys());
  return {
    ...input.timers,
    holds: { running, atMs: input.now, heldMs: { ...holds?.heldMs, ...earlier, ...count(name, keys) } },
  };
}

/** The timers while no precondition holds the command. */
export function stopHolds(input: Clocked): Timers {
  const { holds } = input.timers;
  if (!holds?.running) return input.timers;
  return updateHolds(input, holds.running, [...(holds.heldMs[holds.running]?.keys() ?? [])], null);
}

/** The waits of the precondition `turn` follow one another, and each keeps its clock until all have passed. */
export const holdTurn = (input: Clocked, key: string): Timers =>
  holdBack(input, "turn", [key, ...(input.timers.holds?.heldMs.turn?.keys() ?? [])]);
