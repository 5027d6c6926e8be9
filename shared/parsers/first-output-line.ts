import { shortenText } from "../shorten-text.ts";
import type { RawOutput } from "../state/observation.ts";
import { isLogRecord } from "./log-record.ts";
import { sanitizeLines } from "./sanitize.ts";

/** Long enough for a cause, short enough for one line of a status. */
const QUOTE_CHARS = 200;

/**
 * The first line that a program printed, as a reason: from stderr, else from stdout. Warnings in JSON come last. A line that ends in a colon,
 * such as "Error:", is joined with the next one.
 */
export function firstOutputLine(raw: Pick<RawOutput, "stdout" | "stderr">): string {
  const lines = [raw.stderr, raw.stdout].flatMap(sanitizeLines).filter((text) => text.trim() !== "");
  const at = Math.max(
    0,
    lines.findIndex((text) => !isLogRecord(text)),
  );
  const [line, next] = lines.slice(at, at + 2).map((text) => text.trim());
  if (line === undefined) return "nothing was printed";
  return shortenText(line.endsWith(":") && next ? `${line} ${next}` : line, QUOTE_CHARS);
}
