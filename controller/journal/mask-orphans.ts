/**
 * An event that is in flight while the stream loses its tail is stored behind a hole, and cannot be deleted. If a controller without the lost
 * events fills the hole with its own, that event is an orphan: it follows from another history, so it must not change the run. Pure.
 */
import { hashOf, isRunLog } from "./chain.ts";
import type { DecodedEvent } from "./journal-entry.ts";

/**
 * Replaces each orphan in a run's log by an event that only takes up its number. `events`: of any logs, without a gap in each.
 * `earlier`: the events before them.
 */
export function maskOrphans<E extends DecodedEvent>(events: readonly E[], earlier: readonly DecodedEvent[] = []): E[] {
  const logs = new Map<string, LogEnd>();
  const mask = <T extends DecodedEvent>(one: T): T => {
    const end = logs.get(one.log);
    if (!end || !isOrphan(one, end)) {
      logs.set(one.log, { last: one, valid: one });
      return one;
    }
    logs.set(one.log, { last: one, valid: end.valid });
    const { atMs } = end.valid.event as { atMs?: number };
    return { ...one, event: { type: "orphan", ignorable: true, atMs } };
  };
  for (const one of earlier) mask(one);
  return events.map(mask);
}

interface LogEnd {
  readonly last: DecodedEvent;
  /** The last one that is no orphan. */
  readonly valid: DecodedEvent;
}

function isOrphan({ log, by, after }: DecodedEvent, { last, valid }: LogEnd): boolean {
  if (after === undefined || by.instance === valid.by.instance || !isRunLog(log)) return false;
  if (after !== hashOf(last.body)) return true;
  // Behind an orphan, only a later leader has read the log as it is now.
  return last !== valid && (by.instance === last.by.instance || by.epoch < valid.by.epoch);
}
