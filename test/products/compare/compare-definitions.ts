/** Finds where two versions of a product's definition differ in what they run, decide or say. */
import { isDeepStrictEqual } from "node:util";
import type { Reading } from "../../../controller/cluster/observations/observation-reader.ts";
import { ruleScope } from "../../../controller/cluster/plan/checks/rule-scope.ts";
import { plan } from "../../../controller/cluster/plan/create-plan.ts";
import type { PlanRequest } from "../../../controller/cluster/plan/plan-types.ts";
import { evaluate, freeNames, type Scope, syntaxTree } from "../../../shared/definition/conditions/expression.ts";
import { withFeatureFlags } from "../../../shared/definition/feature-flags.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { listExpressions } from "../../../shared/definition/validation/expressions.ts";
import { readVerb } from "../../../shared/verbs.ts";

type RecordedRequest = Omit<PlanRequest, "definition" | "readObservation"> & {
  /** By NODE/PROBE. */
  readonly readings: Readonly<Record<string, Reading>>;
};

export interface States {
  readonly scopes: readonly Scope[];
  readonly requests: readonly RecordedRequest[];
}

export interface Comparison {
  readonly differences: string[];
  /** For a person to read; none of them changes a verdict on a recorded state. */
  readonly remarks: string[];
  /** Expressions with the same syntax tree once values, locals and cases are written out: they agree in every state. */
  identical: number;
  plans: number;
}

/** For each expression that is not identical. */
const VARIED_STATES = 3_000;

export function compareDefinitions(before: Definition, after: Definition, states: States): Comparison {
  const found: Comparison = { differences: [], remarks: [], identical: 0, plans: 0 };
  const scopes = [...states.scopes, ...states.requests.flatMap((request) => listScopes(ask(request, before)))];
  const expressions = new Set([...listExpressions(before)].map(({ path }) => `.${path.join(".")}`));
  const compare = (at: string, old: unknown, now: unknown): void => {
    if (IGNORED.test(at) || (old === undefined && UNUSED.test(at))) return;
    if (
      typeof old === "string" &&
      typeof now === "string" &&
      (expressions.has(at) || /\.(falls\.|stalls\.(same\.|while$))/.test(at))
    )
      compareExpressions(at, old, now, scopes, found);
    else if (/\.(verbs|run)$/.test(at) && Array.isArray(old) && Array.isArray(now))
      found.differences.push(...compareLists(at, normalize(at, old), normalize(at, now)));
    else if (isObject(old) && isObject(now))
      for (const key of Object.keys({ ...old, ...now })) compare(`${at}.${key}`, old[key], now[key]);
    else if (old !== now) (PROSE.test(at) ? found.remarks : found.differences).push(contrast(at, old, now));
  };
  compare("", before, after);
  for (const request of states.requests)
    for (const verb of new Set([request.verb, ...Object.keys(before.procedures), "drain", "return"])) {
      const [old, now] = [before, after].map((definition) =>
        planLines({ ...ask(request, definition), verb: readVerb(verb) }),
      );
      const [first] = compareLists(`plan to ${verb} ${request.cluster.name}`, old ?? [], now ?? []);
      if (first !== undefined && !found.differences.includes(first)) found.differences.push(first);
      found.plans += 1;
    }
  return found;
}

/** A value counts where it is used. */
const IGNORED = /^\.(digest|file|values|warnings|scripts|reportedAs)$|^\.options\.\w+\.why$|\.source$/;
/** What a preset adds does nothing unless something names it, which is a difference there. */
const UNUSED = /^\.conditions\.[\w-]+$/;
/** A cluster file that a narrower pattern refuses fails the tests of its product. */
const PROSE = /^\.options\.tlsServerName\.pattern$|\.parameters\.\w+\.why$/;

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;
const show = (value: unknown): string => JSON.stringify(value)?.slice(0, 600) ?? "nothing";
const contrast = (at: string, old: unknown, now: unknown): string =>
  `${at.replace(/^\./, "")}\n    before: ${show(old)}\n    after:  ${show(now)}`;

function compareLists(at: string, old: readonly string[], now: readonly string[]): string[] {
  if (isDeepStrictEqual(old, now)) return [];
  const [gone, added] = [old.filter((one) => !now.includes(one)), now.filter((one) => !old.includes(one))];
  return [gone.length + added.length > 0 ? contrast(at, gone, added) : contrast(`${at} (order)`, old, now)];
}

/** Without what cannot matter: the order of verbs and of the flags of `muster-agent sql`, and a script's comments and indentation. */
function normalize(at: string, words: readonly string[]): string[] {
  if (at.endsWith("verbs")) return words.toSorted();
  if (words[0] === "{agent}" && words[1] === "sql") {
    const flags = words.filter((word) => word.startsWith("--") && word !== "--address={address}");
    return [...flags.toSorted(), ...words.filter((word) => !word.startsWith("--"))];
  }
  const lines = (word: string) => word.split("\n").map((line) => line.trim());
  return words.flatMap((word) => (word.includes("\n") ? lines(word).filter((line) => !/^(#|$)/.test(line)) : word));
}

function ask({ readings, ...request }: RecordedRequest, definition: Definition): PlanRequest {
  return {
    ...request,
    definition: withFeatureFlags({ ...definition, digest: "compared" }, request.cluster.options),
    readObservation: (node, probe) =>
      readings[`${node}/${probe}`] ?? { seen: false, why: "not-looked", reason: "none" },
  };
}

/** A plan quotes these expressions of its phases. They are compared where the definition has them. */
const QUOTED = ["withinSeconds", "by", "besides"];

function planLines(request: PlanRequest): string[] {
  const hide = (key: string, value: unknown): unknown =>
    QUOTED.includes(key) && typeof value === "string" ? key : value;
  return JSON.stringify(plan(request), hide, 1).split("\n");
}

/** With each node in turn as the bound one. */
function listScopes(request: PlanRequest): Scope[] {
  const snapshot = { ...request, baseline: request.clusterRecord.baseline, forgiving: false };
  const { nodes } = request.cluster;
  return nodes
    .slice(0, 8)
    .map((node, i) => ({ ...ruleScope(request, snapshot, node, { any: nodes[i % 2]?.name ?? node.name }) }));
}

function compareExpressions(at: string, old: string, now: string, scopes: readonly Scope[], found: Comparison): void {
  const literals: unknown[] = [];
  if (isDeepStrictEqual(simplify(syntaxTree(old), literals), simplify(syntaxTree(now), literals))) {
    found.identical += 1;
    return;
  }
  const names = [...freeNames(old)].sort();
  found.differences.push(...compareLists(`${at} (what it reads)`, names, [...freeNames(now)].sort()));
  const select = (scope: Scope): Scope =>
    Object.fromEntries(Object.entries(scope).filter(([key]) => names.includes(key)));
  const recorded = [...new Map(scopes.map(select).map((scope) => [JSON.stringify(scope), scope])).values()];
  const results = new Set<string>();
  let otherReason: string | null = null;
  for (let i = 0; i < recorded.length + VARIED_STATES; i += 1) {
    const scope = recorded[i] ?? drawScope(names, recorded, literals);
    const [a, b] = [evaluate(old, scope), evaluate(now, scope)];
    if (a.known) results.add(show(a.value));
    if (isDeepStrictEqual(a, b)) continue;
    const text = `${contrast(at, a, b)}\n    in a ${recorded[i] ? "recorded" : "varied"} state: ${show(scope)}`;
    if (recorded[i] || a.known || b.known) return void found.differences.push(text);
    otherReason ??= text;
  }
  const remark = `${at.slice(1)} is written differently and agrees: ${recorded.length} recorded states, ${results.size} different known results`;
  (results.size > 0 ? found.remarks : found.differences).push(
    results.size > 0 ? remark : `${remark}, so nothing shows that it is the same`,
  );
  if (otherReason !== null) found.remarks.push(`unknown for another reason: ${otherReason}`);
}

/** The tree without `once` and without the grouping within a chain of `&&` or `||`. Collects its literals. */
function simplify(node: unknown, literals: unknown[]): unknown {
  if (Array.isArray(node)) return node.map((one) => simplify(one, literals));
  if (!isObject(node) || !("op" in node)) return node;
  const { op, args } = node;
  if (op === "value") literals.push(typeof args === "bigint" ? Number(args) : args);
  const parts = simplify(args, literals) as { op?: unknown; args?: unknown }[];
  if (op === "call" && (args as unknown[])[0] === "once") return (parts[1] as unknown[])[0];
  return { op, args: op === "&&" || op === "||" ? parts.flatMap((one) => (one.op === op ? one.args : one)) : parts };
}

const pick = <T>(list: readonly T[]): T | undefined => list[Math.floor(Math.random() * list.length)];

/** Mixes the probes of recorded states, drops some, and puts the expression's own literals into their fields. */
function drawScope(names: readonly string[], recorded: readonly Scope[], literals: readonly unknown[]): Scope {
  const rate = pick([0, 0.02, 0.1, 0.3]) ?? 0;
  const vary = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.filter(() => Math.random() >= rate / 2).map(vary);
    if (isObject(value))
      return Object.fromEntries(
        Object.entries(value).flatMap(([key, one]) => (Math.random() < rate / 8 ? [] : [[key, vary(one)]])),
      );
    if (Math.random() >= rate) return value;
    if (typeof value === "boolean") return !value;
    const alike = literals.filter((one) => typeof one === typeof value || one === null || value === null);
    return pick(typeof value === "number" ? [...alike, value + 1, value - 1] : [...alike, value]);
  };
  const base = pick(recorded) ?? {};
  const drawn = names.map((name): [string, unknown] => [name, (Math.random() < 0.3 ? pick(recorded) : base)?.[name]]);
  return Object.fromEntries(drawn.flatMap(([name, value]) => (value === undefined ? [] : [[name, vary(value)]])));
}
