/** Finds JSON in the output of programs, which may print other text around it. Pure. */
import type { RawOutput } from "../state/observation.ts";
import { firstOutputLine } from "./first-output-line.ts";
import { isLogRecord } from "./log-record.ts";
import type { ParseResult } from "./parser.ts";
import { sanitize, sanitizedJson, sanitizeLines } from "./sanitize.ts";

/** One object with sanitized texts, as a site's own hooks print it. Output of a failed program does not count. */
export function readJson(raw: RawOutput): ParseResult<Readonly<Record<string, unknown>>> {
  if (raw.exit !== 0)
    return { ok: false, reason: `it exited with ${raw.exit}: ${firstOutputLine({ ...raw, stdout: "" })}` };
  const value = readJsonAfterBanner(raw.stdout);
  if (typeof value === "object" && value !== null && !Array.isArray(value))
    return { ok: true, value: value as Record<string, unknown> };
  return { ok: false, reason: `its output is not one JSON object: ${firstOutputLine({ ...raw, stderr: "" })}` };
}

// Extracts JSON that a program prints among other text: warnings before it, statistics after it, several values in a row. Pure.

interface JsonInText {
  /** In order of appearance. */
  readonly values: readonly unknown[];
  /** The text around them. */
  readonly rest: string;
  /** Something starts like JSON but is invalid or incomplete: the result may be only a part. */
  readonly broken: boolean;
}

/**
 * Finds every array of objects and every object in the text, and sanitizes their texts. `[]` and `{}` count only at the beginning of a
 * line: within a sentence they are not part of the result.
 */
export function jsonInText(untrusted: string): JsonInText {
  const text = sanitize(untrusted.replaceAll(/\r+\n?/g, "\n"));
  const values: unknown[] = [];
  let rest = "";
  let done = 0;
  for (let begin = nextBegin(text, 0); begin !== null; begin = nextBegin(text, done)) {
    const end = endOf(text, begin);
    const value = end === null ? undefined : sanitizedJson(text.slice(begin, end));
    if (end === null || value === undefined) return { values, rest: rest + text.slice(done), broken: true };
    if (!isLogRecord(text.slice(begin, end))) values.push(value);
    rest += text.slice(done, begin);
    done = end;
  }
  return { values, rest: rest + text.slice(done), broken: false };
}

function nextBegin(text: string, from: number): number | null {
  const begin = /\[(?=\s*\{\s*(?:["}]|$))|\{(?=\s*")|(?:\[(?=\s*\])|\{(?=\s*\}))(?<=^[ \t]*.)/gm;
  begin.lastIndex = from;
  return begin.exec(text)?.index ?? null;
}

/** Position after the bracket that closes the one at `begin`; ignores brackets within strings. Null if there is none. */
function endOf(text: string, begin: number): number | null {
  let depth = 0;
  let quoted = false;
  for (let at = begin; at < text.length; at += 1) {
    const char = text[at];
    if (quoted) {
      if (char === "\\") at += 1;
      else if (char === '"') quoted = false;
    } else if (char === '"') quoted = true;
    else if (char === "[" || char === "{") depth += 1;
    else if (char === "]" || char === "}") {
      depth -= 1;
      if (depth === 0) return at + 1;
    }
  }
  return null;
}

// Finds the JSON document that a program prints after warnings or a banner. Pure.

/** How an object or a list of them begins a line. `[warning] text` and Erlang's `{verify, verify_peer}` do not. */
const BEGINNING = /^[ \t]*(?:\{\s*(?:"(?:[^"\\\n]|\\.)*"\s*:|\}[ \t]*$)|\[\s*(?:\{\s*["}]|\][ \t]*$))/m;
/** A member of an object: ahead of the document it shows that this is only a part of a larger one. */
const OPEN_MEMBER = /"\s*:[\s[]*$/;

/**
 * Undefined unless everything from the first beginning on is one document. So neither an inner object of a truncated document nor one of
 * two documents is ever taken for the answer.
 */
function readJsonAfterBanner(stdout: string): unknown {
  const whole = sanitizedJson(stdout);
  if (whole !== undefined) return whole;
  const text = sanitizeLines(stdout.replace(/^\ufeff/, ""))
    .filter((line) => !isLogRecord(line))
    .join("\n");
  const begin = text.search(BEGINNING);
  if (begin < 0) return undefined;
  const banner = text.slice(0, begin).trimEnd();
  return /[[,]$/.test(banner) || OPEN_MEMBER.test(banner) ? undefined : sanitizedJson(text.slice(begin));
}
