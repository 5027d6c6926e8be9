/**
 * Extracts JSON that a program prints among other text: warnings before it, statistics after it, several values in a row. Pure.
 */
import { isLogRecord } from "./json-after-banner.ts";
import { sanitize, sanitizedJson } from "./sanitize.ts";

export interface JsonInText {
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
