/** Limits how long a caller waits for work that cannot be cancelled. */
import type { Clock } from "../../shared/clock.ts";

/** Null if the work takes longer. It goes on. */
export async function awaitWithin<T>(work: Promise<T>, ms: number, clock: Pick<Clock, "sleep">): Promise<T | null> {
  const ended = new AbortController();
  try {
    return await Promise.race([work, clock.sleep(ms, ended.signal).then(() => null)]);
  } finally {
    ended.abort();
  }
}
