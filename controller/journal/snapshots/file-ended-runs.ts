/**
 * Copies the runs and jobs that had ended before a snapshot to this controller's disk. A takeover does not wait for it: nothing is added to their
 * logs any more. The copy is there in case NATS loses its store.
 */
import type { Bus } from "../../../shared/bus/bus.ts";
import type { Logger } from "../../../shared/log.ts";
import { ALL_JOURNAL, logSubject } from "../../../shared/subjects.ts";
import { isRunLog, numberOf } from "../chain.ts";
import { contiguousEvents } from "../contiguous-events.ts";
import { type Entry, parseSubject } from "../journal-entry.ts";
import type { JournalFiles } from "../journal-files.ts";
import { formatLines, parseLines } from "../journal-format.ts";
import { readEvents } from "../read-events.ts";
import { reconcile } from "../repair/reconcile.ts";
import { JOURNAL_STREAM } from "../streams.ts";
import { isOver, type Snapshot } from "./snapshot.ts";

/** So many files are written together: the disk then syncs several at once. All their events are in memory. */
const TOGETHER = 100;

export interface FilingPorts {
  readonly bus: Bus;
  readonly files: JournalFiles;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

type Runs = Map<string, Entry[]>;

/** Returns how many files were written. */
export async function fileEndedRuns(ports: FilingPorts, snapshot: Snapshot): Promise<number> {
  const { bus, signal } = ports;
  const reading: Runs = new Map();
  let written = 0;
  for await (const { subject, sequence, bytes } of bus.readAll(JOURNAL_STREAM, ALL_JOURNAL)) {
    if (signal.aborted || sequence > snapshot.until.sequence) break;
    const place = parseSubject(subject);
    if (!place || !isOver(snapshot, place.log)) continue;
    if (place.n === 1 && reading.size >= TOGETHER) written += await fileRuns(ports, takeWhole(reading, place.log));
    const entries = reading.get(place.log) ?? [];
    entries.push({ n: place.n, body: Buffer.from(bytes).toString() });
    reading.set(place.log, entries);
  }
  return signal.aborted ? written : written + (await fileRuns(ports, reading));
}

/** Takes out all but the newest run of each cluster, which may go on: the next one begins when it has ended. */
function takeWhole(reading: Runs, beginning: string): Runs {
  const after = ({ series, number }: ReturnType<typeof numberOf>) => `${series}.${(number ?? 0) + 1}`;
  const whole = [...reading].filter(([log, entries]) => {
    // Jobs overlap.
    if (!isRunLog(log)) return entries.at(-1)?.body.includes('"type":"order-ended"');
    const next = after(numberOf(log));
    return next === beginning || reading.has(next);
  });
  for (const [log] of whole) reading.delete(log);
  return new Map(whole);
}

/** Returns how many files were missing or different. */
async function fileRuns({ bus, files, log }: FilingPorts, runs: Runs): Promise<number> {
  const before = await files.readAll((name) => runs.has(name));
  const changed: [log: string, text: string][] = [];
  for (const [name, found] of runs) {
    // Not all, if the stream had lost some of them, which then were created again later.
    const isWhole = found.every(({ n }, i) => n === i + 1);
    const entries = isWhole ? found : contiguousEvents(await readEvents(bus, logSubject(name), log)).events;
    const text = formatLines(entries);
    const mine = before.get(name) ?? "";
    if (text === mine) continue;
    changed.push([name, text]);
    for (const { n } of reconcile(parseLines(mine), entries).overruled)
      log.error({ log: name, n }, "dropped an event of this controller's file: NATS has another one of that number");
  }
  if (changed.length > 0) await files.rewrite(changed);
  return changed.length;
}
