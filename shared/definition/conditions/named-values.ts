/**
 * Replaces `@name` in expressions by the definition's named expressions (`values:`). Done once, when the definition is loaded, so that all
 * other code reads plain CEL. Pure.
 */

import { LIMITS } from "../../limits.ts";

const USE = /@([a-z][A-Za-z0-9]*)/g;
/** Values may use other values; anything deeper counts as a cycle. */
const DEEPEST = 20;

/** Replaces `@name` in every text of the document. `@` before an unknown name stays as it is. */
export function withValues<T>(document: T, values: Readonly<Record<string, string>>, enclose = inBrackets): T {
  if (Object.keys(values).length === 0) return document;
  return filled(document, (text) => replaced(text, values, 0, enclose)) as T;
}

const inBrackets = (source: string): string => `(${source})`;

/** `once` keeps its result for the other uses in the same expression. A path stays plain, because `has` takes nothing else. */
export const asEvaluatedOnce = (source: string): string =>
  /^[\w.()]+$/.test(source) && !/\w\(/.test(source) ? `(${source})` : `once(${source})`;

/** Fills in the names of a `let`, and leaves the definition's values. Null if the result is too long. */
export function withLocals(body: string, locals: Readonly<Record<string, string>>): string | null {
  let text = body;
  for (const [local, source] of Object.entries(locals).toReversed()) {
    const uses = valuesUsed(text).filter((name) => name === local).length;
    if (text.length + uses * source.length > LIMITS.localsCharacters) return null;
    text = text.replaceAll(USE, (use, name) => (name === local ? asEvaluatedOnce(source) : use));
  }
  return text;
}

/** Plain CEL of the same syntax. */
export const withoutUses = (source: string): string => source.replaceAll(USE, "_$1");

/** How long all texts of the document become together, without filling them in. */
export function filledLength(document: unknown, values: Readonly<Record<string, string>>): number {
  const texts = Object.entries(values).map(([name, text]) => ({ name, length: text.length, uses: valuesUsed(text) }));
  let lengths = new Map<string, number>();
  const sum = (length: number, uses: readonly string[]) =>
    uses.reduce((total, name) => total + (lengths.get(name) ?? 0), length);
  // Each round fills in one level more.
  for (let depth = 0; depth <= DEEPEST; depth += 1)
    lengths = new Map(texts.map(({ name, length, uses }) => [name, sum(length, uses)]));
  let total = 0;
  filled(document, (text) => {
    total += sum(text.length, valuesUsed(text));
    return text;
  });
  return total;
}

/** The names after an `@`. */
export const valuesUsed = (text: string): string[] => [...text.matchAll(USE)].map(([, name]) => name ?? "");

/** Names of values that use themselves, directly or through others. */
export function circular(values: Readonly<Record<string, string>>): string[] {
  return Object.keys(values).filter((name) => reaches(name, name, values, new Set()));
}

function replaced(
  text: string,
  values: Readonly<Record<string, string>>,
  depth: number,
  enclose: (source: string) => string,
): string {
  if (depth > DEEPEST) return text;
  return text.replaceAll(USE, (use, name: string) => {
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    return value === undefined ? use : enclose(replaced(value, values, depth + 1, enclose));
  });
}

function filled(part: unknown, change: (text: string) => string): unknown {
  if (typeof part === "string") return change(part);
  if (Array.isArray(part)) return part.map((item) => filled(item, change));
  if (typeof part !== "object" || part === null) return part;
  return Object.fromEntries(Object.entries(part).map(([key, item]) => [key, filled(item, change)]));
}

function reaches(from: string, goal: string, values: Readonly<Record<string, string>>, seen: Set<string>): boolean {
  return valuesUsed(values[from] ?? "").some((name) => {
    if (name === goal) return true;
    if (seen.has(name) || !Object.hasOwn(values, name)) return false;
    seen.add(name);
    return reaches(name, goal, values, seen);
  });
}
