/** Compares every event in a controller's files with the stream, and copies what the files lack. */
import type { Bus } from "../../../shared/bus/bus.ts";
import { ALL_JOURNAL, journalSubject } from "../../../shared/subjects.ts";
import { readBody } from "../append-event.ts";
import { chainedLog, type Link } from "../audit/chained-log.ts";
import { inJob, verifyChains } from "../audit/verify-journal.ts";
import { hashOf } from "../chain.ts";
import { type Entry, parseSubject, type StoredEvent } from "../journal-entry.ts";
import { type JournalFiles, listLogs, readLogFile } from "../journal-files.ts";
import { formatLines, parseLines } from "../journal-format.ts";
import { readEventsFrom } from "../read-events.ts";
import { JOURNAL_STREAM } from "../streams.ts";
import { reconcile } from "./reconcile.ts";

export interface CopyPorts {
  readonly bus: Bus;
  readonly files: JournalFiles;
  readonly folder: string;
  /** Nothing is written once it has aborted. */
  readonly signal: AbortSignal;
}

export interface CopyComparison {
  /** Logs whose file lacks events of the stream, or has others in their place. `events`: how many the stream has. */
  readonly behind: readonly { readonly log: string; readonly events: number }[];
  /** In each log, the first event that only the file has. */
  readonly ahead: readonly string[];
  /** What is missing from the stream, or breaks its chain. */
  readonly gaps: readonly string[];
}

/** So many events are in memory while they are copied. */
const COPIED_TOGETHER = 100_000;

/** Keeps only the hashes in memory. */
export async function compareCopy(ports: CopyPorts): Promise<CopyComparison> {
  const { bus, folder, signal } = ports;
  const stored = new Map<string, Link[]>();
  for await (const event of readStream(ports)) {
    const links = stored.get(event.log) ?? [];
    links.push(...chainedLog([event]));
    stored.set(event.log, links);
  }
  const behind = [];
  const ahead = [];
  for (const log of new Set([...stored.keys(), ...(await listLogs(folder))])) {
    signal.throwIfAborted();
    const links = stored.get(log)?.sort((a, b) => a.n - b.n) ?? [];
    const local = parseLines(await readLogFile(folder, log));
    const { recreate, overruled, history } = reconcile(
      local.map(({ n, body }) => ({ n, body: hashOf(body) })),
      links.flatMap(({ n, hash, isEvent }) => (isEvent ? { n, body: hash } : [])),
    );
    if (overruled.length > 0 || history.length > local.length) behind.push({ log, events: links.length });
    // It may have been written since the stream was read.
    if (recreate[0] && (await readBody(bus, journalSubject(log, recreate[0].n))) === null)
      ahead.push(`event ${recreate[0].n} of ${log}`);
  }
  // The first release wrote no hashes, also when it led after a later one.
  const isUnchained = (log: string, n: number | null): boolean =>
    stored.get(log)?.find((link) => link.n === n)?.after === null;
  const findings = verifyChains(stored).filter(({ log, n, mayBeLoss }) => !mayBeLoss && !isUnchained(log, n));
  const gaps = inJob(findings).map(({ log, n, says }) => `${n === null ? "" : `event ${n} of `}${log} ${says}`);
  return { behind, ahead, gaps };
}

/** Only for a controller that does not lead. */
export async function copyLogs(ports: CopyPorts, behind: CopyComparison["behind"]): Promise<void> {
  const wanted = new Map<string, Entry[]>();
  let count = 0;
  for (const { log, events } of behind) {
    wanted.set(log, []);
    count += events;
    if (count > COPIED_TOGETHER) break;
  }
  if (wanted.size === 0) return;
  for await (const event of readStream(ports)) wanted.get(event.log)?.push(event);
  const texts = await ports.files.readAll((log) => wanted.has(log));
  const merge = (log: string, entries: Entry[]): string =>
    formatLines(reconcile(parseLines(texts.get(log) ?? ""), entries).history);
  ports.signal.throwIfAborted();
  await ports.files.rewrite(wanted.entries().map(([log, entries]) => [log, merge(log, entries)] as const));
  const rest = behind.slice(wanted.size);
  wanted.clear();
  await copyLogs(ports, rest);
}

/** Appends the new events of a log to its file. False if the file does not end with an event of the stream. */
export async function extendLog({ bus, files, folder, signal }: CopyPorts, log: string): Promise<boolean> {
  const text = await readLogFile(folder, log);
  const local = parseLines(text);
  const last = local.at(-1);
  const found = await readEventsFrom(bus, log, last?.n ?? 1);
  if (last && found.shift()?.body !== last.body) return false;
  signal.throwIfAborted();
  if (text !== formatLines(local)) await files.rewrite([[log, formatLines([...local, ...found])]]);
  else if (found.length > 0) await files.append(log, found).finally(() => files.release(log));
  return true;
}

async function* readStream({ bus, signal }: CopyPorts): AsyncGenerator<StoredEvent> {
  for await (const { subject, bytes } of bus.readAll(JOURNAL_STREAM, ALL_JOURNAL)) {
    signal.throwIfAborted();
    const place = parseSubject(subject);
    if (place) yield { ...place, body: Buffer.from(bytes).toString() };
  }
}
