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

/** `wh.12` -> `wh.11`; the same for orders. Null for the first one and for other logs. */
export function logBefore(log: string): string | null {
  const { series, number } = numberOf(log);
  return number !== null && number > 1 ? `${series}.${number - 1}` : null;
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
