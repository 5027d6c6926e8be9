/** Limits how long a caller waits for work that cannot be cancelled. */
import type { Clock } from "../../shared/clock.ts";

/** Returns the result of `work`, or null if it takes longer than `ms`. The work then goes on. */
export async function awaitWithin<T>(work: Promise<T>, ms: number, clock: Pick<Clock, "sleep">): Promise<T | null> {
  const ended = new AbortController();
  try {
    return await Promise.race([work, clock.sleep(ms, ended.signal).then(() => null)]);
  } finally {
    ended.abort();
  }
}
