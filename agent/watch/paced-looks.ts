/**
 * Decides when a node that has changed is probed: at once, and again a little later for what the change set off. A node that changes all the
 * time is probed at a bearable rate.
 */
import type { Clock } from "../../shared/clock.ts";

/** A restart by systemd, a new leader: what follows a change shows within seconds. */
const AGAIN_AFTER_MS = [2_000, 10_000] as const;
/** So many looks may follow each other at once. A stop by hand ends one service after the other. */
export const LOOKS_AT_ONCE = 6;
/** After these, one look in this time: a listing may take a third of a second of CPU time. */
export const LOOK_EVERY_MS = 5_000;

interface Pace {
  /** Looks that may still follow at once, as of `at`. */
  left: number;
  at: number;
  /** When the next looks are due, in order. */
  due: number[];
  waits: boolean;
}

export class PacedLooks {
  readonly #clock: Clock;
  readonly #look: (node: string) => void;
  readonly #signal: AbortSignal;
  readonly #paces = new Map<string, Pace>();

  constructor(clock: Clock, look: (node: string) => void, signal: AbortSignal) {
    this.#clock = clock;
    this.#look = look;
    this.#signal = signal;
  }

  changed(node: string): void {
    const now = this.#clock.now();
    const pace = this.#paces.get(node) ?? { left: LOOKS_AT_ONCE, at: now, due: [], waits: false };
    this.#paces.set(node, pace);
    pace.due = [now, ...AGAIN_AFTER_MS.map((ms) => now + ms)];
    this.#lookIfDue(node, pace);
    if (!pace.waits) void this.#follow(node, pace);
  }

  async #follow(node: string, pace: Pace): Promise<void> {
    pace.waits = true;
    while (pace.due.length > 0 && !this.#signal.aborted) {
      const waitMs = Math.max((pace.due[0] ?? 0) - this.#clock.now(), this.#restMs(pace), 1);
      // Another change may have made a look due earlier.
      await this.#clock.sleep(Math.min(waitMs, LOOK_EVERY_MS), this.#signal).catch(() => {});
      if (!this.#signal.aborted) this.#lookIfDue(node, pace);
    }
    pace.waits = false;
  }

  #lookIfDue(node: string, pace: Pace): void {
    const now = this.#clock.now();
    if ((pace.due[0] ?? Number.POSITIVE_INFINITY) > now || this.#restMs(pace) > 0) return;
    pace.due = pace.due.filter((at) => at > now);
    pace.left -= 1;
    this.#look(node);
  }

  /** How long until another look is allowed. */
  #restMs(pace: Pace): number {
    const now = this.#clock.now();
    const earned = Math.floor((now - pace.at) / LOOK_EVERY_MS);
    if (earned > 0) {
      pace.left = Math.min(LOOKS_AT_ONCE, pace.left + earned);
      pace.at = pace.left === LOOKS_AT_ONCE ? now : pace.at + earned * LOOK_EVERY_MS;
    }
    return pace.left > 0 ? 0 : pace.at + LOOK_EVERY_MS - now;
  }
}
