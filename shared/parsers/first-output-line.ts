import { shortenText } from "../shorten-text.ts";
import type { RawOutput } from "../state/observation.ts";
import { isLogRecord } from "./json.ts";
import { sanitizeLines } from "./sanitize.ts";

/** Long enough for a cause, short enough for one line of a status. */
const QUOTE_CHARS = 200;

/** The first line that a program printed, as a reason: from stderr, else from stdout. Warnings in JSON come last. */
export function firstOutputLine(raw: Pick<RawOutput, "stdout" | "stderr">): string {
  const lines = [raw.stderr, raw.stdout].flatMap(sanitizeLines).filter((text) => text.trim() !== "");
  const line = lines.find((text) => !isLogRecord(text)) ?? lines[0];
  if (line === undefined) return "nothing was printed";
  return shortenText(line.trim(), QUOTE_CHARS);
}
