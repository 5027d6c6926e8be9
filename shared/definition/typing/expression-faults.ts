/** Finds the mistakes in one expression that its types show, and puts them into words. Pure. */
import { nearest, oneOf, shorten } from "../../document/nearest.ts";
import { visit } from "../conditions/expression.ts";
import { DYNAMIC, type Names, type Shape } from "./shape.ts";
import type { CheckedExpression, CheckedNode, Rejection, TypeChecker } from "./type-checker.ts";

export interface Fault {
  readonly message: string;
  readonly fix: string;
  /** What to look for in the file. */
  readonly word: string;
}

interface Context {
  readonly checker: TypeChecker;
  readonly source: string;
}

/** A name or a quoted text, and the names that it may be. */
interface Use {
  readonly word: string;
  readonly of: CheckedNode;
  readonly names: Names | undefined;
  readonly as: "field" | "value" | "entry";
}

export function findExpressionFaults({ root, rejections }: CheckedExpression, context: Context): Fault[] {
  const faults = rejections.flatMap((rejection) => explainRejection(rejection, context));
  visit(root, new Set(), (node, bound) => {
    const uses = listUses(node, (part) => inferShape(part, bound, context.checker));
    faults.push(...uses.flatMap((use) => evaluateUse(use, context.source)));
  });
  return faults;
}

function explainRejection({ code, summary, node }: Rejection, { checker, source }: Context): Fault[] {
  // `listUses` finds these too, and those of maps.
  if (code === "no_such_key") return [];
  if (code === "unknown_variable") {
    const word = String(node.args);
    return [{ word, message: `${word} never has a value here`, fix: oneOf(word, [...checker.variables.keys()]) }];
  }
  const [called] = node.op === "call" || node.op === "rcall" ? (node.args as [string]) : [];
  const functions = checker.listFunctions();
  if (called !== undefined && !functions.includes(called)) {
    const meant = nearest(called, functions).join(" or ");
    const fix = meant ? `did you mean ${meant}?` : "see Expressions in `muster docs definitions`";
    return [{ word: called, message: `there is no function ${called}`, fix }];
  }
  const word = quote(node, source);
  const message = `${word} has the wrong types (${summary.replaceAll(/\bobject\d+/g, "object")})`;
  return [{ word, message, fix: "read another field, or convert a value with string(), int() or double()" }];
}

/** Follows a path from where the library knows the type, so that the names of texts and maps are known too. */
function inferShape(node: CheckedNode, bound: ReadonlySet<string>, checker: TypeChecker): Shape {
  if (node.op === "id" && !bound.has(String(node.args))) return checker.variables.get(String(node.args)) ?? DYNAMIC;
  if (node.op === "call") {
    const [called, [inner]] = node.args as [string, CheckedNode[]];
    if (called === "once" && inner) return inferShape(inner, bound, checker);
  }
  if (node.op !== "." && node.op !== "[]") return checker.findShape(node);
  const [target, key] = node.args as [CheckedNode, string | CheckedNode];
  const whole = inferShape(target, bound, checker);
  if (whole.kind === "list" || whole.kind === "map") return whole.item;
  return whole.kind === "object" ? (whole.fields.get(readText(key) ?? "") ?? DYNAMIC) : DYNAMIC;
}

function listUses({ op, args }: CheckedNode, shapeOf: (node: CheckedNode) => Shape): Use[] {
  if (![".", "[]", "==", "!=", "in"].includes(op)) return [];
  const [left, right] = args as [CheckedNode, CheckedNode];
  const use = (text: string | CheckedNode, of: CheckedNode, as: Use["as"]): Use[] => {
    const word = readText(text);
    return word === null ? [] : [{ word, of, as, names: findNames(shapeOf(of), as) }];
  };
  if (op === "." || op === "[]") return use(right, left, "field");
  if (op !== "in") return [...use(right, left, "value"), ...use(left, right, "value")];
  if (right.op === "list") return (right.args as CheckedNode[]).flatMap((item) => use(item, left, "value"));
  return use(left, right, shapeOf(right).kind === "list" ? "entry" : "field");
}

function findNames(shape: Shape, as: Use["as"]): Names | undefined {
  if (as === "entry") return shape.kind === "list" ? findNames(shape.item, "value") : undefined;
  if (as === "value") return shape.kind === "string" ? shape.names : undefined;
  return shape.kind === "object" || shape.kind === "map" ? shape.names : undefined;
}

const SAYS = { field: "has no field", value: "is never", entry: "never contains" } as const;

function evaluateUse({ word, of, names, as }: Use, source: string): Fault[] {
  if (!names || names.known.includes(word)) return [];
  if (names.isOpen && nearest(word, names.known).length === 0) return [];
  const subject = quote(of, source);
  if (subject === "mark")
    return [{ word, message: `no action sets the mark "${word}"`, fix: oneOf(word, names.known) }];
  return [{ word, message: `${subject} ${SAYS[as]} "${word}"`, fix: oneOf(word, names.known) }];
}

/** A field's name, or a quoted text. Null for anything that is computed. */
function readText(part: string | CheckedNode): string | null {
  if (typeof part === "string") return part;
  return part.op === "value" && typeof part.args === "string" ? part.args : null;
}

const quote = ({ start, end }: CheckedNode, source: string): string =>
  shorten(
    source
      .slice(start, end)
      .replaceAll(/\bonce\(/g, "(")
      .replaceAll(/\s+/g, " "),
  );
