/**
 * The part of a simulated world that is the same for all products.
 */

import type { Call, Fault } from "../model.ts";

/** `D`: the kinds of events that can be due. `C`: its calls. Times are simulated milliseconds since the world began. */
export interface AnyWorld<D = unknown, C extends Call = Call> extends Scheduled<D> {
  /** Running commands, by id. */
  readonly calls: Record<string, C>;
  /** Number of calls so far. */
  callCount: number;
  faults: Fault[];
}

/** What stays the same for the lifetime of a product's world. */
export interface AnySetup {
  readonly cluster: string;
  readonly seed: number;
  readonly start: "up" | "stopped";
  /** Wall milliseconds since 1970 at simulated 0. */
  readonly epochMs: number;
}

/** The age of a world that starts up, just over three days; and the time since the stop of one that starts stopped. */
export const RUNNING_FOR_MS = 3 * 24 * 3_600_000 + 3_723_000;
export const STOPPED_FOR_MS = 3_600_000;

export interface AnyDue {
  readonly kind: string;
  readonly call?: string;
}

/** A scheduled event of these kinds, with these fields. */
export type Timed<K extends string, Fields = unknown> = K extends unknown ? Readonly<{ kind: K } & Fields> : never;

/** A call prints the rest of its output and ends. */
export type CallEnds = Timed<"end", { call: string; exit: number; out: string; err: string }>;

export const beginState = () => ({ nowMs: 0, calls: {}, callCount: 0, agenda: [], appointmentCount: 0, faults: [] });

// The scheduled events of a simulated world. Pure, except that it changes the world passed to it.

/** `D`: the kinds of events that can be due in a product's world. */
interface Appointment<D> {
  readonly atMs: number;
  /** Breaks ties: first in, first out. */
  readonly order: number;
  readonly due: D;
}

export interface Scheduled<D> {
  nowMs: number;
  agenda: Appointment<D>[];
  appointmentCount: number;
}

/** Removes and returns the earliest event that is due by `nowMs`. */
export function takeNext<D>(world: Scheduled<D>, nowMs: number): Appointment<D> | undefined {
  let next: Appointment<D> | undefined;
  // The agenda is in the order of its appointments, so the first of equal times wins.
  for (const one of world.agenda) if (one.atMs <= nowMs && (!next || one.atMs < next.atMs)) next = one;
  if (next) world.agenda.splice(world.agenda.indexOf(next), 1);
  return next;
}

/** When the next event is due; null if there is none. */
export function nextDueMs(world: { readonly agenda: readonly { readonly atMs: number }[] }): number | null {
  return world.agenda.length === 0 ? null : Math.min(...world.agenda.map(({ atMs }) => atMs));
}
