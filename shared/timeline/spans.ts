/** Spans of time in a timeline, and what the CLI and the console share to draw them. Pure. */
import { inTwoUnits } from "../duration-text.ts";

export const TIME_KINDS = ["command", "database", "muster", "paused", "queued", "unknown"] as const;
export type TimeKind = (typeof TIME_KINDS)[number];

export const TIME_LABELS: Readonly<Record<TimeKind, string>> = {
  command: "command",
  database: "waiting for the database",
  muster: "Muster's own time",
  paused: "paused",
  queued: "waiting for a window or turn",
  unknown: "not attributed",
};

export const UNKNOWN_NOTE =
  "Not attributed: a wait that has not ended or that an older Muster recorded, a change of controller, a command whose end was not seen, or the time between the steps of a job.";

/** Times count from the start of the run. */
export interface Span<Kind = TimeKind> {
  readonly kind: Kind;
  readonly fromMs: number;
  readonly toMs: number;
  readonly phase: number;
}

/** Cuts off what overlaps the last span, and extends that span if this one continues it. */
export function appendSpan(spans: Span[], { kind, phase, toMs, ...span }: Span): void {
  const last = spans.at(-1);
  const fromMs = Math.max(span.fromMs, last?.toMs ?? 0);
  if (toMs <= fromMs) return;
  if (last?.kind === kind && last.phase === phase && last.toMs === fromMs) spans[spans.length - 1] = { ...last, toMs };
  else spans.push({ kind, fromMs, toMs, phase });
}

export function sumSpans(spans: readonly Span[]): Record<`${TimeKind | "total"}Ms`, number> {
  const sums = { totalMs: 0, commandMs: 0, databaseMs: 0, musterMs: 0, pausedMs: 0, queuedMs: 0, unknownMs: 0 };
  for (const { kind, fromMs, toMs } of spans) {
    sums[`${kind}Ms`] += toMs - fromMs;
    sums.totalMs += toMs - fromMs;
  }
  return sums;
}

/**
 * Divides a bar into cells, null where no span touches. A kind that loses a cell keeps its time as credit for the next,
 * so that a thousand short waits show with their true share.
 */
export function rasterizeSpans(spans: readonly Span<string>[], totalMs: number, width: number): (TimeKind | null)[] {
  const cells = Array.from({ length: width }, () => new Map<TimeKind, number>());
  for (const span of totalMs > 0 ? spans : []) {
    const kind = TIME_KINDS.find((known) => known === span.kind) ?? "unknown";
    const [from, to] = [(span.fromMs * width) / totalMs, (span.toMs * width) / totalMs];
    for (let i = Math.floor(from); i < Math.min(to, width); i++)
      cells[i]?.set(kind, (cells[i]?.get(kind) ?? 0) + Math.min(to, i + 1) - Math.max(from, i));
  }
  const credits = new Map<TimeKind, number>();
  const readCredit = (kind: TimeKind) => credits.get(kind) ?? 0;
  return cells.map((cell) => {
    for (const [kind, part] of cell) credits.set(kind, readCredit(kind) + part);
    const [winner = null] = [...cell.keys()].sort((a, b) => readCredit(b) - readCredit(a));
    if (winner) credits.set(winner, readCredit(winner) - [...cell.values()].reduce((sum, part) => sum + part));
    return winner;
  });
}

/** The `limit` longest, in their original order. */
export function keepLongest<T>(items: readonly T[], limit: number, measure: (item: T) => number): T[] {
  const kept = new Set(items.toSorted((a, b) => measure(b) - measure(a)).slice(0, limit));
  return items.filter((item) => kept.has(item));
}

/** "85 ms", "12.3 s", "3 min 5 s". */
export function formatSpan(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  return ms < 60_000 ? `${(ms / 1_000).toFixed(1)} s` : inTwoUnits(ms - (ms % 1_000));
}

export function formatShare(ms: number, totalMs: number): string {
  const percent = Math.round((100 * ms) / Math.max(1, totalMs));
  return percent === 0 && ms > 0 ? "<1%" : `${percent}%`;
}

export interface Timed {
  readonly times: ReturnType<typeof sumSpans> | null;
}

export const readTime = ({ times }: Timed, kind: TimeKind | "total"): number => times?.[`${kind}Ms`] ?? 0;

export const findLongestMs = (rows: readonly Timed[]): number =>
  rows.reduce((max, row) => Math.max(max, readTime(row, "total")), 0);

/** In a roll of many nodes each takes too little of the run to be seen on its time axis. */
export const areBarsTiny = (timeline: Timed & { readonly rows: readonly Timed[] }): boolean =>
  timeline.rows.length > 0 && findLongestMs(timeline.rows) * 20 < readTime(timeline, "total");

/** One span of each kind, from zero: for comparing durations. */
export function stackTimes(row: Timed): Span[] {
  const spans: Span[] = [];
  for (const kind of TIME_KINDS)
    appendSpan(spans, { kind, phase: -1, fromMs: 0, toMs: (spans.at(-1)?.toMs ?? 0) + readTime(row, kind) });
  return spans;
}
