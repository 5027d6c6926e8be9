/**
 * Checks an expression with the type checker of cel-js, for declared variables. Values are plain JSON when it is evaluated, so some of what
 * the library rejects works; that is let through here. It relies on `checkedType`, which the library keeps on each node. Pure.
 */
import { isDeepStrictEqual } from "node:util";
import type { TypeError as CelTypeError, Environment } from "@marcbachmann/cel-js";
import { copyEnvironment, type SyntaxNode } from "../conditions/expression.ts";
import { DYNAMIC, type Shape } from "./shape.ts";

interface CheckedType {
  readonly name: string;
  readonly kind: string;
  readonly valueType?: CheckedType;
}

export interface CheckedNode extends SyntaxNode {
  checkedType?: CheckedType | undefined;
}

export interface Rejection {
  readonly code: string;
  readonly summary: string;
  readonly node: CheckedNode;
}

export interface CheckedExpression {
  readonly root: CheckedNode;
  readonly rejections: readonly Rejection[];
}

/** The library does not check the argument of `has`, so a plain function stands in for it. Its name is as long, to keep all positions. */
const HAS = "HAS";
/** `unknown("why")` has no value. As a dynamic value it would hide the type of the other branch of a `?:`. */
const UNKNOWN = "UNKNOWN";

interface LibraryChecker {
  check(node: unknown, context: unknown): CheckedType;
  getType(name: string): CheckedType;
}

const expandUnknown = ({ args: [reason] }: { args: unknown[] }): object => ({
  evaluate: () => null,
  typeCheck(checker: LibraryChecker, _: unknown, context: unknown): CheckedType {
    checker.check(reason, context);
    // The library's placeholder, which fits every type.
    return checker.getType("T");
  },
});

export class TypeChecker {
  readonly #environment: Environment = copyEnvironment({ unlistedVariablesAreDyn: false });
  /** By the name of the type that stands for it. */
  readonly #objects = new Map<string, Shape>();
  readonly variables: ReadonlyMap<string, Shape>;

  constructor(variables: ReadonlyMap<string, Shape>) {
    this.variables = variables;
    this.#environment.registerFunction(`${HAS}(dyn): bool`, () => true);
    this.#environment.registerFunction(`${UNKNOWN}(ast): dyn`, expandUnknown);
    for (const [name, shape] of variables)
      if (this.#isUsable(name)) this.#environment.registerVariable(name, this.#declare(shape));
  }

  /** The library stops at the first error. So the node that it rejects becomes dynamic, and it is asked again. */
  check(source: string): CheckedExpression {
    const program = this.#environment.parse(source.replaceAll(/\b(has|unknown)(?=\()/g, (name) => name.toUpperCase()));
    const rejections: Rejection[] = [];
    const rejected = new Set<CheckedNode>();
    for (let { error } = program.check(); error; { error } = program.check()) {
      const { code, summary, node } = error as CelTypeError & Rejection;
      if (!node || rejected.has(node)) break;
      rejected.add(node);
      if (!worksAnyway({ code, summary, node })) rejections.push({ code, summary, node });
      node.checkedType = findNullableType(node) ?? this.#findDynamicType();
    }
    return { root: program.ast, rejections };
  }

  /** What the library has found out. It knows objects, but no names of texts and maps. */
  findShape({ checkedType }: Pick<CheckedNode, "checkedType">): Shape {
    if (checkedType?.kind === "list")
      return { kind: "list", item: this.findShape({ checkedType: checkedType.valueType }) };
    return this.#objects.get(checkedType?.name ?? "") ?? DYNAMIC;
  }

  listFunctions(): string[] {
    const names = this.#environment.getDefinitions().functions.map(({ name }) => name);
    return [...new Set(names)].filter((name) => ![HAS, UNKNOWN, "once", "counted"].includes(name));
  }

  /** A probe may have the name of a type or a reserved word. No expression can read it then. */
  #isUsable(name: string): boolean {
    return this.#environment.check(name).error?.code === "unknown_variable";
  }

  #declare(shape: Shape): string {
    if (shape.kind === "list") return `list<${this.#declare(shape.item)}>`;
    if (shape.kind === "map") return `map<string, ${this.#declare(shape.item)}>`;
    if (shape.kind !== "object") return shape.kind;
    // Two probes of one kind have one type, so that a list or a `?:` of both keeps it.
    const [declared] = [...this.#objects].find(([, other]) => isDeepStrictEqual(other, shape)) ?? [];
    if (declared !== undefined) return declared;
    const name = `object${this.#objects.size}`;
    this.#objects.set(name, shape);
    const fields = Object.fromEntries([...shape.fields].map(([field, type]) => [field, this.#declare(type)]));
    this.#environment.registerType(name, { fields });
    return name;
  }

  #findDynamicType(): CheckedType | undefined {
    const program = this.#environment.parse("dyn(null)");
    program.check();
    return (program.ast as CheckedNode).checkedType;
  }
}

/** Of `test ? value : null`: the type of the value. */
function findNullableType({ op, args }: CheckedNode): CheckedType | undefined {
  if (op !== "?:") return undefined;
  const branches = (args as CheckedNode[]).slice(1).map(({ checkedType }) => checkedType);
  const values = branches.filter((type) => type?.name !== "null");
  return values.length === 1 ? values[0] : undefined;
}

const NUMBERS = ["int", "uint", "double"];

function worksAnyway({ code, node }: Rejection): boolean {
  if (code === "incompatible_ternary_branches") return true;
  const operands = [node.args].flat(2).map((operand) => (operand as CheckedNode | null)?.checkedType);
  if ([node.checkedType, ...operands].some((type) => type?.kind === "param")) return true;
  if (code !== "no_such_overload") return false;
  const [left, right] = operands;
  if (node.op === "+") return left?.kind === "list" && right?.kind === "list";
  if (node.op === "==" || node.op === "!=") return canBeEqual(left, right);
  if (node.op !== "in") return false;
  // An object is a map of its fields.
  return right?.kind === "message" || (right?.kind === "list" && canBeEqual(left, right.valueType));
}

function canBeEqual(...types: (CheckedType | undefined)[]): boolean {
  const classes = types.map((type) => {
    if (type?.kind === "primitive") return NUMBERS.includes(type.name) ? "number" : type.name;
    return type?.kind === "message" ? "map" : type?.kind;
  });
  return classes[0] === classes[1] || classes.includes("null") || classes.includes("dyn");
}
