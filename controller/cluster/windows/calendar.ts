/** Resolves the windows and freezes of clusters to instants. Pure. */
import { Temporal } from "temporal-polyfill";
import { DAY_MS, LONGEST_OPENING_MS, type Opening, type Windows } from "../../../shared/cluster/windows.ts";

/** A period, in milliseconds since 1970. The end is exclusive. Either bound may be infinite. */
export interface Span {
  readonly opensMs: number;
  readonly closesMs: number;
}

const ALWAYS: Span = { opensMs: Number.NEGATIVE_INFINITY, closesMs: Number.POSITIVE_INFINITY };
/** Openings that overlap for this long, through both clock changes of a year, are taken never to close. */
const ENDLESS_MS = 370 * DAY_MS;
/** The most windows that one search looks at: about a year of daily ones. */
const MAX_SEARCHED = 400;

/** Lists the spans in which the windows of all clusters are open, beginning with the span that contains `fromMs` or follows it. */
export function* listWindows(all: readonly Windows[], fromMs: number): Generator<Span> {
  let atMs = fromMs;
  for (let searched = 0; searched < MAX_SEARCHED && Number.isFinite(atMs); searched += 1) {
    const spans = all.map((windows) => findWindow(windows, atMs));
    const opensMs = Math.max(...spans.map((span) => span.opensMs));
    const closesMs = Math.min(...spans.map((span) => span.closesMs));
    if (opensMs < closesMs) yield { opensMs, closesMs };
    atMs = Math.max(opensMs, closesMs);
  }
}

/** The end of the freeze that contains this time; null outside of freezes. */
export const findFreezeEnd = (windows: Windows, atMs: number): number | null =>
  listFreezes(windows).find(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs)?.untilMs ?? null;

/** Formats a time like "Sat 2027-03-27 22:00". */
export function formatLocal(ms: number, zone: string): string {
  const local = Temporal.Instant.fromEpochMilliseconds(Math.floor(ms)).toZonedDateTimeISO(zone).toPlainDateTime();
  const weekday = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"][local.dayOfWeek - 1];
  return `${weekday} ${local.toString({ smallestUnit: "minute" }).replace("T", " ")}`;
}

/** Formats a time like "Sat 2027-03-27 22:00 Europe/Berlin (21:00 UTC)". */
export const formatInstant = (ms: number, zone: string): string =>
  `${formatLocal(ms, zone)} ${zone}${/utc$/i.test(zone) ? "" : ` (${formatLocal(ms, "UTC").slice(-5)} UTC)`}`;

/** Finds the first window that closes after this time, with the freezes cut out. */
function findWindow(windows: Windows, afterMs: number): Span {
  const freezes = listFreezes(windows);
  for (let atMs = afterMs; ; ) {
    const { opensMs, closesMs } = findOpening(windows, atMs);
    const insideMs = Math.max(atMs, opensMs);
    const freeze = freezes.find(({ fromMs, untilMs }) => fromMs <= insideMs && insideMs < untilMs);
    if (!freeze)
      return {
        opensMs: Math.max(opensMs, ...freezes.map(({ untilMs }) => untilMs).filter((ms) => ms <= insideMs)),
        closesMs: Math.min(closesMs, ...freezes.map(({ fromMs }) => fromMs).filter((ms) => ms > insideMs)),
      };
    atMs = freeze.untilMs;
  }
}

/** Finds the first opening that closes after this time, ignoring freezes. Openings that overlap or touch count as one. */
function findOpening({ zone, open }: Windows, afterMs: number): Span {
  if (!open) return ALWAYS;
  let span: Span | null = null;
  // This loop ends, because every opening occurs at least twice a year.
  for (let dayMs = (Math.floor((afterMs - LONGEST_OPENING_MS) / DAY_MS) - 2) * DAY_MS; ; dayMs += DAY_MS) {
    const begun = open
      .filter((opening) => beginsOn(opening, dayMs))
      .map((opening) => resolveOpening(zone, opening, dayMs))
      // A clock change can skip a whole range.
      .filter(({ opensMs, closesMs }) => opensMs < closesMs)
      .toSorted((a, b) => a.opensMs - b.opensMs);
    for (const { opensMs, closesMs } of begun) {
      if (span && opensMs <= span.closesMs)
        span = { opensMs: Math.min(span.opensMs, opensMs), closesMs: Math.max(span.closesMs, closesMs) };
      else if (span && span.closesMs > afterMs) return span;
      else span = { opensMs, closesMs };
    }
    if (span && span.closesMs - span.opensMs > ENDLESS_MS) return ALWAYS;
  }
}

function resolveOpening(zone: string, { timeMs, lengthMs, endsByClock }: Opening, dayMs: number): Span {
  const opensMs = resolveLocal(zone, dayMs + timeMs);
  return { opensMs, closesMs: endsByClock ? resolveLocal(zone, dayMs + timeMs + lengthMs) : opensMs + lengthMs };
}

function beginsOn({ weekdays, nth }: Opening, dayMs: number): boolean {
  const day = new Date(dayMs);
  if (!weekdays.includes(day.getUTCDay())) return false;
  if (nth === -1) return new Date(dayMs + 7 * DAY_MS).getUTCMonth() !== day.getUTCMonth();
  return nth === null || Math.ceil(day.getUTCDate() / 7) === nth;
}

/** Resolves the freezes to instants. A freeze that ends in an hour which a clock change repeats covers both occurrences. */
const listFreezes = ({ zone, closed }: Windows): { fromMs: number; untilMs: number }[] =>
  closed.map(({ fromLocalMs, untilLocalMs }) => ({
    fromMs: resolveLocal(zone, fromLocalMs),
    untilMs: resolveLocal(zone, untilLocalMs, untilLocalMs % DAY_MS === 0 ? "compatible" : "later"),
  }));

/** The cache of `resolveLocal`. A waiting job asks for the same times every few seconds, and the zone's rules are slow to read. */
const resolved = new Map<string, number>();
const MAX_RESOLVED = 50_000;

/**
 * Resolves a local time to an instant. With `compatible`, as in iCalendar, a time that a clock change skips moves forward by the gap, and a
 * repeated time is its first occurrence.
 */
function resolveLocal(zone: string, localMs: number, disambiguation: "compatible" | "later" = "compatible"): number {
  const key = `${zone} ${localMs} ${disambiguation}`;
  const known = resolved.get(key);
  if (known !== undefined) return known;
  const local = Temporal.PlainDateTime.from(new Date(localMs).toISOString().slice(0, -1));
  const { epochMilliseconds } = local.toZonedDateTime(zone, { disambiguation });
  if (resolved.size >= MAX_RESOLVED) resolved.clear();
  resolved.set(key, epochMilliseconds);
  return epochMilliseconds;
}
