import { type FailureCode, findFailureCode, ProbeError } from "../../shared/state/failure-code.ts";
import type { RawOutput, Yield } from "../../shared/state/observation.ts";

/** The result of one probe; only probes that run a command have raw output. */
export interface ProbeAnswer {
  readonly yields: Yield;
  readonly raw?: RawOutput;
}

export const seen = (value: unknown): Yield => ({ result: "seen", value });
/** It may answer later. */
export const unknown = (reason: string, code?: FailureCode): Yield => ({
  result: "unknown",
  reason,
  ...(code && { code }),
});
export const answerUnknown = (reason: string, code?: FailureCode): ProbeAnswer => ({ yields: unknown(reason, code) });

/** It cannot answer before somebody changes this host or its configuration. In doubt: unknown, since a condition may pass without this answer. */
export const cannotAsk = (reason: string, code?: FailureCode): Yield => ({
  result: "unknown",
  reason,
  ...(code && { code }),
  cannotAsk: true,
});

/** Thrown for the same where a connection is made. */
export class CannotAsk extends ProbeError {}
export const noAnswer = (error: unknown, reason: string): Yield =>
  (error instanceof CannotAsk ? cannotAsk : unknown)(reason, findFailureCode(error));

/**
 * The first items of a list that is published for people (pure). The number of omitted items is appended, so that an expression over the
 * whole list meets an item without the keys it reads, and is unknown.
 */
export interface More {
  readonly more: number;
}

export function firstOf<T, U>(items: readonly T[], max: number, describe: (item: T) => U): (U | More)[] {
  const shown = items.slice(0, max).map(describe);
  return items.length > max ? [...shown, { more: items.length - max }] : shown;
}
