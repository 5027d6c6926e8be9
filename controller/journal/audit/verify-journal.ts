/**
 * Finds what was changed, removed or inserted in the journal after it was written. Pure. Each event names the hash of the one before, so a
 * change shows in the event after it. What nothing follows, such as the end of the last run, shows only by its seal.
 */
import { numberOf } from "../chain.ts";
import type { StoredEvent } from "../journal-entry.ts";
import { chainedLog, type Finding, type Link } from "./chained-log.ts";
import { type Seal, verifySeals } from "./seals.ts";
import { verifyBeginning } from "./verify-beginning.ts";
import { verifyLog } from "./verify-log.ts";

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
    findings: inOrder([
      ...missingRuns(logs),
      ...[...logs].flatMap(([log, links]) => [...verifyLog(log, links), ...verifyBeginning(log, logs)]),
      ...verifySeals(logs, seals),
    ]),
  };
}

export const inOrder = <T extends { readonly log: string; readonly n: number | null }>(found: readonly T[]): T[] =>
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

/** Runs of a cluster, and orders, are numbered from 1 without a gap, unless the one after it says so. */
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
