/** Reconciles all logs together, because a run depends on the one before it, and facts on the order of events across logs. Pure. */
import { hashOf, isRunLog, logBefore, numberOf } from "../chain.ts";
import { decodeBody, type Entry, type StoredEvent } from "../journal-entry.ts";
import { type Reconciliation, reconcile } from "./reconcile.ts";

type Logs = ReadonlyMap<string, readonly Entry[]>;

/** Earlier runs come first in the result. */
export function reconcileLogs(local: Logs, stored: Logs): Map<string, Reconciliation> {
  const names = [...new Set([...local.keys(), ...stored.keys()])];
  const logs = new Map<string, Reconciliation>();
  for (const name of names.toSorted((a, b) => (numberOf(a).number ?? 0) - (numberOf(b).number ?? 0))) {
    const [mine, theirs] = [local.get(name) ?? [], stored.get(name) ?? []];
    const reconciled = reconcile(mine, theirs);
    const [lost] = reconciled.recreate;
    const before = lost && isRunLog(name) ? logs.get(logBefore(name, decodeBody(lost.body).event) ?? "") : undefined;
    const isDropped = before !== undefined && followsOverruled(lost, before);
    logs.set(name, isDropped ? { ...reconcile([], theirs), overruled: mine } : reconciled);
  }
  return logs;
}

/** Another controller continued the run before, so it may still be open: the lost run that followed its end must stay lost. */
function followsOverruled(lost: Entry | undefined, { overruled }: Reconciliation): boolean {
  if (lost?.n !== 1) return false;
  const { after } = decodeBody(lost.body);
  return overruled.some(({ body }) => hashOf(body) === after);
}

/**
 * The events to create again. The files do not record the order across logs, so it is taken from each event's epoch and time. Within a log,
 * and across the runs of a cluster, the order is kept whatever the clock did.
 */
export function listLostEvents(logs: ReadonlyMap<string, Reconciliation>): StoredEvent[] {
  const latest = new Map<string, WrittenAt>();
  const lost = [...logs].flatMap(([log, { recreate }]) => {
    const series = isRunLog(log) ? numberOf(log).series : log;
    return recreate.map(({ n, body }) => {
      const { by, event } = decodeBody(body);
      const own = { epoch: by.epoch, atMs: (event as { atMs?: number }).atMs ?? 0 };
      const before = latest.get(series) ?? own;
      const at = compareTimes(before, own) > 0 ? before : own;
      latest.set(series, at);
      return { log, n, body, at };
    });
  });
  return lost.toSorted((a, b) => compareTimes(a.at, b.at));
}

interface WrittenAt {
  readonly epoch: number;
  readonly atMs: number;
}

const compareTimes = (a: WrittenAt, b: WrittenAt): number => a.epoch - b.epoch || a.atMs - b.atMs;
