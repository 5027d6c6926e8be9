/**
 * Scales deadlines in rehearsals. They are divided by the speed, but never below a minimum, because real processes on a
 * loaded machine still need real time to answer. At speed 1 nothing changes.
 */
import { GATE_MAX_AGE_MS } from "../../observations/observation-store.ts";

/** The shortest scaled deadline, in real milliseconds. Two cores with a dozen daemons answer well within this time. */
export const DEADLINE_FLOOR_MS = 15_000;
const MIN_LOOK_AGE_MS = 5_000;

/** Returns the deadline in the clock's milliseconds. */
export function scaledDeadline(deadlineMs: number, speed: number): number {
  return speed === 1 ? deadlineMs : Math.max(deadlineMs, DEADLINE_FLOOR_MS * speed);
}

/** Returns how long a person waits for the deadline, in real milliseconds. A scaled one is rounded to whole seconds. */
export function realDeadline(deadlineMs: number, speed: number): number {
  return speed === 1 ? deadlineMs : Math.round(scaledDeadline(deadlineMs, speed) / speed / 1000) * 1000;
}

/** The maximum age of an observation that may be acted on, in the clock's milliseconds. */
export function maxObservationAge(speed: number): number {
  return speed === 1 ? GATE_MAX_AGE_MS : Math.max(GATE_MAX_AGE_MS, MIN_LOOK_AGE_MS * speed);
}

/**
 * How long a run waits when it checks its nodes again: enough for three slow probes. After that, somebody must check why a host is silent.
 */
export const REVERIFY_WITHIN_MS = 60_000;

/** How long a run waits to learn the roles of its nodes: enough for a listing that times out once and is requested again. */
export const ROLES_WITHIN_MS = 60_000;
