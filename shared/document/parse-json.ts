/**
 * Parses JSON from outside (pure). JSON.parse accepts a million levels, and whoever reads, compares or prints such a value later fails.
 */
import { LIMITS } from "../limits.ts";

type Reviver = (key: string, value: unknown) => unknown;

/** Throws SyntaxError for invalid JSON, and for more nesting than any real value has. */
export function parseJson(text: string, reviver?: Reviver): unknown {
  checkShape(text, Number.POSITIVE_INFINITY);
  return JSON.parse(text, reviver) as unknown;
}

/** Also refuses more than about `maxValues` values, before they take any memory. */
export function parseSmallJson(text: string, maxValues: number): unknown {
  checkShape(text, maxValues);
  return JSON.parse(text) as unknown;
}

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;

function checkShape(text: string, maxValues: number): void {
  let depth = 0;
  let values = 1;
  for (let at = 0; at < text.length; at += 1) {
    const char = text.charCodeAt(at);
    if (char === QUOTE) at = endOfString(text, at);
    else if (char === COMMA) values += 1;
    else if (char === 0x5b || char === 0x7b) {
      depth += 1;
      values += 1;
      if (depth > LIMITS.nesting) throw new SyntaxError(`it is nested more than ${LIMITS.nesting} levels deep`);
    } else if (char === 0x5d || char === 0x7d) depth -= 1;
    if (values > maxValues) throw new SyntaxError(`it has more than ${maxValues} values`);
  }
}

/** Position of the closing quote; the end of the text if there is none. */
function endOfString(text: string, begin: number): number {
  for (let at = begin + 1; at < text.length; at += 1) {
    const char = text.charCodeAt(at);
    if (char === QUOTE) return at;
    if (char === BACKSLASH) at += 1;
  }
  return text.length;
}
