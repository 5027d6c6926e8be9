/**
 * Makes output of other programs safe to show: it must not move the cursor or change the colours, the title or the text order of a
 * terminal.
 */
import { parseJson } from "../document/parse-json.ts";

/**
 * Strips terminal escapes (CSI, OSC and the other string sequences) and every control character except newline and tab. Invalid characters
 * and those that reorder the text around them become U+FFFD. Never throws; sanitizing twice changes nothing.
 */
export function sanitize(text: string): string {
  if (PLAIN.test(text)) return text;
  return text.toWellFormed().replaceAll(ESCAPE_SEQUENCE, "").replaceAll(CONTROL, "").replaceAll(REORDERING, "\u{fffd}");
}

/** The lines of a program's output, sanitized; CRLF and lone CR (from a pager or pseudo-terminal) count as line ends. */
export function sanitizeLines(text: string): string[] {
  return sanitize(text.replaceAll(/\r+\n?/g, "\n")).split("\n");
}

/** Those that are not blank, trimmed. */
export const listLines = (text: string): string[] =>
  sanitizeLines(text)
    .map((line) => line.trim())
    .filter((line) => line !== "");

/** The value of a JSON text, with sanitized texts in it. Undefined if it is not JSON, or beyond the limits. */
export function sanitizedJson(text: string): unknown {
  try {
    // A reviver is called for each value, and makes parsing many times slower.
    if (PLAIN.test(text) && !/\\[ubfr]/.test(text)) return parseJson(text);
    return parseJson(text, (_, item) => (typeof item === "string" ? sanitize(item) : item));
  } catch {
    return undefined;
  }
}

/**
 * ECMA-48: CSI (ESC [ or 0x9b) with its parameters; the strings OSC, DCS, SOS, PM, APC up to BEL or ST; any other escape. A string sequence
 * ends at the end of the line at the latest: an unterminated one must not swallow the evidence below it.
 */
const ESCAPE_SEQUENCE = new RegExp(
  [
    String.raw`(?:\x1b\[|\x9b)[0-?]*[ -\/]*[@-~]?`,
    String.raw`(?:\x1b[\]PX^_]|[\x90\x98\x9d-\x9f])[^\x07\x1b\x9c\n\r]*(?:\x07|\x1b\\|\x9c)?`,
    String.raw`\x1b[ -\/]*[0-~]?`,
  ].join("|"),
  "g",
);
/** Most texts: nothing in them can do harm. */
const PLAIN = /^[\n\t -~]*$/;
const CONTROL = /[\p{Cc}--[\n\t]]/gv;
/** Embeddings, overrides and isolates of the bidirectional algorithm. */
const REORDERING = /[\u202a-\u202e\u2066-\u2069]/g;
