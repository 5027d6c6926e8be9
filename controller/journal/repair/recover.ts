/** Reconciles this controller's files with the stream. Only a new leader does this, because it creates events. */
import { decodeBody, type Entry } from "../journal-entry.ts";
import { formatLines } from "../journal-format.ts";
import type { RetryOptions } from "../retry-while-unavailable.ts";
import type { ReadJournal } from "../snapshots/read-journal.ts";
import type { Reconciliation } from "./reconcile.ts";
import { type RestoreSources, restoreStream } from "./restore-stream.ts";
import type { Watermark } from "./watermark.ts";

export interface Recovered {
  /** How many events were restored to the stream from the files. */
  readonly recreated: number;
  /** Events of the files that were dropped in favour of the stream. Their effects may have happened. */
  readonly overruled: readonly { log: string; n: number; event: unknown }[];
  /** Events missing in both although later ones exist: these logs cannot be folded. */
  readonly missing: readonly { log: string; n: number }[];
}

export interface Recovery {
  readonly report: Recovered;
  /** The last event of each log. Without the runs that a snapshot covers: `fileEndedRuns` sees to them. */
  readonly heads: Map<string, Entry>;
  /** What the stream contained before the last events were restored. */
  readonly read: ReadJournal;
  readonly watermark: Watermark;
}

export async function recover(sources: RestoreSources, retryOptions: RetryOptions): Promise<Recovery> {
  const { logs, texts, read, watermark, recreated } = await restoreStream(sources, "continue", retryOptions);
  await sources.files.rewrite(changedTexts(logs, texts));
  const overruled: { log: string; n: number; event: unknown }[] = [];
  const missing: { log: string; n: number }[] = [];
  const heads = new Map<string, Entry>();
  for (const [log, reconciled] of logs) {
    overruled.push(...reconciled.overruled.map(({ n, body }) => ({ log, n, event: decodeBody(body).event })));
    missing.push(...reconciled.missing.map((n) => ({ log, n })));
    const last = reconciled.history.at(-1);
    if (last) heads.set(log, { n: last.n, body: last.body });
  }
  return { report: { recreated, overruled, missing }, heads, read, watermark };
}

/** One at a time, because all texts together may be hundreds of megabytes. */
function* changedTexts(
  decided: ReadonlyMap<string, Reconciliation>,
  texts: ReadonlyMap<string, string>,
): Generator<readonly [log: string, text: string]> {
  for (const [name, { history }] of decided) {
    const wanted = formatLines(history);
    if (wanted !== (texts.get(name) ?? "")) yield [name, wanted];
  }
}
