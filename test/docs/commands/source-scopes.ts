/** Parses Muster's own modules, and finds the expression that a name stands for. */
import { dirname, join } from "node:path";
import { parseAst } from "rolldown/parseAst";
import type { ESTree } from "rolldown/utils";
import { read } from "../../architecture/source-files.ts";

export type Node = ESTree.Node;
export type FunctionNode = ESTree.Function | ESTree.ArrowFunctionExpression;

export interface Term {
  readonly node: Node;
  readonly scope: Scope;
}

export interface Scope {
  readonly file: string;
  /** The value of a program's variable `verb`, whose branches for other verbs are left out. */
  readonly verb?: string | undefined;
  readonly parent?: Scope;
  /** A name whose value only the running code knows yields nothing. */
  readonly names: Map<string, () => Term | undefined>;
}

const modules = new Map<string, Term>();

export function loadModule(file: string): Term {
  const known = modules.get(file);
  if (known) return known;
  const node = parseAst(read(file), { lang: "ts", preserveParens: false });
  const module = { node, scope: declareAll(node.body, { file, names: new Map() }) };
  modules.set(file, module);
  return module;
}

export function findName(name: string, { names, parent }: Scope): Term | undefined {
  return names.has(name) ? names.get(name)?.() : parent && findName(name, parent);
}

/** Follows names to the last expression that is known. */
export function resolveTerm(term: Term): Term {
  const found = term.node.type === "Identifier" ? findName(term.node.name, term.scope) : undefined;
  return found ? resolveTerm(found) : term;
}

/** The value of a key in an object literal. */
export function findProperty(object: Term | undefined, key: string): Term[] {
  const { node, scope } = object ? resolveTerm(object) : {};
  if (node?.type !== "ObjectExpression" || !scope) return [];
  return node.properties.flatMap((one) =>
    one.type === "Property" && one.key.type === "Identifier" && one.key.name === key ? { node: one.value, scope } : [],
  );
}

export const isFunction = (node: Node): node is FunctionNode =>
  ["FunctionDeclaration", "FunctionExpression", "ArrowFunctionExpression"].includes(node.type);

export function listChildren(node: Node): Node[] {
  return Object.entries(node).flatMap(([key, value]) =>
    ["id", "key", "property"].includes(key) || /type/i.test(key) ? [] : [value].flat().filter((one) => one?.type),
  );
}

export function listBranches(
  { test, consequent, alternate }: ESTree.IfStatement | ESTree.ConditionalExpression,
  { verb }: Scope,
): Node[] {
  const others = alternate ? [alternate] : [];
  const { left, right } =
    test.type === "BinaryExpression" && test.operator === "===" ? test : { left: test, right: test };
  if (!verb || left.type !== "Identifier" || left.name !== "verb" || right.type !== "Literal")
    return [consequent, ...others];
  return right.value === verb ? [consequent] : others;
}

const openScope = (parent: Scope): Scope => ({ ...parent, parent, names: new Map() });

function listDeclared(pattern: Node): string[] {
  if (pattern.type === "AssignmentPattern") return listDeclared(pattern.left);
  return pattern.type === "Identifier" ? [pattern.name] : listChildren(pattern).flatMap(listDeclared);
}

export function bindArguments({ params }: FunctionNode, outer: Scope, args: readonly Term[]): Scope {
  const scope = openScope(outer);
  for (const [i, parameter] of params.entries()) {
    const hasDefault = parameter.type === "AssignmentPattern";
    const isPlain = (hasDefault ? parameter.left : parameter).type === "Identifier";
    const value = args[i] ?? (hasDefault ? { node: parameter.right, scope } : undefined);
    for (const name of listDeclared(parameter)) scope.names.set(name, () => (isPlain ? value : undefined));
  }
  return scope;
}

export function declareAll(statements: readonly Node[], outer: Scope): Scope {
  const scope = openScope(outer);
  for (const statement of statements) {
    const node = statement.type === "ExportNamedDeclaration" ? statement.declaration : statement;
    if (node?.type === "FunctionDeclaration") scope.names.set(node.id?.name ?? "", () => ({ node, scope }));
    if (node?.type === "VariableDeclaration") declareVariables(node, scope);
    if (node?.type === "ImportDeclaration")
      for (const { local } of node.specifiers) declareImport(local.name, node.source, scope);
  }
  return scope;
}

function declareVariables({ kind, declarations }: ESTree.VariableDeclaration, scope: Scope): void {
  for (const { id, init } of declarations) {
    const awaited = init?.type === "AwaitExpression" ? init.argument : null;
    const isFilledLater = kind !== "const" || (init?.type === "ArrayExpression" && init.elements.length === 0);
    const value = !isFilledLater && id.type === "Identifier" && init ? { node: init, scope } : undefined;
    for (const name of listDeclared(id)) {
      if (awaited?.type === "ImportExpression") declareImport(name, awaited.source, scope);
      else scope.names.set(name, () => value);
    }
  }
}

function declareImport(name: string, source: Node, scope: Scope): void {
  const path = source.type === "Literal" ? String(source.value) : "";
  if (/^\..*\.ts$/.test(path))
    scope.names.set(name, () => findName(name, loadModule(join(dirname(scope.file), path)).scope));
}
