/** The other ways in which people write a value. Each function returns its input unless that has exactly one meaning. Pure. */
import { formatDuration } from "../duration-text.ts";

export function readFlag(value: unknown): unknown {
  if (typeof value !== "string") return value;
  return /^(?:true|yes|on)$/i.test(value) || (/^(?:false|no|off)$/i.test(value) ? false : value);
}

/** What YAML takes for a number without quotes. */
const NUMBER = /^(?:[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?|0x[\da-fA-F]+|0o[0-7]+)$/;

export const readNumeric = (value: unknown): unknown =>
  typeof value === "string" && NUMBER.test(value) ? Number(value) : value;

/** Whether it can stand for a list of one. `a, b` and `a b` could be one item or two. */
export const isSingleWord = (text: string): boolean => /^[^\s,;]+$/.test(text);

/** The only name that differs in nothing but case, or in a space or `_` for `-`. */
export function readName(typed: string, names: readonly string[]): string {
  if (names.includes(typed)) return typed;
  const fold = (name: string): string => name.toLowerCase().replaceAll(/[ _]/g, "-");
  const [only = typed, other] = names.filter((name) => name.length === typed.length && fold(name) === fold(typed));
  return other === undefined ? only : typed;
}

const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(?:ms|msecs?|milliseconds?)$/i, 1],
  [/^(?:s|secs?|seconds?)$/i, 1000],
  [/^(?:m|mins?|minutes?)$/i, 60_000],
  [/^(?:h|hrs?|hours?)$/i, 3_600_000],
  [/^(?:d|days?)$/i, 86_400_000],
];

/** "30 min" -> "30m", "1.5 hours" -> "90m". Not `90`, `1:30`, `1.500 s` (thousands?) or `1M` (months?). */
export function readDuration(text: string): string {
  let ms = 0;
  const parts: string[] = [];
  const rest = text.trim().replaceAll(/(\d{1,9}(?:\.\d\d?)?)\s*([a-z]+)\s*/giy, (_, count: string, unit: string) => {
    const unitMs = unit === "M" ? Number.NaN : (UNITS.find(([names]) => names.test(unit))?.[1] ?? Number.NaN);
    ms += Math.round(Number(count) * unitMs);
    // Keeps the written units where it can, because a pinned value is compared as text.
    const short = formatDuration(unitMs);
    parts.push(
      /^\d+$/.test(count) && short.startsWith("1")
        ? count + short.slice(1)
        : formatDuration(Math.round(Number(count) * unitMs)),
    );
    return "";
  });
  return rest === "" && Number.isSafeInteger(ms) ? parts.join("") : text;
}
