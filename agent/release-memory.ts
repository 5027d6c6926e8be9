/** Returns memory to the host after the start and after work. V8 alone keeps its garbage for as long as the host has memory to spare. */
import { systemClock } from "../shared/clock.ts";

const CHECK_EVERY_MS = 15_000;
/** A collection blocks the agent for some tens of milliseconds, so it must be worth it. */
const GROWTH_BYTES = 2 * 1024 * 1024;
/** At most, until the agent is as small as it was at rest: the first may fall into work whose sockets and timers are still alive. */
const COLLECTIONS = 3;

/** Runs until the signal aborts. `gc` exists where systemd/bin/muster-agent started this process. */
export async function releaseMemory(signal: AbortSignal): Promise<void> {
  let collectedRss = 0;
  let restingRss = Number.POSITIVE_INFINITY;
  let collectionsDue = 0;
  while (globalThis.gc && !signal.aborted) {
    if (process.memoryUsage.rss() > collectedRss + GROWTH_BYTES) collectionsDue = COLLECTIONS;
    if (collectionsDue > 0) {
      collectionsDue -= 1;
      globalThis.gc({ type: "major", execution: "sync", flavor: "last-resort" });
      collectedRss = process.memoryUsage.rss();
      if (collectedRss <= restingRss + GROWTH_BYTES / 2) collectionsDue = 0;
      if (collectionsDue === 0) restingRss = collectedRss;
    }
    await systemClock.sleep(CHECK_EVERY_MS, signal).catch(() => {});
  }
}
