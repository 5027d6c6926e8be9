/** Creates the events again that this controller's files have and the stream lacks. Starts over whenever the stream loses more. */
import type { Bus } from "../../../shared/bus/bus.ts";
import type { Logger } from "../../../shared/log.ts";
import { ALL_JOURNAL } from "../../../shared/subjects.ts";
import { mustStillHold, readMessage, writeEvent } from "../append-event.ts";
import type { JournalFiles } from "../journal-files.ts";
import { parseLines } from "../journal-lines.ts";
import { type RetryOptions, retryWhileUnavailable } from "../retry-while-unavailable.ts";
import { type ReadJournal, readJournal } from "../snapshots/read-journal.ts";
import { isOver } from "../snapshots/snapshot.ts";
import { storedLogs } from "../snapshots/stored-logs.ts";
import type { Reconciliation } from "./reconcile.ts";
import { listLostEvents, reconcileLogs } from "./reconcile-logs.ts";
import { Watermark } from "./watermark.ts";

export interface RestoreSources {
  readonly bus: Bus;
  readonly files: JournalFiles;
  readonly journalId: string;
  readonly log: Logger;
}

interface Comparison {
  /** The stream and the files, before anything was restored. */
  readonly read: ReadJournal;
  readonly texts: ReadonlyMap<string, string>;
  readonly logs: ReadonlyMap<string, Reconciliation>;
  /** The stream holds another controller's event in place of one in the files. */
  readonly isOverruled: boolean;
  /** Covers what was read and what was restored. */
  readonly watermark: Watermark;
}

/** `ifOverruled`: a new leader continues with what the stream holds. One that has acted on its own events must stop. */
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
    const { watermark } = compared;
    const mend = async () => ((await watermark.verify()) ? "whole" : "stale");
    let isIntact = true;
    for (const entry of listLostEvents(compared.logs)) {
      const isWritten = (await writeEvent(bus, { log: entry.log, entry, journalId, mend }, retryOptions)) === "written";
      if (isWritten) recreated += 1;
      isIntact = isWritten && (await watermark.verify([entry]));
      if (!isIntact) break;
    }
    if (isIntact) return { ...compared, recreated };
  }
}

/** Null if the stream lost its tail while it was read. */
async function compareWithStream(
  { bus, files, journalId, log }: RestoreSources,
  retryOptions: RetryOptions,
): Promise<Comparison | null> {
  const retry = <T>(work: () => Promise<T>): Promise<T> => retryWhileUnavailable(work, retryOptions);
  const mark = await retry(() => readMessage(bus, ALL_JOURNAL));
  await retry(() => mustStillHold(bus, journalId));
  const read = await retry(() => readJournal(bus, journalId, log));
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
