/** Creates the events again that this controller's files have and the stream lacks. Starts over whenever the stream loses more. */
import type { Bus, BusMessage } from "../../../shared/bus/bus.ts";
import type { Logger } from "../../../shared/log.ts";
import { ALL_JOURNAL, journalSubject, logSubject } from "../../../shared/subjects.ts";
import { mustStillHaveJournal, readBody, readMessage, writeEvent } from "../append-event.ts";
import { hashOf, isRunLog, logBefore, numberOf } from "../chain.ts";
import { decodeBody, type Entry, type StoredEvent } from "../journal-entry.ts";
import type { JournalFiles } from "../journal-files.ts";
import { parseLines } from "../journal-format.ts";
import { readEvents } from "../read-events.ts";
import { isUnavailable, type RetryOptions, retryWhileUnavailable } from "../retry-while-unavailable.ts";
import { type ReadJournal, readJournal, readWithoutSnapshot } from "../snapshots/read-journal.ts";
import { isOver } from "../snapshots/snapshot.ts";
import { type Reconciliation, reconcile } from "./reconcile.ts";
import { Watermark } from "./watermark.ts";
import { sortAsWritten } from "./written-order.ts";

export interface RestoreSources {
  readonly bus: Bus;
  readonly files: JournalFiles;
  readonly journalId: string;
  readonly log: Logger;
  /** Also compares the runs that a snapshot covers. */
  readonly comparesAll?: boolean;
}

interface Comparison {
  /** The stream and the files, before anything was restored. */
  readonly read: ReadJournal;
  readonly texts: ReadonlyMap<string, string>;
  readonly logs: ReadonlyMap<string, Reconciliation>;
  /** The stream contains another controller's event in place of one in the files. */
  readonly isOverruled: boolean;
  /** Covers what was read and what was restored. */
  readonly watermark: Watermark;
}

/** `ifOverruled`: a new leader continues with what the stream contains. One that has acted on its own events must stop. */
export async function restoreStream(
  sources: RestoreSources,
  ifOverruled: "stop" | "continue",
  retryOptions: RetryOptions,
): Promise<Comparison & { readonly recreated: number }> {
  const { bus, journalId } = sources;
  let recreated = 0;
  for (;;) {
    const compared = await compareWithStream(sources, retryOptions);
    if (!compared) continue;
    if (compared.isOverruled && ifOverruled === "stop") return { ...compared, recreated };
    const lost = listLostEvents(compared.logs);
    const batched = await createInBatches(bus, lost, retryOptions.signal);
    recreated += batched ?? 0;
    // The next comparison reads them back.
    if (batched !== 0) continue;
    const { watermark } = compared;
    const mend = async () => ((await watermark.verify()) ? "whole" : "stale");
    let isIntact = true;
    for (const entry of lost) {
      const isWritten = (await writeEvent(bus, { log: entry.log, entry, journalId, mend }, retryOptions)) === "written";
      if (isWritten) recreated += 1;
      isIntact = isWritten && (await watermark.verify([entry]));
      if (!isIntact) break;
    }
    if (isIntact) return { ...compared, recreated };
  }
}

/** Fewer events are created one by one, which spares reading the stream again. */
const FEW = 50;
const BATCH = { events: 1_000, bytes: 2 * 1024 ** 2 };

/** Returns how many were created before a batch was refused. Null if NATS became unavailable. */
async function createInBatches(bus: Bus, lost: readonly StoredEvent[], signal: AbortSignal): Promise<number | null> {
  let created = 0;
  while (lost.length > FEW && created < lost.length) {
    signal.throwIfAborted();
    const batch: BusMessage[] = [];
    let bytes = 0;
    for (const { log, n, body } of lost.slice(created, created + BATCH.events)) {
      batch.push({ subject: journalSubject(log, n), bytes: Buffer.from(body) });
      bytes += body.length;
      if (bytes > BATCH.bytes) break;
    }
    try {
      if (!(await bus.createAll?.(batch))) break;
    } catch (error) {
      if (!isUnavailable(error)) throw error;
      return created || null;
    }
    created += batch.length;
  }
  return created;
}

/** Null if the stream lost its tail while it was read. */
async function compareWithStream(
  { bus, files, journalId, log, comparesAll }: RestoreSources,
  retryOptions: RetryOptions,
): Promise<Comparison | null> {
  const retry = <T>(work: () => Promise<T>): Promise<T> => retryWhileUnavailable(work, retryOptions);
  const mark = await retry(() => readMessage(bus, ALL_JOURNAL));
  await retry(() => mustStillHaveJournal(bus, journalId));
  const read = await retry(() => (comparesAll ? readWithoutSnapshot(bus, log) : readJournal(bus, journalId, log)));
  const { snapshot } = read;
  const texts = await files.readAll((name) => !snapshot || !isOver(snapshot, name));
  const local = new Map([...texts].map(([name, text]) => [name, parseLines(text)]));
  const logs = reconcileLogs(local, await storedLogs(bus, read, local, log, retryOptions));
  const watermark = new Watermark(bus, mark, retryOptions);
  const marked = mark?.sequence ?? 0;
  if ((snapshot?.until.sequence ?? 0) > marked) return null;
  if (!(await watermark.verify(read.events.filter(({ sequence }) => sequence > marked)))) return null;
  const isOverruled = logs.values().some(({ overruled }) => overruled.length > 0);
  return { read, texts, logs, isOverruled, watermark };
}

// What the stream contains of each log that may still grow, without reading the events that a snapshot covers again.

/** Logs that are asked about at the same time. */
const LANES = 64;

/** `local`: the files of this controller. Leaves out the runs that had ended before the snapshot. */
async function storedLogs(
  bus: Bus,
  { snapshot, open, events }: ReadJournal,
  local: ReadonlyMap<string, readonly Entry[]>,
  log: Logger,
  retryOptions: RetryOptions,
): Promise<Map<string, readonly Entry[]>> {
  const found = Map.groupBy([...open.flat(), ...(snapshot?.waiting ?? []), ...events], (event) => event.log);
  if (!snapshot) return found;
  const names = [...new Set([...local.keys(), ...Object.keys(snapshot.heads), ...found.keys()])];
  const waiting = names.filter((name) => !isOver(snapshot, name)).values();
  const stored = new Map<string, readonly Entry[]>();
  const lane = async () => {
    for (const name of waiting) {
      const covered = snapshot.open.includes(name) ? 0 : (snapshot.heads[name] ?? 0);
      const read = () => readFirstEvents(bus, name, covered, local.get(name) ?? [], log);
      stored.set(name, [...(await retryWhileUnavailable(read, retryOptions)), ...(found.get(name) ?? [])]);
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  return stored;
}

/** Events 1 to `count`, in which the snapshot found no gap. Takes them from the file as far as it agrees with the stream. */
async function readFirstEvents(
  bus: Bus,
  name: string,
  count: number,
  local: readonly Entry[],
  log: Logger,
): Promise<readonly Entry[]> {
  const entries = local.slice(0, count);
  const last = entries.at(-1);
  // Each event names the one before by its hash: where the last one is the same, all are.
  if (last && (await readBody(bus, journalSubject(name, last.n))) !== last.body)
    return (await readEvents(bus, logSubject(name), log)).filter(({ n }) => n <= count);
  for (let n = entries.length + 1; n <= count; n += 1) {
    const body = await readBody(bus, journalSubject(name, n));
    if (body !== null) entries.push({ n, body });
  }
  return entries;
}

// Reconciles all logs together, because a run depends on the one before it, and a cluster record on the order of events across logs. Pure.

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

/** The events to create again. */
export function listLostEvents(logs: ReadonlyMap<string, Reconciliation>): StoredEvent[] {
  return sortAsWritten([...logs].flatMap(([log, { recreate }]) => recreate.map(({ n, body }) => ({ log, n, body }))));
}
