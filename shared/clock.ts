/**
 * Time as a dependency. Waiting uses the monotonic clock; the wall clock is for people only.
 */
import { setTimeout as after, setImmediate as soon } from "node:timers/promises";

export interface Clock {
  /** Monotonic milliseconds; comparable only within this process. */
  now(): number;
  /** Wall time in milliseconds since 1970, for people and for the resume gap. */
  wall(): number;
  /** Waits. 0 ms waits only until pending I/O was handled. Rejects with the signal's reason when aborted. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

export const systemClock: Clock = {
  now: () => performance.now(),
  wall: () => Date.now(),
  sleep: async (ms, signal) => {
    try {
      const options = signal ? { signal } : {};
      // The shortest timer takes a millisecond.
      await (ms > 0 ? after(ms, undefined, options) : soon(undefined, options));
    } catch (error) {
      // Node rejects with its own AbortError, whatever the reason was.
      signal?.throwIfAborted();
      throw error;
    }
  },
};

/** Waits, and never rejects: false if the signal aborted first. */
export const trySleep = (clock: Pick<Clock, "sleep">, ms: number, signal: AbortSignal): Promise<boolean> =>
  clock.sleep(ms, signal).then(
    () => true,
    () => false,
  );

/**
 * A clock that runs `speed` times as fast, for rehearsals: intervals, steady times and deadlines shrink together. Its wall clock is the real
 * one, because the log must match what the person watching sees. Real-time timeouts (RPCs, probes) are not compressed.
 */
export function compressedClock(speed: number, base: Clock = systemClock): Clock {
  if (speed === 1) return base;
  return {
    now: () => base.now() * speed,
    wall: base.wall,
    sleep: (ms, signal) => base.sleep(ms / speed, signal),
  };
}
