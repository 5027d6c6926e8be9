/**
 * Finds expressions of a definition that load, but can never mean what they say: unknown functions, fields, marks and baselines, values that
 * a field never has, and wrong types. Such a definition must keep loading, so only `muster check` reports them. Pure.
 */
import type { ReadDocument } from "../../document/read.ts";
import type { Problem } from "../../errors.ts";
import { copyEnvironment } from "../conditions/expression.ts";
import type { Place } from "../conditions/scope.ts";
import type { DefinitionFile } from "../schema.ts";
import { findPlace, listExpressions, type Written } from "../validation/expressions.ts";
import { declareScope } from "./declare-scope.ts";
import { type Fault, findExpressionFaults } from "./expression-faults.ts";
import { DYNAMIC, type Shape } from "./shape.ts";
import { TypeChecker } from "./type-checker.ts";

/** The keys whose expressions decide something. */
const TRUE_OR_FALSE: readonly PropertyKey[] = ["that", "passes", "when", "while"];

/** As at an evaluation, where nothing is declared. */
const undeclared = copyEnvironment();

/** `document`: a loaded definition, with its values filled in. */
export function findTypeFaults({ file, text, value, lineOf }: ReadDocument<DefinitionFile>): Problem[] {
  const findChecker = prepareCheckers(value);
  const found = [...listExpressions(value)].flatMap((written) =>
    checkExpression(written, findChecker(written.path)).map((fault) => ({ ...fault, ...written })),
  );
  // A mistake in a named value recurs wherever that is used.
  const inValues = found.filter(({ path }) => path[0] === "values");
  const origins = found.filter(
    ({ message, source }) =>
      !inValues.some((other) => other.message === message && source.includes(`(${other.source})`)),
  );
  const lines = text.split("\n");
  const problems = origins.map(({ path, word, message, fix }) => ({
    file,
    line: findLine(lines, lineOf([...path]), word),
    message,
    fix,
  }));
  const distinct = new Map(problems.map((problem) => [`${problem.line} ${problem.message}`, problem]));
  return [...distinct.values()].toSorted((a, b) => a.line - b.line);
}

function checkExpression({ path, source }: Written, checker: TypeChecker): Fault[] {
  const checked = checker.check(source);
  const faults = findExpressionFaults(checked, { checker, source });
  if (faults.length > 0) return faults;
  const { error } = undeclared.check(source);
  if (error)
    return [{ word: "", message: `it can never be evaluated (${error.summary})`, fix: "correct the expression" }];
  const key = path.at(-1) ?? "";
  const type = checked.root.checkedType?.name ?? "dyn";
  if (path[0] === "values" || !TRUE_OR_FALSE.includes(key) || ["bool", "dyn", "T"].includes(type)) return [];
  return [{ word: "", message: `\`${String(key)}\` is never true or false`, fix: "compare the value with something" }];
}

/** Each is built at its first use. */
function prepareCheckers(definition: DefinitionFile): (path: Written["path"]) => TypeChecker {
  const listings = new TypeChecker(declareScope(definition, "listing", DYNAMIC));
  const rowsByBinding = new Map(
    Object.entries(definition.bindings).map(([name, { rows }]) => {
      const shape = listings.findShape(listings.check(rows).root);
      return [name, shape.kind === "list" ? shape.item : DYNAMIC];
    }),
  );
  // Outside a binding, `row` may come from any listing.
  const rows = new Set<Shape>(rowsByBinding.values());
  const [anyRow = DYNAMIC] = rows.size === 1 ? rows : [];
  const checkers = new Map<string, TypeChecker>();
  return (path) => {
    const place: Place = findPlace(path);
    const binding = place === "listedRow" ? String(path[1]) : "";
    const key = `${place} ${binding}`;
    const checker =
      checkers.get(key) ?? new TypeChecker(declareScope(definition, place, rowsByBinding.get(binding) ?? anyRow));
    checkers.set(key, checker);
    return checker;
  };
}

/** An expression may go on over the lines that are indented further than its first. */
function findLine(lines: readonly string[], first: number, word: string): number {
  const indentation = (line = ""): number => line.search(/\S|$/);
  for (let at = first; at <= lines.length; at += 1) {
    const line = lines[at - 1] ?? "";
    if (at > first && indentation(line) <= indentation(lines[first - 1])) break;
    if (line.split(/[^\w-]+/).includes(word) || (/[^\w-]/.test(word) && line.includes(word))) return at;
  }
  return first;
}
