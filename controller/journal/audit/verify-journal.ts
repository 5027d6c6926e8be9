/**
 * Finds what was changed, removed or inserted in the journal after it was written. Pure. Each event names the hash of the one before, so a
 * change shows in the event after it. What nothing follows, such as the end of the last run, shows only by its seal.
 */

import { z } from "zod";
import { tryOr } from "../../../shared/errors.ts";
import { isRunLog, logBefore, numberOf } from "../chain.ts";
import type { StoredEvent } from "../journal-entry.ts";
import { chainedLog, type Finding, isChained, type Link } from "./chained-log.ts";

const NOT_CHAINED =
  "names no event before it, though earlier ones do: an older version of Muster wrote it, or it was changed";

export interface Verified {
  readonly logs: number;
  readonly events: number;
  /** Events by an earlier version of Muster that name none before them: a change there does not show. */
  readonly notChained: readonly { readonly log: string; readonly events: number }[];
  readonly findings: readonly Finding[];
}

/** `stored`: all events of one or more clusters, in any order. */
export function verifyJournal(stored: readonly StoredEvent[], seals: readonly Seal[] = []): Verified {
  const logs = new Map([...Map.groupBy(stored, ({ log }) => log)].map(([log, events]) => [log, chainedLog(events)]));
  return {
    logs: logs.size,
    events: stored.length,
    notChained: [...logs].flatMap(([log, links]) => notChained(log, links)),
    findings: inJob([...verifyChains(logs), ...verifySeals(logs, seals)]),
  };
}

export const verifyChains = (logs: ReadonlyMap<string, readonly Link[]>): Finding[] => [
  ...missingRuns(logs),
  ...[...logs].flatMap(([log, links]) => [...verifyLog(log, links), ...verifyBeginning(log, logs)]),
];

export const inJob = <T extends { readonly log: string; readonly n: number | null }>(found: readonly T[]): T[] =>
  found.toSorted((a, b) => compareLogs(a.log, b.log) || (a.n ?? 0) - (b.n ?? 0));

/** bi-prod.9 before bi-prod.10. */
function compareLogs(a: string, b: string): number {
  const [one, other] = [numberOf(a), numberOf(b)];
  return one.series.localeCompare(other.series) || (one.number ?? 0) - (other.number ?? 0) || a.localeCompare(b);
}

/** A log's first event may name none in any version. */
function notChained(log: string, links: readonly Link[]): Verified["notChained"] {
  if (!links.some(({ after }, i) => i > 0 && after === null)) return [];
  return [{ log, events: links.filter(({ after }) => after === null).length }];
}

/** Runs of a cluster, and jobs, are numbered from 1 without a gap, unless the one after it says so. */
function missingRuns(logs: ReadonlyMap<string, readonly Link[]>): Finding[] {
  const numbered = Map.groupBy(logs.keys().map(numberOf), ({ series }) => series);
  return [...numbered].flatMap(([series, found]) => {
    const numbers = [0, ...found.flatMap(({ number }) => number ?? [])].toSorted((a, b) => a - b);
    return numbers.flatMap((number, i) => {
      const next = numbers[i + 1] ?? number + 1;
      const last = logs.get(`${series}.${next}`)?.[0]?.follows ?? next - 1;
      if (last <= number) return [];
      const until = last > number + 1 ? `, and all until ${series}.${last}` : "";
      return [{ log: `${series}.${number + 1}`, n: null, says: `is missing${until}` }];
    });
  });
}

/**
 * Compares the end of a run's log with the hash that the cluster's next run names in its first event. It does the same for
 * jobs. Pure.
 * `log`: the later one.
 */
function verifyBeginning(log: string, logs: ReadonlyMap<string, readonly Link[]>): Finding[] {
  const first = logs.get(log)?.[0];
  if (first?.n !== 1 || !first.isEvent) return [];
  const name = logBefore(log, first);
  if (name === null)
    return first.after === null ? [] : [{ log, n: 1, says: "is not the first one: it names an event before it" }];
  const before = logs.get(name);
  // That one is missing, which is found elsewhere.
  if (!before) return [];
  if (first.after === null) {
    // A log without its beginning has no end to name; that loss is reported elsewhere.
    if (!isChained(before) || before[0]?.n !== 1) return [];
    return [
      { log, n: 1, says: `does not name the end of ${name}: an older version of Muster wrote it, or it was changed` },
    ];
  }
  const named = before.findIndex(({ hash }) => hash === first.after);
  if (named < 0) return [{ log: name, n: null, says: `its end was changed or cut: ${log} began after another event` }];
  const added = before[named + 1];
  // Jobs may be open at the same time; a cluster has one run at a time.
  if (!added || numberOf(log).series === "order") return [];
  return [{ log: name, n: added.n, says: `was added after ${log} had begun` }];
}

/** Compares each event of one log with the hash that the next one names. Pure. */
function verifyLog(log: string, links: readonly Link[]): Finding[] {
  const hashes = new Map(links.map(({ hash, n }) => [hash, n]));
  let wasChained = false;
  return links.flatMap((link, i) => {
    const before = links[i - 1];
    const says = link.isEvent ? verifyLink(link, before, hashes, wasChained) : [[link.n, "cannot be read"] as Said];
    wasChained ||= link.after !== null;
    return says.map(([n, text, mayBeLoss]) => ({ log, n, says: text, ...(mayBeLoss ? { mayBeLoss } : {}) }));
  });
}

type Said = readonly [n: number, says: string, mayBeLoss?: true];

function verifyLink(
  link: Link,
  before: Link | undefined,
  hashes: ReadonlyMap<string, number>,
  wasChained: boolean,
): Said[] {
  const { n, after } = link;
  const expected = (before?.n ?? 0) + 1;
  if (n < expected) return [[n, "is there twice"]];
  if (n > expected) return [[expected, n > expected + 1 ? `is missing, and all until event ${n - 1}` : "is missing"]];
  if (!before) return [];
  if (after === null) return wasChained ? [[n, NOT_CHAINED]] : [];
  const named = hashes.get(after);
  if (named === before.n || !before.isEvent) return [];
  if (named !== undefined && named < before.n) {
    const until = before.n > named + 1 ? `, and all until event ${before.n}` : "";
    return [[named + 1, `was inserted${until}: event ${n} was written after event ${named}`]];
  }
  // A later leader never writes before an earlier one's event, unless the stream had lost what stood there.
  if (link.epoch < before.epoch)
    return [[before.n, `is newer than event ${n}: it was changed, or NATS had lost what stood there`, true]];
  return [[before.n, `was changed, or what followed it was removed: event ${n} was written after another one`]];
}

// Seals: lines of the controllers' system log that contain the hash of a log's last event. Whoever rewrites the journal with all its hashes
// still differs from them. Pure.

const sealSchema = z.object({ seal: z.object({ log: z.string(), n: z.int(), hash: z.string() }) });

export type Seal = z.infer<typeof sealSchema>["seal"];

/** Returns null if the line contains no seal. Whatever journalctl or syslog puts before the JSON is skipped. */
export function parseSeal(line: string): Seal | null {
  if (!line.includes('"seal":')) return null;
  return tryOr(() => sealSchema.parse(JSON.parse(line.slice(line.indexOf("{")))).seal, null);
}

function verifySeals(logs: ReadonlyMap<string, readonly Link[]>, seals: readonly Seal[]): Finding[] {
  return [...Map.groupBy(seals, ({ log }) => log)].flatMap(([log, sealed]): Finding[] => {
    const links = logs.get(log);
    if (!links) return [{ log, n: null, says: "is missing: the system log has a seal of it" }];
    const hashes = new Map(links.map(({ n, hash }) => [n, hash]));
    const last = sealed.reduce((max, { n }) => Math.max(max, n), 0);
    const changed = sealed
      .filter(({ n, hash }) => hashes.has(n) && hashes.get(n) !== hash)
      .map(({ n }) => ({ log, n, says: "is not the one that the system log has a seal of" }));
    const end = links.at(-1)?.n ?? 0;
    if (end < last)
      return [...changed, { log, n: end + 1, says: `was cut off, and all until event ${last}, which was sealed` }];
    // Only the end of a run is sealed. Other logs continue.
    if (end > last && isRunLog(log))
      return [...changed, { log, n: last + 1, says: "was added after the run had ended" }];
    return changed;
  });
}
