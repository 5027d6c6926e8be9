/** Durations as text: the one reader of files, flags and forms, and one writer for each precision that a text needs. Values are milliseconds. */

const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;

export const DURATION_FIX = "write a duration such as 90s, 10m or 1h30m";

/** The notation that is stored and sent to agents. */
const NOTATION = /^(?:\d+(?:ms|s|m|h))+$/;
const PART = /(\d{1,15}(?:\.\d\d?)?)\s*([a-z]+)(?:\s*(?:,\s*)?(?:and\s+)?(?=\d))?/giy;
const UNIT_NAMES: readonly (readonly [RegExp, number])[] = [
  [/^(?:ms|msecs?|milliseconds?)$/i, 1],
  [/^(?:s|secs?|seconds?)$/i, SECOND_MS],
  [/^(?:m|mins?|minutes?)$/i, MINUTE_MS],
  [/^(?:h|hrs?|hours?)$/i, HOUR_MS],
  [/^(?:d|days?)$/i, DAY_MS],
];

/** "30 min" -> "30m", "1.5 hours" -> "90m". Null for what is ambiguous: `90`, `1:30`, `1.500 s` (thousands?), `1M` (months?). */
export function readDuration(text: string): { readonly ms: number; readonly notation: string } | null {
  let ms = 0;
  let notation = "";
  const rest = text.trim().replaceAll(PART, (_, count: string, unit: string) => {
    const unitMs = (unit !== "M" && UNIT_NAMES.find(([names]) => names.test(unit))?.[1]) || Number.NaN;
    const partMs = Math.round(Number(count) * unitMs);
    ms += partMs;
    // Keeps the written units where it can, because a pinned value is compared as text.
    const one = formatDuration(unitMs);
    notation += /^\d+$/.test(count) && one.startsWith("1") ? count + one.slice(1) : formatDuration(partMs);
    return "";
  });
  return rest === "" && Number.isFinite(ms) && NOTATION.test(notation) ? { ms, notation } : null;
}

/** Exact, in the shortest notation of definitions: 600000 -> "10m", 90000 -> "90s", 5400000 -> "90m". */
export function formatDuration(ms: number): string {
  for (const [unitMs, name] of [
    [HOUR_MS, "h"],
    [MINUTE_MS, "m"],
    [SECOND_MS, "s"],
  ] as const)
    if (ms >= unitMs && ms % unitMs === 0) return `${ms / unitMs}${name}`;
  return `${ms}ms`;
}

/** Spells out that notation: "10m" -> "10 min", "1h30m" -> "1 h 30 min". */
export function spelled(duration: string): string {
  return duration
    .replaceAll(/(?<!\d)(\d+)(ms|s|m|h)/g, (_, count, unit) => `${count} ${unit === "m" ? "min" : unit} `)
    .trim();
}

/**
 * In one unit: "5 s", "58 min", "3 h", "12 days". `round`: `Math.ceil` if nothing may be expected earlier, `Math.floor`
 * if nobody should rely on more.
 */
export function inOneUnit(ms: number, round: (count: number) => number = Math.round): string {
  const [unitMs, name] = UNITS.find(([each]) => round(ms / each) <= MAX_OF_A_UNIT) ?? LONGEST;
  return `${Math.max(0, round(ms / unitMs))} ${name}`;
}

/** Above this count, the next unit is used. */
const MAX_OF_A_UNIT = 120;
const UNITS = [
  [SECOND_MS, "s"],
  [MINUTE_MS, "min"],
  [HOUR_MS, "h"],
] as const;
const LONGEST = [DAY_MS, "days"] as const;

/** In up to two units: "42 s", "3 min 5 s", "2 h 10 min", "3 h". */
export function inTwoUnits(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / SECOND_MS));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return seconds % 60 === 0 ? `${minutes} min` : `${minutes} min ${seconds % 60} s`;
  return minutes % 60 === 0 ? `${minutes / 60} h` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** To the second, for a time that is still running: "95 s", "25 min 0 s". */
export function toTheSecond(ms: number): string {
  const seconds = Math.round(ms / SECOND_MS);
  return seconds < 120 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** On a clock, for columns: "0:09", "21:08", "1:02:03". */
export function took(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / SECOND_MS));
  const [h, m, s] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  const two = (n: number) => String(n).padStart(2, "0");
  return h > 0 ? `${h}:${two(m)}:${two(s)}` : `${m}:${two(s)}`;
}

/** An age, exact while it is small: "0.4 s", "12 s", "11 min", "2 h", "3 d". "never" if negative. */
export function age(ms: number): string {
  if (ms < 0) return "never";
  if (ms < 10 * SECOND_MS) return `${(Math.floor(ms / 100) / 10).toFixed(1).replace(/\.0$/, "")} s`;
  if (ms < 2 * MINUTE_MS) return `${Math.floor(ms / SECOND_MS)} s`;
  if (ms < 2 * HOUR_MS) return `${Math.floor(ms / MINUTE_MS)} min`;
  if (ms < 2 * DAY_MS) return `${Math.floor(ms / HOUR_MS)} h`;
  return `${Math.floor(ms / DAY_MS)} d`;
}

/** An estimate, no more precise than it is: "20 s", "3 min", "2 h". */
export function about(ms: number): string {
  if (ms < 90 * SECOND_MS) return `${Math.max(1, Math.ceil(ms / (10 * SECOND_MS))) * 10} s`;
  if (ms < 90 * MINUTE_MS) return `${Math.round(ms / MINUTE_MS)} min`;
  return `${Math.round(ms / HOUR_MS)} h`;
}

/** An estimate as a range: "6-8 min", "40-50 s". One value if both ends read the same. */
export function between(lowMs: number, highMs: number): string {
  const [low, high] = [about(lowMs), about(highMs)];
  if (low === high) return low;
  const [count, unit] = low.split(" ");
  return high.endsWith(` ${unit}`) ? `${count}-${high}` : `${low} to ${high}`;
}
