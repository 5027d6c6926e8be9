/**
 * Parses YAML (or JSON) from outside, in time proportional to its length. The library alone compares each key of a map with all others, and
 * turns maps that are keys into text again and again: 128 KiB took seconds, and 200 bytes took forever. Pure.
 */
import {
  Composer,
  type CST,
  type Document,
  isScalar,
  Lexer,
  type LineCounter,
  Parser,
  visit,
  YAMLParseError,
} from "yaml";
import { type DocumentLimits, LIMITS } from "../limits.ts";

export interface YamlOptions {
  readonly lines?: LineCounter;
  /** `failsafe`: every scalar stays text as written. */
  readonly schema?: "core" | "failsafe";
}

/** `errors` of the document holds all that is wrong, limits included. Its data is then to be read only if they are duplicate keys. */
export function parseYaml(text: string, most: DocumentLimits, { lines, schema = "core" }: YamlOptions = {}): Document {
  const composer = new Composer({ schema, prettyErrors: false, uniqueKeys: false, logLevel: "error" });
  const excess: YAMLParseError[] = [];
  let document: Document | null = null;
  for (const next of composer.compose(tokensOf(text, most, excess, lines), true, text.length)) {
    if (document === null) document = next;
    else {
      document.errors.push(errorAt(next.range[0], "MULTIPLE_DOCS", "the file holds several documents"));
      break;
    }
  }
  if (document === null) throw new TypeError("the YAML library returned no document");
  if (excess.length === 0) keepKeysAsWritten(document);
  document.errors = excess.length > 0 ? excess : [...document.errors, ...badKeys(document)];
  return document;
}

/** The document's data; aliases that unfold to much more than what is written are an error. */
export function dataOf(document: Document): { readonly ok: true; readonly data: unknown } | { readonly ok: false } {
  try {
    return { ok: true, data: document.toJS() as unknown };
  } catch (error) {
    if (error instanceof ReferenceError) return { ok: false };
    throw error;
  }
}

/** Ends early at a limit, which is then in `excess`. */
function* tokensOf(
  text: string,
  most: DocumentLimits,
  excess: YAMLParseError[],
  lines?: LineCounter,
): Generator<CST.Token, void> {
  const beyond = (at: number, message: string) => void excess.push(errorAt(at, "RESOURCE_EXHAUSTION", message));
  if (Buffer.byteLength(text) > most.bytes) return beyond(0, `it is larger than ${Math.floor(most.bytes / 1024)} KiB`);
  const parser = new Parser(lines?.addNewLine);
  lines?.addNewLine(0);
  let count = 0;
  for (const lexeme of new Lexer().lex(text)) {
    count += 1;
    if (count > most.tokens) return beyond(parser.offset, `it holds more than ${most.tokens} words and signs`);
    yield* parser.next(lexeme);
    if (parser.stack.length > LIMITS.nesting)
      return beyond(parser.offset, `it is nested more than ${LIMITS.nesting} levels deep`);
  }
  yield* parser.end();
}

/** A key is a name: the node 007 is not the node 7. */
function keepKeysAsWritten(document: Document): void {
  visit(document, {
    Pair: (_, { key }) => {
      if (isScalar(key) && typeof key.value === "number") key.value = key.source;
    },
  });
}

/** Keys that are twice in their map, and keys that are lists or maps themselves. */
function badKeys(document: Document): YAMLParseError[] {
  const errors: YAMLParseError[] = [];
  visit(document, {
    Map: (_, { items }) => {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        const at = (key as { range?: [number, number, number] | null } | null)?.range?.[0] ?? 0;
        if (key !== null && !isScalar(key))
          errors.push(errorAt(at, "NON_STRING_KEY", "a key is a list, a map or an alias"));
        else if (seen.has(key?.value)) errors.push(errorAt(at, "DUPLICATE_KEY", "Map keys must be unique"));
        else seen.add(key?.value);
      }
    },
  });
  return errors;
}

const errorAt = (at: number, code: YAMLParseError["code"], message: string) =>
  new YAMLParseError([at, at + 1], code, message);
