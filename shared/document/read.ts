/**
 * Reads a YAML (or JSON) document against a schema and reports all errors at once, each with its line and what to write instead.
 */
import { LineCounter } from "yaml";
import type { z } from "zod";
import { InputError, type Problem } from "../errors.ts";
import { type DocumentLimits, LIMITS } from "../limits.ts";
import { knownKeys } from "./known-keys.ts";
import { type LineOf, lineFinder } from "./line-finder.ts";
import { oneOf } from "./nearest.ts";
import { dataOf, parseYaml } from "./parse-yaml.ts";
import { readText } from "./read-text.ts";
import { findMisreadText, readAsWritten, restoreText } from "./written-text.ts";

/** A valid document, with a way to find the line of any part of it. */
export interface ReadDocument<T> {
  readonly value: T;
  readonly file: string;
  readonly text: string;
  /** Line, from 1, of the value at this path, or of its nearest parent if it is missing. */
  lineOf(path: readonly PropertyKey[]): number;
}

/** A document as far as it is readable: its problems, and its value if there are none. */
export interface Inspected<T> {
  readonly problems: readonly Problem[];
  readonly value: T | null;
  /** The plain data, for checks beyond the schema; null if the YAML itself is invalid. */
  readonly raw: unknown;
  /** The same with every number as the text that is written, for values whose type the schema does not know. */
  readonly readWritten?: () => unknown;
  lineOf(path: readonly PropertyKey[]): number;
}

/** Throws InputError with every syntax and schema error. */
export function readDocument<T>(
  file: string,
  text: string,
  schema: z.ZodType<T>,
  most: DocumentLimits = LIMITS.document,
): ReadDocument<T> {
  const { problems, value, lineOf } = inspectDocument(file, text, schema, most);
  if (problems.length > 0 || value === null) throw new InputError(problems);
  return { value, file, text, lineOf };
}

export function inspectDocument<T>(
  file: string,
  text: string,
  schema: z.ZodType<T>,
  most: DocumentLimits = LIMITS.document,
): Inspected<T> {
  const lines = new LineCounter();
  const document = parseYaml(text, most, { lines });
  const lineOf = lineFinder(document, lines);
  const problems = document.errors.slice(0, LIMITS.problems).map(({ code, pos, message }): Problem => {
    const line = lines.linePos(pos[0]).line;
    if (code !== "DUPLICATE_KEY") return { file, line, message, fix: FIXES[code] ?? "fix the YAML" };
    return { file, line, message: `duplicate key: ${keyAt(text, pos[0])}`, fix: "keep one of them" };
  });
  // A duplicate key leaves the rest readable; any other error does not.
  if (document.errors.some((error) => error.code !== "DUPLICATE_KEY"))
    return { problems, value: null, raw: null, lineOf };
  const read = dataOf(document);
  if (!read.ok)
    return { problems: [{ file, line: 1, ...TOO_MANY_ALIASES }, ...problems], value: null, raw: null, lineOf };
  const raw = read.data;
  const readWritten = (): unknown => readAsWritten(document);
  let result = schema.safeParse(raw, { reportInput: true });
  const misread = findMisreadText(result.error?.issues ?? []);
  if (misread.length > 0) {
    restoreText(raw, readWritten(), misread);
    result = schema.safeParse(raw, { reportInput: true });
  }
  if (result.success) return { problems, value: result.data, raw, readWritten, lineOf };
  const issues = result.error.issues.slice(0, LIMITS.problems);
  const wrong = issues.flatMap((issue) => explain(issue, file, lineOf, schema));
  return { problems: [...problems, ...wrong], value: null, raw, readWritten, lineOf };
}

/** Reads the file as well; an unreadable file is reported like other invalid input. */
export function readDocumentFile<T>(file: string, schema: z.ZodType<T>): ReadDocument<T> {
  return readDocument(file, readText(file), schema);
}

const FIXES: Readonly<Record<string, string>> = {
  RESOURCE_EXHAUSTION: "no real file needs as much: is it the right one?",
  NON_STRING_KEY: "write a text as key",
};
const TOO_MANY_ALIASES = { message: "its aliases repeat too much", fix: "write fewer of them" };

function explain(issue: z.core.$ZodIssue, file: string, lineOf: LineOf, schema: z.core.$ZodType): Problem[] {
  const where = issue.path.length > 0 ? issue.path.map(String).join(".") : "the document";
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys.slice(0, LIMITS.problems).map((key) => ({
        file,
        line: lineOf([...issue.path, key]),
        message: `unknown key "${key}" in ${where}`,
        fix: hint(issue) ?? rightKey(key, knownKeys(schema, issue.path)),
      }));
    case "invalid_type": {
      const missing = issue.input === undefined;
      return [
        {
          file,
          line: lineOf(issue.path),
          message: missing ? `${where} is missing` : `${where} is ${describe(issue.input)}`,
          fix: `write ${article(issue.expected)}`,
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
        },
      ];
    case "invalid_union":
      return nearest(issue).flatMap((inner) =>
        explain({ ...inner, path: [...issue.path, ...inner.path] } as z.core.$ZodIssue, file, lineOf, schema),
      );
    default:
      return [
        { file, line: lineOf(issue.path), message: `${where}: ${issue.message}`, fix: hint(issue) ?? "correct it" },
      ];
  }
}

const rightKey = (key: string, known: readonly string[]) =>
  known.length > 0 ? oneOf(key, known) : "remove it, or see the schema for the right name";

/** The branch of a union that the writer most likely meant: its issues lie deepest. */
function nearest(issue: z.core.$ZodIssueInvalidUnion): readonly z.core.$ZodIssue[] {
  const depth = (branch: readonly z.core.$ZodIssue[]) => Math.max(0, ...branch.map((i) => i.path.length));
  const ranked = issue.errors.toSorted((a, b) => depth(b) - depth(a) || a.length - b.length);
  return ranked[0] ?? [];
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
  return typeof input === "number" ? String(input) : JSON.stringify(input);
}

const article = (expected: string) =>
  ({
    record: "a map",
    object: "a map",
    array: "a list",
    string: "a text",
    number: "a number",
    boolean: "true or false",
    int: "a whole number",
  })[expected] ?? expected;

/** Enough to find it. */
const KEY_SHOWN = 100;

function keyAt(text: string, offset: number): string {
  return /^[^\s:]+/.exec(text.slice(offset, offset + KEY_SHOWN))?.[0] ?? "?";
}
