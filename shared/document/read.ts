/**
 * Reads a YAML (or JSON) document against a schema and reports all errors at once, each with its line and what to write instead.
 */
import type { z } from "zod";
import { InputError, type Problem } from "../errors.ts";
import { type DocumentLimits, LIMITS } from "../limits.ts";
import { memoizeLast } from "../memoize-last.ts";
import type { YamlError, YamlNode } from "./compose-yaml.ts";
import { isNormalText, normalizeText } from "./decode-text.ts";
import { fitSchema, knownKeys, sketchMap } from "./fit-schema.ts";
import { buildLineIndex, type LineIndex } from "./line-index.ts";
import { nearest, oneOf, shorten } from "./nearest.ts";
import { listEntries, parseYaml } from "./parse-yaml.ts";
import { readText } from "./read-text.ts";
import { selectBranch } from "./repair-data.ts";

type LineOf = (path: readonly PropertyKey[]) => number;

const forgivingSchemas = new WeakSet<z.ZodType>();

/** Documents of this schema may use other spellings (fit-schema.ts). Not for definitions, which hosts of other versions must read alike. */
export function allowSpellings<Schema extends z.ZodType>(schema: Schema): Schema {
  forgivingSchemas.add(schema);
  return schema;
}

/** A valid document, with a way to find the line of any part of it. */
export interface ReadDocument<T> {
  readonly value: T;
  readonly file: string;
  readonly text: string;
  /** Line, from 1, of the value at this path, or of its nearest parent if it is missing. */
  lineOf(path: readonly PropertyKey[]): number;
}

/** A problem, with what a reader needs to give a better hint than the schema's. */
export interface DocumentProblem extends Problem {
  readonly unknownKey?: string;
  /** The path of a value that is none of those allowed. */
  readonly invalidPath?: readonly PropertyKey[];
}

/** A document as far as it is readable: its problems, and its value if there are none. */
export interface Inspected<T> {
  readonly problems: readonly DocumentProblem[];
  readonly value: T | null;
  /** The plain data, for checks beyond the schema; null if the YAML itself is invalid. */
  readonly raw: unknown;
  lineOf(path: readonly PropertyKey[]): number;
}

interface InspectedText<T> extends Inspected<T> {
  /** The answers of `lineOf` for another thread. Of a document without `raw` data, only its first line. */
  indexLines(): LineIndex;
}

/** Throws InputError with every syntax and schema error. */
export function readDocument<T>(
  file: string,
  text: string,
  schema: z.ZodType<T>,
  max: DocumentLimits = LIMITS.document,
): ReadDocument<T> {
  const { problems, value, lineOf } = inspectDocument(file, text, schema, max);
  if (problems.length > 0 || value === null) throw new InputError(problems);
  return { value, file, text, lineOf };
}

/** A text that is invalid as it stands is read as it looks: so a no-break space in a valid value stays what it is. */
export function inspectDocument<T>(
  file: string,
  text: string,
  schema: z.ZodType<T>,
  max: DocumentLimits = LIMITS.document,
): InspectedText<T> {
  let exact: InspectedText<T> | null = inspectText(file, text, schema, max);
  // With CR alone as line end, a first comment swallows the whole file.
  if ((exact.problems.length === 0 && Object.keys(exact.raw ?? {}).length > 0) || isNormalText(text)) return exact;
  // Frees the first reading of a large capture before the second.
  exact = null;
  return inspectText(file, normalizeText(text), schema, max);
}

function inspectText<T>(file: string, text: string, schema: z.ZodType<T>, max: DocumentLimits): InspectedText<T> {
  const { root, errors } = parseYaml(text, max);
  const lineAt = createLineCounter(text);
  const lineOf: LineOf = (path) => lineAt(findPosition(root, path));
  const syntaxFix =
    errors.length > 0 && /^[ \t]*\/[/*]/m.test(text) ? "begin a comment with #, not with // or /*" : "fix the YAML";
  const problems = dropConsequences(errors)
    .slice(0, LIMITS.problems)
    .map(({ at, code, message }): Problem => ({ file, line: lineAt(at), message, fix: FIXES[code] ?? syntaxFix }));
  const indexLines = (): LineIndex => buildLineIndex(root, lineAt);
  const refuse = (raw: unknown, all: Problem[]): InspectedText<T> => {
    const nul = text.indexOf("\0");
    // A byte that is not UTF-8 was decoded as U+FFFD. It does no harm in a comment, so the other problems are listed too.
    const undecoded = text.indexOf("\ufffd");
    const causes = undecoded < 0 ? [] : [{ file, line: lineAt(undecoded), ...NOT_UTF8 }];
    return {
      problems: nul < 0 ? [...causes, ...all] : [{ file, line: lineAt(nul), ...NOT_TEXT }],
      ...{ value: null, raw, lineOf },
      indexLines: raw === null ? () => ({ keys: [""], lines: [lineOf([])], ends: [1] }) : indexLines,
    };
  };
  // A duplicate key leaves the rest readable; any other error does not.
  if (errors.some((error) => error.code !== "DUPLICATE_KEY")) return refuse(null, problems);
  const checked = inspectData(file, fitSchema(root, schema, forgivingSchemas.has(schema)), schema, lineOf);
  return checked.problems.length === 0
    ? { ...checked, problems, indexLines }
    : refuse(checked.raw, [...problems, ...checked.problems]);
}

/** After any other error the parser has lost the structure of the document. */
const LOCAL_ERRORS: readonly string[] = ["DUPLICATE_KEY", "BAD_ALIAS", "MULTIPLE_DOCS"];

/** What the parser finds after a syntax error mostly follows from that error. A tab is wrong wherever it indents. */
function dropConsequences(errors: readonly YamlError[]): readonly YamlError[] {
  const tabs = errors.filter(({ code }) => code === "TAB_AS_INDENT");
  if (tabs.length > 0) return tabs;
  const first = errors.find(({ code }) => !LOCAL_ERRORS.includes(code));
  return errors.filter(
    (error) => !first || error === first || (error.at < first.at && LOCAL_ERRORS.includes(error.code)),
  );
}

/** Validates data that were read from a file, or derived from them. */
export function inspectData<T>(file: string, raw: unknown, schema: z.ZodType<T>, lineOf: LineOf): Inspected<T> {
  const result = schema.safeParse(raw, { reportInput: true });
  if (result.success) return { problems: [], value: result.data, raw, lineOf };
  const wrong = result.error.issues.values().flatMap((issue) => explain(issue, file, lineOf, schema));
  return { problems: [...wrong.take(LIMITS.problems)], value: null, raw, lineOf };
}

/** Reads the file as well; an unreadable file is reported like other invalid input. */
export function readDocumentFile<T>(file: string, schema: z.ZodType<T>): ReadDocument<T> {
  return readDocument(file, readText(file), schema);
}

const FIXES: Readonly<Record<string, string>> = {
  RESOURCE_EXHAUSTION: "no real file needs as much: is it the right one?",
  NON_STRING_KEY: "use a string as the key",
  DUPLICATE_KEY: "keep one of them",
  MULTIPLE_DOCS: "put each in a file of its own: one cluster per file",
  ALIASES: "write fewer of them",
  BAD_ALIAS: "define it with &NAME first, or quote a string that begins with *",
  TAB_AS_INDENT: "indent with spaces",
};
const CHANGE_VALUE = "change this value";
const NOT_TEXT = {
  message: "it has NUL bytes: it is binary, UTF-32, UTF-16 without a byte order mark, or a mix of encodings",
  fix: "save it as plain text in UTF-8",
};
const NOT_UTF8 = { message: "it has a byte that is not UTF-8, as in a Windows code page", fix: NOT_TEXT.fix };

function explain(issue: z.core.$ZodIssue, file: string, lineOf: LineOf, schema: z.core.$ZodType): DocumentProblem[] {
  const where = issue.path.length > 0 ? issue.path.map(String).map(shorten).join(".") : "the document";
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys.slice(0, LIMITS.problems).map((key) => ({
        file,
        line: lineOf([...issue.path, key]),
        message: `unknown key "${shorten(key)}" in ${where}`,
        unknownKey: key,
        fix: hint(issue) ?? rightKey(key, knownKeys(schema, issue.path)),
      }));
    case "invalid_type": {
      const missing = issue.input === undefined;
      const example = ["record", "object"].includes(issue.expected) ? sketchMap(schema, issue.path) : null;
      return [
        {
          file,
          line: lineOf(issue.path),
          message: missing ? `${where} is missing` : `${where} is ${describe(issue.input)}`,
          fix: example ? `write a map, such as ${example}` : `write ${article(issue.expected)}`,
        },
      ];
    }
    case "invalid_key":
    case "invalid_element":
      return issue.issues.flatMap((inner) =>
        explain({ ...inner, path: [...issue.path, ...inner.path] } as z.core.$ZodIssue, file, lineOf, schema),
      );
    case "invalid_value":
      return [
        {
          file,
          line: lineOf(issue.path),
          message: `${where} is ${describe(issue.input)}`,
          fix: `write one of: ${issue.values.map(String).join(", ")}`,
          invalidPath: issue.path,
        },
      ];
    case "invalid_union":
      if (issue.errors.length === 0)
        return [{ file, line: lineOf(issue.path), message: `${where}: ${issue.message}`, fix: CHANGE_VALUE }];
      return selectBranch(issue).flatMap((inner) =>
        explain({ ...inner, path: [...issue.path, ...inner.path] } as z.core.$ZodIssue, file, lineOf, schema),
      );
    default:
      return [
        { file, line: lineOf(issue.path), message: `${where}: ${issue.message}`, fix: hint(issue) ?? CHANGE_VALUE },
      ];
  }
}

/** A longer list of keys is not read. */
const MAX_KEYS_LISTED = 30;

function rightKey(key: string, known: readonly string[]): string {
  if (known.includes(key)) return "it cannot be combined with the other keys of this entry: remove it";
  const distinct = [...new Set(known)];
  if (distinct.length > 0 && distinct.length <= MAX_KEYS_LISTED) return oneOf(key, distinct);
  const near = nearest(key, distinct);
  return near.length > 0 ? `did you mean ${near.join(" or ")}?` : "remove it, or see the schema for the right name";
}

/** A schema says what to write instead through `params.fix` of a custom issue. */
function hint(issue: z.core.$ZodIssue): string | undefined {
  if (issue.code !== "custom") return undefined;
  const fix = issue.params?.fix;
  return typeof fix === "string" ? fix : undefined;
}

function describe(input: unknown): string {
  if (input === null) return "empty";
  if (Array.isArray(input)) return "a list";
  if (typeof input === "object") return "a map";
  return typeof input === "number" ? String(input) : JSON.stringify(typeof input === "string" ? shorten(input) : input);
}

const article = (expected: string) =>
  ({
    record: "a map",
    object: "a map",
    array: "a list: [a, b]",
    string: "a string",
    number: "a number",
    boolean: "true or false",
    int: "a whole number",
  })[expected] ?? expected;

// Finds the line of any part of a YAML document. Each map is searched once, so that a thousand errors cost no more than one.

/** Position of the value at this path, or of its nearest parent if it is missing. */
function findPosition(root: YamlNode, path: readonly PropertyKey[]): number {
  let [node, at] = [root, root.at];
  for (const part of path) {
    const item = node.kind === "list" ? node.items[Number(part)] : undefined;
    const [, value = item, key = item] = indexEntries(node).get(String(part)) ?? [];
    if (!value || !key) break;
    [node, at] = [value, key.at];
  }
  return at;
}

/** The first of equal keys. */
const indexEntries = memoizeLast(
  (map: YamlNode) => new Map([...listEntries(map)].reverse().map((entry) => [entry[0], entry])),
);

const BLOCK = 1024;

/** Returns the line, from 1, of a position. Keeps one number for each block of text: a capture may have millions of lines. */
function createLineCounter(text: string): (at: number) => number {
  const firstLines = [1];
  const countFrom = (block: number, end: number): number => {
    let line = firstLines[block] ?? 1;
    for (let i = block * BLOCK; i < end; i += 1) if (text[i] === "\n") line += 1;
    return line;
  };
  return (at) => {
    for (let next = firstLines.length; next * BLOCK <= at; next += 1)
      firstLines.push(countFrom(next - 1, next * BLOCK));
    return countFrom(Math.floor(at / BLOCK), at);
  };
}
