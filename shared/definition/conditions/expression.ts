/**
 * Compiles CEL expressions once with @marcbachmann/cel-js and evaluates them without I/O. An expression that cannot be evaluated is
 * unknown, never false.
 */
import { Environment, type EnvironmentOptions, type ParseResult } from "@marcbachmann/cel-js";
import { formatDuration, inTwoUnits } from "../../duration-text.ts";
import { LIMITS } from "../../limits.ts";
import { withoutSecrets } from "../../parsers/without-secrets.ts";
import { describeError, formatBytes, quoteForShell } from "../../text.ts";
import { parseDuration } from "../duration.ts";
import { countSet, formatSet, parseRangeSet, type RangeSet, subtractSet } from "./range-set.ts";
import { isProbeVariable } from "./scope.ts";
import {
  beginCounting,
  COMPREHENSIONS,
  counted,
  countingRows,
  requiredVariables,
  visitedTooMany,
} from "./syntax-tree.ts";

export type Scope = Readonly<Record<string, unknown>>;
export type Evaluated =
  | { readonly known: true; readonly value: unknown }
  /** `absent`: the name that has no value; left out if the expression failed for another reason. `error`: the library's own message, for authors of definitions. */
  | { readonly known: false; readonly reason: string; readonly absent?: string; readonly error?: string };

const environment = new Environment({
  unlistedVariablesAreDyn: true,
  // Probe values have dynamic types: {"id": query.id, "says": "..."} mixes a value of unknown type with a text.
  homogeneousAggregateLiterals: false,
}).registerFunction("uptimeSeconds(string): int", (detail: string) => BigInt(uptimeSeconds(detail)));
environment.registerFunction("durationSeconds(string): double", (text: string) => parseDuration(text) / 1000);
environment.registerFunction("clock(double): string", clock);
environment.registerFunction("inWords(double): string", (seconds: number) =>
  (seconds > 3_600 ? inTwoUnits : formatDuration)(Math.round(seconds) * 1000),
);
environment.registerFunction("inBytes(double): string", formatBytes);
environment.registerFunction("abridged(string): string", abridged);
environment.registerFunction("shellWords(dyn): string", formatShellWords);
environment.registerFunction("setSize(string): double", (set: string) => Number(countSet(readSet(set))));
environment.registerFunction("setMinus(string, string): string", (mine: string, theirs: string) =>
  formatSet(subtractSet(readSet(mine), readSet(theirs))),
);
// A probe's value may itself be undecided (a port that did not answer): `unknown("why")` makes the expression unknown.
environment.registerFunction("unknown(string): dyn", (reason: string) => {
  throw new Undecided(reason);
});

environment.registerFunction("counted(dyn): dyn", counted);

/** By `once(...)` of a runnable expression: its text, unless it reads the variable of a loop around it and so differs from row to row. */
const sharedAs = new WeakMap<object, string>();
/** Of the evaluation that is running. */
const results = new Map<string, { readonly value: unknown } | { readonly thrown: unknown }>();

// Unlike `cel.bind` it evaluates nothing before it is needed: an unknown value in a branch that is not taken does no harm.
environment.registerFunction("once(ast): dyn", ({ ast, args: [inner] }: { ast: object; args: unknown[] }) => ({
  async: false,
  typeCheck: (checker: { check(node: unknown, context: unknown): unknown }, _: unknown, context: unknown) =>
    checker.check(inner, context),
  evaluate(evaluator: { run(node: unknown, context: unknown): unknown }, _: unknown, context: unknown) {
    const key = sharedAs.get(ast);
    if (key === undefined) return evaluator.run(inner, context);
    let result = results.get(key);
    try {
      result ??= { value: evaluator.run(inner, context) };
    } catch (thrown) {
      result = { thrown };
    }
    results.set(key, result);
    if ("thrown" in result) throw result.thrown;
    return result.value;
  },
}));

const compiled = new Map<string, ParseResult>();
/** What is evaluated, by expression. */
const counting = new Map<string, ParseResult>();
/** By expression; every decision needs it. */
const read = new Map<string, ReadonlySet<string>>();

export function evaluate(source: string, scope: Scope): Evaluated {
  const plainly = readPath(source, scope);
  if (plainly !== undefined) return { known: true, value: plainly };
  const absent = absentFrom(source, scope);
  if (absent !== null) return { known: false, reason: explainAbsence(absent), absent };
  // Unknown is common, and nobody reads the stack of its error: creating it costs more than the evaluation.
  // V8 still inspects the stack at a limit of 0. Only a limit that is no number switches that off.
  const { stackTraceLimit } = Error;
  Object.assign(Error, { stackTraceLimit: undefined });
  beginCounting();
  try {
    const value = plain(runnable(source)(scope as Record<string, unknown>));
    return visitedTooMany() ? TOO_MANY_ROWS : { known: true, value };
  } catch (error) {
    return visitedTooMany() ? TOO_MANY_ROWS : failure(error, source, scope);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
    if (results.size > 0) results.clear();
  }
}

const UNKNOWN_VARIABLE = /^Unknown variable: (\w+)/;

function failure(thrown: unknown, source: string, scope: Scope): Evaluated {
  const error = firstLine(thrown);
  if (thrown instanceof Undecided) return { known: false, reason: error };
  const absent = UNKNOWN_VARIABLE.exec(error)?.[1];
  if (absent !== undefined) return { known: false, reason: explainAbsence(absent), absent };
  const names = compiled.has(source) ? [...freeNames(source)] : [];
  return { known: false, reason: explainFailure(error, source, names, scope), error };
}

const TOO_MANY_ROWS: Evaluated = {
  known: false,
  reason: `its lists are too long: it would visit more than ${LIMITS.visitedRows} rows`,
};

const PATH = /^[A-Za-z_]\w*(\.[A-Za-z_]\w*)+$/;
/** By expression; null if it is more than a path. */
const paths = new Map<string, readonly string[] | null>();

/** The text, boolean or list at `rows.of.some`. Most expressions are such paths. Undefined if a full evaluation is needed. */
function readPath(source: string, scope: Scope): unknown {
  let path = paths.get(source);
  if (path === undefined) {
    path = PATH.test(source) && syntaxError(source) === null ? source.split(".") : null;
    paths.set(source, path);
  }
  if (path === null) return undefined;
  let value: unknown = scope;
  for (const name of path) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, name)) return undefined;
    value = (value as Scope)[name];
  }
  return typeof value === "string" || typeof value === "boolean" || Array.isArray(value) ? value : undefined;
}

/** A required name that is missing from the scope. Unknown is common, and the library's error for it costs more than the rest. */
function absentFrom(source: string, scope: Scope): string | null {
  let needed = needs.get(source);
  if (needed === undefined) {
    needed = neededBy(source);
    needs.set(source, needed);
  }
  for (const name of needed) if (!(name in scope)) return name;
  return null;
}

const needs = new Map<string, readonly string[]>();

function neededBy(source: string): readonly string[] {
  try {
    return [...requiredVariables(compile(source).ast)];
  } catch {
    return [];
  }
}

/** Null if it compiles, else the error. */
export function syntaxError(source: string): string | null {
  try {
    compile(source);
    return null;
  } catch (error) {
    return firstLine(error);
  }
}

/** Names that the expression reads from its scope, e.g. the probes of a clause. */
export function freeNames(source: string): ReadonlySet<string> {
  const known = read.get(source);
  if (known) return known;
  const names = namesIn(compile(source).ast);
  read.set(source, names);
  return names;
}

/** For what else reads an expression without evaluating it. */
export const syntaxTree = (source: string): unknown => compile(source).ast;

/** For checking types: the same functions, and room for declarations. */
export const copyEnvironment = (options?: EnvironmentOptions): Environment => environment.clone(options);

class Undecided extends Error {}

/**
 * For a command that a person runs as root, with values that a server's user may have chosen. A list becomes quoted words. A single value
 * may stand within quotes or a statement, where no quoting is right, so it must need none.
 */
function formatShellWords(value: unknown): string {
  const isList = Array.isArray(value);
  const words = (isList ? value : [value]).map((word: unknown) => {
    const text = String(word);
    if (typeof word === "object" || (isList ? /\p{C}/u : /[^\w@%+=:,./[\]-]/).test(text))
      throw new Undecided("a value has characters that a shell could interpret");
    return isList && !/^[\w@%+=:,./-]+$/.test(text) ? quoteForShell(text) : text;
  });
  return words.join(" ");
}

function compile(source: string): ParseResult {
  let program = compiled.get(source);
  if (!program) {
    program = environment.parse(source);
    compiled.set(source, program);
  }
  return program;
}

function runnable(source: string): ParseResult {
  let program = counting.get(source);
  if (!program) {
    program = compile(countingRows(source, compile(source).ast));
    // Counting changes the text of a value within a loop, so the keys come from the expression as it was given.
    const given = listValues(compile(source).ast);
    for (const [i, { node, bound }] of listValues(program.ast).entries())
      if (bound.size === 0 || ![...namesIn(node)].some((name) => bound.has(name)))
        sharedAs.set(node, source.slice(given[i]?.node.start, given[i]?.node.end));
    counting.set(source, program);
  }
  return program;
}

export interface SyntaxNode {
  readonly op: string;
  readonly args: unknown;
  readonly start: number;
  readonly end: number;
}

function namesIn(tree: unknown): Set<string> {
  const names = new Set<string>();
  visit(tree, new Set(), ({ op, args }, bound) => {
    if (op === "id" && !bound.has(args as string)) names.add(args as string);
  });
  return names;
}

function listValues(tree: unknown): { node: SyntaxNode; bound: ReadonlySet<string> }[] {
  const found: ReturnType<typeof listValues> = [];
  visit(tree, new Set(), (node, bound) => {
    if (node.op === "call" && (node.args as unknown[])[0] === "once") found.push({ node, bound });
  });
  return found;
}

/** `bound`: the variables of the loops around a node. */
export function visit(
  node: unknown,
  bound: ReadonlySet<string>,
  see: (node: SyntaxNode, bound: ReadonlySet<string>) => void,
): void {
  if (Array.isArray(node)) {
    for (const item of node) visit(item, bound, see);
    return;
  }
  if (typeof node !== "object" || node === null || !("op" in node)) return;
  see(node as SyntaxNode, bound);
  const { op, args } = node as SyntaxNode;
  if (op === "rcall") {
    const [method, target, parameters] = args as [string, unknown, { op: string; args: unknown }[]];
    visit(target, bound, see);
    const variable = parameters[0];
    const inner =
      COMPREHENSIONS.has(method) && variable?.op === "id" ? new Set([...bound, variable.args as string]) : bound;
    visit(parameters, inner, see);
  } else if (op !== "value") visit(args, bound, see);
}

/** CEL integers are bigint; all numbers here are small. */
function plain(value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (Array.isArray(value)) return value.map(plain);
  return value;
}

/** `pid 7, uptime 12 days, 3:04:05` -> seconds; throws if there is no uptime. Source: supervisorctl's status line. */
function uptimeSeconds(detail: string): number {
  const match = /uptime (?:(\d+) days?, )?(\d+):(\d\d):(\d\d)/.exec(detail);
  if (!match) throw new TypeError("no uptime in it");
  const [, days = "0", hours, minutes, seconds] = match;
  return Number(days) * 86_400 + Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds);
}

function readSet(text: string): RangeSet {
  const set = parseRangeSet(text);
  if (!set) throw new Undecided(`"${abridged(text)}" is not a set of the form SOURCE:1-5:8, or is too long`);
  return set;
}

/** 2467 -> `00:41:07`. */
function clock(seconds: number): string {
  const part = (value: number) => String(Math.floor(value)).padStart(2, "0");
  return `${part(seconds / 3600)}:${part((seconds % 3600) / 60)}:${part(seconds % 60)}`;
}

/** A statement is identified by its beginning. */
const ABRIDGED_LENGTH = 40;

function abridged(text: string): string {
  const flat = text.replaceAll(/\s+/g, " ").trim();
  return flat.length <= ABRIDGED_LENGTH ? flat : `${flat.slice(0, ABRIDGED_LENGTH - 2).trimEnd()}..`;
}

function firstLine(error: unknown): string {
  return describeError(error).split("\n", 1)[0] ?? "";
}

// Says for an operator why an expression has no value, without the terms of the expression language. Pure.

type Values = Readonly<Record<string, unknown>>;

const ABSENT: Readonly<Record<string, string>> = {
  row: "no listing shows this node",
  bearer: "no listing shows which node leads",
};

const explainAbsence = (name: string): string =>
  Object.hasOwn(ABSENT, name) ? (ABSENT[name] ?? "") : `there is no result of ${name}`;

/** `error`: the library's message. `names`: what the expression reads from `scope`. */
function explainFailure(error: string, source: string, names: readonly string[], scope: Values): string {
  const key = /^No such key: (.{1,80})/.exec(error)?.[1];
  const paths = (source.match(/\w+(?:\.\w+)+/g) ?? []).map((path) => path.split("."));
  const failing = paths.filter((path) => key === undefined || path.includes(key, 1));
  const peers = names.includes("peers") && Array.isArray(scope.peers) ? (scope.peers as Values[]) : [];
  const values = [...names.map((name) => [name, scope[name]] as const), ...peers.flatMap(Object.entries)];
  const read = values.filter(([name]) => isProbeVariable(name));
  for (const [probe, value] of read) {
    const parts = failing.flatMap((path) => (path.includes(probe) ? (path[path.indexOf(probe) + 1] ?? []) : []));
    const said = findOwnError(probe, value as Answer | null, key === undefined ? parts : [key, ...parts]);
    if (said !== null) return said;
  }
  const onPath = read.map(([name]) => name).filter((name) => failing.some((path) => path.includes(name)));
  const probes = [...new Set(onPath.length > 0 ? onPath : names.filter(isProbeVariable))].join(" or ");
  const lacks = /index out of (bounds|range)/i.test(error) ? "an expected entry" : key && `"${key}"`;
  const found = lacks ? `lacks ${lacks}` : "has a value of a form that the definition does not know";
  return `${probes ? `the result of ${probes}` : "what was read"} ${found} (muster product test on that host shows it)`;
}

/** Of a probe's value. `failed`: by the name of a part that has no value, what the server answered instead. */
interface Answer {
  readonly failed?: Values;
  readonly json?: unknown;
  readonly status?: unknown;
  readonly body?: unknown;
}

/** What the server said in place of one of these parts of its answer. */
function findOwnError(probe: string, answer: Answer | null | undefined, parts: readonly string[]): string | null {
  for (const part of parts) {
    const reason = answer?.failed?.[part];
    if (typeof reason === "string") return `the statement "${part}" of ${probe} failed: ${reason}`;
  }
  if (!parts.includes("json") || typeof answer?.status !== "number" || (answer.json && answer.status < 400))
    return null;
  const body = withoutSecrets(String(answer.body ?? ""))
    .replaceAll(/\s+/g, " ")
    .trim()
    .slice(0, 200);
  return `${probe} answered with status ${answer.status}${body === "" ? "" : `: ${body}`}`;
}
