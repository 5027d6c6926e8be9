/** How often a probe is repeated while a step waits for it (pure). */
import type { Definition } from "../../shared/definition/schema.ts";
import { isIntrusive } from "../../shared/state/intrusive-probe.ts";
import type { Yield } from "../../shared/state/observation.ts";

/** A shorter interval would gain less than it takes to journal and send the next command. */
const FASTEST_MS = 50;
/** For expensive probes and long waits: fast enough for a person who watches. */
export const SLOWEST_MS = 1_000;
/** Above the slowest pace, one probe runs for at most a quarter of the time, and all of a host together for half of it. */
const OWN_SHARE = 1 / 4;
const HOST_SHARE = 1 / 2;
/** The interval grows with the wait, and adds at most this share to it. */
const WAIT_SHARE = 1 / 100;

/** A number is a fixed interval in milliseconds. */
export type ProbePace = number | "by-cost" | "never";

export function findPace(definition: Definition | undefined, name: string): ProbePace {
  const probe = definition && Object.hasOwn(definition.probes, name) ? definition.probes[name] : undefined;
  if (!probe || isIntrusive(probe)) return "never";
  // The duration of a probe does not show how much it loads the product.
  return probe.every ?? (probe.beats === false ? SLOWEST_MS : "by-cost");
}

/** The interval that a probe of this duration can afford, as one of `watched` on its host. */
export const intervalByCost = (tookMs: number, watched = 1): number =>
  Math.min(SLOWEST_MS, Math.max(FASTEST_MS, tookMs / Math.min(OWN_SHARE, HOST_SHARE / watched)));

/** Milliseconds from the start of the last execution to the start of the next. */
export function computeInterval(
  pace: Exclude<ProbePace, "never">,
  { durations, yields }: { readonly durations: readonly number[]; readonly yields: Yield },
  { watched, waitedMs }: { readonly watched: number; readonly waitedMs: number },
): number {
  const tookMs = Math.min(...durations);
  const ms =
    pace === "by-cost" ? Math.max(intervalByCost(tookMs, watched), Math.min(SLOWEST_MS, waitedMs * WAIT_SHARE)) : pace;
  // A refused login needs a person, and many of them may lock the account.
  return yields.result === "unknown" && yields.cannotAsk ? Math.max(ms, SLOWEST_MS) : ms;
}
