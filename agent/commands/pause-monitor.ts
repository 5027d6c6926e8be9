/**
 * Detects that this process was paused: stopped, starved, or on a suspended machine. Commands accepted before the pause must not start
 * after it: the observations behind them are outdated, and the callers have given up.
 */

import { type Clock, trySleep } from "../../shared/clock.ts";
import { MusterError } from "../../shared/errors.ts";
import type { Started } from "./execution/runner.ts";

/** How often the process checks its clock. */
const TICK_MS = 2_000;
/** Longer than a caller waits (5 s): after such a pause, the caller may be gone. */
const STOOD_MS = 6_000;
/** By then, everything that was waiting in the sockets has been read. */
const READ_WITHIN_MS = 2_000;
/** Longer than a caller waits plus the ledger's writes. */
const STARTS_WITHIN_MS = 10_000;

export class PauseMonitor {
  readonly #clock: Clock;
  #lookedMs: number;
  #stood: { readonly forMs: number; readonly untilMs: number } | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#lookedMs = clock.now();
  }

  /** Checks the clock until the signal aborts; never rejects. */
  async watch(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await trySleep(this.#clock, TICK_MS, signal);
      this.#look();
    }
  }

  /** Throws MusterError("too-late") if the process has just resumed; the command id is then not used up. */
  assertAwake(): void {
    this.#look();
    const stood = this.#stood;
    if (stood === null || this.#clock.now() - stood.untilMs > READ_WITHIN_MS) return;
    const seconds = Math.round(stood.forMs / 1_000);
    throw new MusterError("too-late", `this agent was suspended for ${seconds} s, so the command may be that old`);
  }

  #look(): void {
    const now = this.#clock.now();
    const forMs = now - this.#lookedMs;
    this.#lookedMs = now;
    if (forMs > STOOD_MS) this.#stood = { forMs, untilMs: now };
  }
}

/** `tookMs`: from the arrival of the command to the moment before its start. Null if that was quick. */
export function tookTooLong(tookMs: number): Extract<Started, { started: "no" }> | null {
  if (tookMs <= STARTS_WITHIN_MS) return null;
  const reason = `the agent stalled for ${Math.round(tookMs / 1000)} s`;
  return { started: "no", code: "too-late", reason };
}
