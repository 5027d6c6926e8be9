/** Parses lines of keys and values. `KEY: VALUE` is the form of Galera's grastate.dat and of many tools. */
import type { RawOutput } from "../state/observation.ts";
import { firstOutputLine } from "./first-output-line.ts";
import type { ParseResult } from "./parser.ts";
import { sanitizeLines } from "./sanitize.ts";

/**
 * Texts by key; the last one wins. A key may contain blanks, and ends at the first colon. Skips other lines and those that begin with #. Output of
 * a failed program does not count.
 */
export function readFields(raw: RawOutput): ParseResult<Readonly<Record<string, string>>> {
  if (raw.exit !== 0) return { ok: false, reason: `it exited with ${raw.exit}: ${firstOutputLine(raw)}` };
  const pairs = sanitizeLines(raw.stdout).flatMap(pairIn);
  if (pairs.length === 0) return { ok: false, reason: `no KEY: VALUE line in the output: ${firstOutputLine(raw)}` };
  return { ok: true, value: Object.fromEntries(pairs) };
}

function pairIn(line: string): [key: string, value: string][] {
  const colon = line.indexOf(":");
  const key = line.slice(0, colon).trim();
  return colon < 1 || key === "" || key.startsWith("#") ? [] : [[key, line.slice(colon + 1).trim()]];
}

// Parses `KEY=VALUE` lines, as printed by `systemctl show` and many small tools.

/** Texts by key; the last one wins. Skips other lines. Output of a failed program does not count. */
export function readProperties(raw: RawOutput): ParseResult<Readonly<Record<string, string>>> {
  if (raw.exit !== 0) return { ok: false, reason: `it exited with ${raw.exit}: ${firstOutputLine(raw)}` };
  const pairs = propertyPairs(raw.stdout);
  if (pairs.length === 0) return { ok: false, reason: `no KEY=VALUE line in the output: ${firstOutputLine(raw)}` };
  return { ok: true, value: Object.fromEntries(pairs) };
}

/** Each such line in order. A key contains no blank and no `=`; the value is the rest without surrounding blanks. */
export function propertyPairs(text: string): [key: string, value: string][] {
  return sanitizeLines(text).flatMap((line): [string, string][] => {
    const match = /^\s*([^\s=]+)=(.*)$/.exec(line);
    return match?.[1] === undefined ? [] : [[match[1], (match[2] ?? "").trim()]];
  });
}
