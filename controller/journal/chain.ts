/**
 * The chain of hashes through the journal: each event carries the hash of the one before it in its log, and the first event of a run that of
 * the last event of the run before. Pure.
 */
import { createHash } from "node:crypto";
import { type Entry, type EventWriter, encodeBody } from "./journal-entry.ts";

/** SHA-256 of an event's body, exactly as it is stored. */
export const hashOf = (body: string): string => createHash("sha256").update(body).digest("hex");

/** Encodes events `n`, n + 1 …, each with the hash of the one before. `after`: that of event n - 1, null if there is none. */
export function chainEntries(by: EventWriter, events: readonly object[], n: number, after: string | null): Entry[] {
  let before = after;
  return events.map((event, i) => {
    const body = encodeBody(by, event, before);
    before = hashOf(body);
    return { n: n + i, body };
  });
}

/** `wh.12` -> `wh.11`; the same for jobs. Null for the first one and for other logs. `first`: its first event, which names skipped numbers. */
export function logBefore(log: string, first?: unknown): string | null {
  const { series, number } = numberOf(log);
  const before = readFollows(first) ?? (number ?? 0) - 1;
  return before > 0 ? `${series}.${before}` : null;
}

/** The first and the last of the logs that this one skips. Empty if it skips none. */
export function listEndsOfGap(log: string, first: unknown): string[] {
  const { series, number } = numberOf(log);
  const follows = readFollows(first);
  if (follows === undefined || number === null) return [];
  return [...new Set([follows + 1, number - 1])].map((skipped) => `${series}.${skipped}`);
}

export function readFollows(event: unknown): number | undefined {
  const follows = (event as { follows?: unknown } | null | undefined)?.follows;
  return typeof follows === "number" ? follows : undefined;
}

/** The id of a new run or job, after the `newest` and above all `used` numbers, and what its first event says of a gap. */
export function numberNext(
  series: string,
  newest: number,
  used: number,
): { readonly id: string; readonly follows?: number } {
  return used > newest ? { id: `${series}.${used + 1}`, follows: newest } : { id: `${series}.${newest + 1}` };
}

/** `wh.12` -> wh, 12; `wh.facts` -> wh, null. */
export function numberOf(log: string): { readonly series: string; readonly number: number | null } {
  const series = log.slice(0, Math.max(0, log.lastIndexOf(".")));
  const rest = log.slice(series.length + 1);
  return { series, number: /^\d{1,15}$/.test(rest) ? Number(rest) : null };
}

export function isRunLog(log: string): boolean {
  const { series, number } = numberOf(log);
  return number !== null && series !== "order";
}
