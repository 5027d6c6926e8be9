/** Times the turns of a run's loop, and detects when the loop has stood still. */
import type { Clock } from "../../../shared/clock.ts";

/** Lets a loop rest until something wakes it or a time has come. */
export class Alarm {
  readonly #clock: Clock;
  readonly #over: AbortSignal;
  #wake: () => void = () => undefined;
  #woken = false;
  #dueMs = 0;
  /** When the current timer fires. */
  #timerMs = Number.POSITIVE_INFINITY;

  /** When `over` aborts, the timers end without waking the loop. */
  constructor(clock: Clock, over: AbortSignal) {
    this.#clock = clock;
    this.#over = over;
  }

  wake(): void {
    this.#woken = true;
    this.#wake();
  }

  /** Forgets earlier calls of `wake`. Call this before looking for what is new, so that nothing is missed. */
  reset(): void {
    this.#woken = false;
  }

  /** Sets the clock time at which to wake, in place of the previous one. */
  set(dueMs: number): void {
    this.#dueMs = dueMs;
  }

  async rest(): Promise<void> {
    this.#startTimer();
    if (!this.#woken)
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    this.#wake = () => undefined;
    // Observations of several nodes often arrive together; one turn takes them all.
    await this.#clock.sleep(0);
  }

  /** Starts a timer for the due time. If one that fires earlier is running, it is kept, and starts the next one when it fires. */
  #startTimer(): void {
    if (this.#timerMs <= this.#dueMs) return;
    const atMs = this.#dueMs;
    this.#timerMs = atMs;
    const fires = () => {
      if (this.#timerMs !== atMs) return;
      this.#timerMs = Number.POSITIVE_INFINITY;
      if (this.#clock.now() >= this.#dueMs) this.wake();
      else this.#startTimer();
    };
    this.#clock.sleep(Math.max(0, atMs - this.#clock.now()), this.#over).then(fires, () => undefined);
  }
}

/** The rest for each node of the phase: 20 ms for a thousand. On an idle machine a decision takes less than a tenth of that. */
const REST_MS_PER_NODE = 0.02;
/** Shorter rests are skipped, so a phase of fewer than a hundred nodes is decided about as soon as anything changes. */
const SHORTEST_MS = 2;
/** The longest rest for up to a thousand nodes. Nobody notices it, and a longer one would add to a stall of the machine. */
const LONGEST_MS = 50;
/**
 * Beyond a thousand nodes the longest rest grows by this much per node, or decisions would leave no time for the calls that they wait for.
 */
const LONGEST_MS_PER_NODE = 0.05;

/**
 * Lets a run rest between its decisions. A decision about a thousand nodes takes milliseconds, and their observations arrive one by one.
 * Whatever comes while the loop rests is taken together, so that a step costs the same in a small phase and in a big one.
 */
export class DecisionPace {
  readonly #clock: Pick<Clock, "now" | "sleep">;
  #beganMs = 0;
  #nextMs = 0;

  /** `clock` must give real time, even in a rehearsal. */
  constructor(clock: Pick<Clock, "now" | "sleep">) {
    this.#clock = clock;
  }

  begins(): void {
    this.#beganMs = this.#clock.now();
  }

  /**
   * Call this after a decision about a phase of `nodes` nodes. On a busy machine the rest lasts as long as the decision took, up to a
   * limit.
   */
  ends(nodes: number): void {
    const now = this.#clock.now();
    this.#nextMs =
      now +
      Math.min(
        Math.max(LONGEST_MS, nodes * LONGEST_MS_PER_NODE),
        Math.max(now - this.#beganMs, nodes * REST_MS_PER_NODE),
      );
  }

  /** Resolves when the next decision may be made. */
  async mayDecide(): Promise<void> {
    const restMs = this.#nextMs - this.#clock.now();
    if (restMs >= SHORTEST_MS) await this.#clock.sleep(restMs);
  }
}

/** A longer gap between two turns of a loop counts as a stall. No turn takes that long otherwise. */
const STALLED_MS = 5_000;
/** The lower limit of that gap in real time, however much the clock is compressed. */
const STALLED_FLOOR_MS = 2_000;

/** Notices that a loop stood still because the process was suspended or NATS was unavailable. */
export class StallDetector {
  readonly #clock: Pick<Clock, "now">;
  readonly #stalledMs: number;
  #turnedMs: number | null = null;

  constructor(clock: Pick<Clock, "now">, speed: number) {
    this.#clock = clock;
    this.#stalledMs = Math.max(STALLED_MS, STALLED_FLOOR_MS * speed);
  }

  /** Call this at every turn of the loop. Returns whether the previous turn was too long ago. */
  turn(): boolean {
    const before = this.#turnedMs;
    this.#turnedMs = this.#clock.now();
    return before !== null && this.#turnedMs - before > this.#stalledMs;
  }
}
