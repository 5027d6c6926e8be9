/**
 * Parses the output of programs that print one JSON object, such as a site's own hooks.
 */
import type { RawOutput } from "../state/observation.ts";
import { readJsonAfterBanner } from "./json-after-banner.ts";
import type { ParseResult } from "./parser.ts";
import { sanitizeLines } from "./sanitize.ts";

/** The object with sanitized texts. Output of a failed program does not count. */
export function readJson(raw: RawOutput): ParseResult<Readonly<Record<string, unknown>>> {
  if (raw.exit !== 0) return { ok: false, reason: `it exited with ${raw.exit}: ${firstLine(raw.stderr)}` };
  const value = readJsonAfterBanner(raw.stdout);
  if (typeof value === "object" && value !== null && !Array.isArray(value))
    return { ok: true, value: value as Record<string, unknown> };
  return { ok: false, reason: `its output is not one JSON object: ${firstLine(raw.stdout)}` };
}

const firstLine = (text: string) =>
  (sanitizeLines(text).find((line) => line.trim() !== "") ?? "nothing printed").slice(0, 200);
