/** The order in which events were written, where no stream records it. Pure. */
import { isRunLog, numberOf } from "../chain.ts";
import { decodeBody, type StoredEvent } from "../journal-entry.ts";

interface WrittenAt {
  readonly epoch: number;
  readonly atMs: number;
  readonly endsJob: boolean;
}

/**
 * By each event's epoch and time. Within a log, and across the runs of a cluster, the order is kept whatever the clock did. A job that
 * ends in the same millisecond as its run ends after it. `events` are in order within each log.
 */
export function sortAsWritten<E extends StoredEvent>(events: readonly E[]): E[] {
  const latest = new Map<string, WrittenAt>();
  const logs = [...Map.groupBy(events, ({ log }) => log)];
  logs.sort(([a], [b]) => (numberOf(a).number ?? 0) - (numberOf(b).number ?? 0));
  const timed = logs.flatMap(([log, entries]) => {
    const series = isRunLog(log) ? numberOf(log).series : log;
    return entries.map((entry) => {
      const { by, event } = decodeBody(entry.body);
      const { atMs = 0, type } = event as { atMs?: number; type?: string };
      const own = { epoch: by.epoch, atMs, endsJob: type === "order-ended" };
      const before = latest.get(series) ?? own;
      const at = compareTimes(before, own) > 0 ? before : own;
      latest.set(series, at);
      return { entry, at };
    });
  });
  return timed.sort((a, b) => compareTimes(a.at, b.at)).map(({ entry }) => entry);
}

const compareTimes = (a: WrittenAt, b: WrittenAt): number =>
  a.epoch - b.epoch || a.atMs - b.atMs || Number(a.endsJob) - Number(b.endsJob);

/** Keeps the stream's order, unless the stream had lost its beginning, and got it back behind later runs. */
export function correctOrder<E extends StoredEvent>(events: readonly E[]): readonly E[] {
  const newest = new Map<string, number>();
  for (const { log, n } of events) {
    if (n !== 1 || !isRunLog(log)) continue;
    const { series, number } = numberOf(log);
    if ((number ?? 0) < (newest.get(series) ?? 0)) return sortAsWritten(events);
    newest.set(series, number ?? 0);
  }
  return events;
}
