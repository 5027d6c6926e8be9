/** Formats and parses lines of the protocol of Network UPS Tools (NUT, RFC 9271), and interprets its variables. Pure. */
import type { UpsReading } from "../../../store/ups-state.ts";

/** A runtime above this limit, or of exactly 65535 seconds, is a driver's marker for "unknown". */
const LONGEST_RUNTIME_SECONDS = 30 * 86_400;

/** Quotes an argument of a request. upsd takes an unescaped # for a comment, even inside quotes. */
export const quoteWord = (word: string): string => `"${word.replaceAll(/["\\#]/g, "\\$&")}"`;

/** The code of an `ERR` line; null for any other line. */
export const parseError = (line: string): string | null => /^ERR ([A-Z-]{1,40})(?: |$)/.exec(line)?.[1] ?? null;

/** Returns the value in an answer to `GET VAR`. Null unless the line is a valid answer for exactly this variable. */
export function parseVariable(line: string, ups: string, variable: string): string | null {
  const start = `VAR ${ups} ${variable} "`;
  if (!line.startsWith(start) || !line.endsWith('"') || line.length === start.length) return null;
  const value = line.slice(start.length, -1);
  return /["\\]|[^ -~]/.test(value.replaceAll(/\\[ -~]/g, "")) ? null : value.replaceAll(/\\(.)/g, "$1");
}

/** Builds a reading from NUT's variables. Null if the status names no source of power, such as WAIT while the driver starts. */
export function parseReading(status: string, runtime: string | null, charge: string | null): UpsReading | null {
  const flags = status.toUpperCase().split(" ").filter(Boolean);
  // Older drivers for HP report OB (on battery) beside OL (online) on mains power, and drop OL in a power cut. So OB is ignored beside OL,
  // unless LB (low battery) is set too: upsmon acts on that.
  const doubted = flags.includes("OL") && !flags.includes("LB") ? "OB" : "";
  const [, source] = SOURCES.find(([flag]) => flag !== doubted && flags.includes(flag)) ?? [];
  if (!source) return null;
  const seconds = parseNumber(runtime, LONGEST_RUNTIME_SECONDS);
  const runtimeMs = seconds === null || seconds === 65_535 ? null : Math.round(seconds * 1000);
  return { source, flags, runtimeMs, charge: parseNumber(charge, 100) };
}

/** The source of power that each flag of `ups.status` stands for. The first match counts. */
const SOURCES = [
  ["FSD", "forced"],
  ["CAL", "test"],
  ["OB", "battery"],
  ["OL", "mains"],
  ["BYPASS", "mains"],
] as const;

const parseNumber = (text: string | null, max: number): number | null =>
  text !== null && /^\d+(\.\d*)?$/.test(text.trim()) && Number(text) <= max ? Number(text) : null;
