/** Lines of the protocol of Network UPS Tools (RFC 9271), and what its variables mean. Pure. */
import type { UpsReading } from "../../../store/ups-state.ts";

/** A longer runtime is a driver's marker for "unknown", as is 65535. */
const LONGEST_RUNTIME_SECONDS = 30 * 86_400;

/** upsd takes an unescaped # for a comment, even inside quotes. */
export const quoteWord = (word: string): string => `"${word.replaceAll(/["\\#]/g, "\\$&")}"`;

/** The code of an `ERR` line; null for any other line. */
export const parseError = (line: string): string | null => /^ERR ([A-Z-]{1,40})(?: |$)/.exec(line)?.[1] ?? null;

/** Null unless the line answers `GET VAR` for exactly this variable. */
export function parseVariable(line: string, ups: string, variable: string): string | null {
  const start = `VAR ${ups} ${variable} "`;
  if (!line.startsWith(start) || !line.endsWith('"') || line.length === start.length) return null;
  const value = line.slice(start.length, -1);
  return /["\\]|[^ -~]/.test(value.replaceAll(/\\[ -~]/g, "")) ? null : value.replaceAll(/\\(.)/g, "$1");
}

/** Null if the status names no source of power, such as WAIT while the driver starts. */
export function parseReading(status: string, runtime: string | null, charge: string | null): UpsReading | null {
  const flags = status.toUpperCase().split(" ").filter(Boolean);
  // Older drivers for HP add OB for as long as mains power lasts; in a cut OL goes. With LB, upsmon acts on it.
  const doubted = flags.includes("OL") && !flags.includes("LB") ? "OB" : "";
  const [, source] = SOURCES.find(([flag]) => flag !== doubted && flags.includes(flag)) ?? [];
  if (!source) return null;
  const seconds = parseNumber(runtime, LONGEST_RUNTIME_SECONDS);
  const runtimeMs = seconds === null || seconds === 65_535 ? null : Math.round(seconds * 1000);
  return { source, flags, runtimeMs, charge: parseNumber(charge, 100) };
}

/** The first match counts. */
const SOURCES = [
  ["FSD", "forced"],
  ["CAL", "test"],
  ["OB", "battery"],
  ["OL", "mains"],
  ["BYPASS", "mains"],
] as const;

const parseNumber = (text: string | null, max: number): number | null =>
  text !== null && /^\d+(\.\d*)?$/.test(text.trim()) && Number(text) <= max ? Number(text) : null;
