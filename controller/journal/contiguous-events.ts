/**
 * Sorts events so that they can be folded: 1, 2, 3 … without a gap in each log. Pure. If the stream lost its tail and
 * events were created again, an event may precede one with a lower number. If an event was lost for good, its log ends
 * before the gap.
 */
import type { JournalEvent } from "./journal-entry.ts";

export interface ContiguousEvents<E extends JournalEvent> {
  /** In stream order, except events that had to wait for an earlier one. */
  readonly events: readonly E[];
  /** Events after a gap. */
  readonly leftOut: readonly E[];
}

/** `found`: events of any logs, in stream order. `headOf`: the number of events of a log that come before them. */
export function contiguousEvents<E extends JournalEvent>(
  found: readonly E[],
  headOf: (log: string) => number = () => 0,
): ContiguousEvents<E> {
  const events: E[] = [];
  const heads = new Map<string, number>();
  const waiting = new Map<string, E>();
  for (const event of found) {
    const { log } = event;
    if (event.n !== (heads.get(log) ?? headOf(log)) + 1) {
      waiting.set(placeOf(log, event.n), event);
      continue;
    }
    let last = event;
    events.push(last);
    // Usually nothing waits.
    while (waiting.size > 0) {
      const place = placeOf(log, last.n + 1);
      const next = waiting.get(place);
      if (!next) break;
      waiting.delete(place);
      events.push(next);
      last = next;
    }
    heads.set(log, last.n);
  }
  return { events, leftOut: [...waiting.values()] };
}

const placeOf = (log: string, n: number) => `${log} ${n}`;
