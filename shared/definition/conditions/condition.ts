/**
 * Evaluates whether a condition holds on one node, from readings alone. Three-valued: unknown is a state of its own.
 */

import type { ClauseDefinition, ConditionDefinition } from "../schema.ts";
import { withOptions } from "../with-options.ts";
import { type Evaluated, evaluate, freeNames, type Scope } from "./expression.ts";

export type ConditionResult =
  /** `forMs`: how long it must keep holding. `unasked`: what this host cannot be asked, and why; it holds by the rest. Also in the evidence. */
  | {
      readonly holds: "yes";
      readonly evidence: readonly string[];
      readonly unasked: readonly string[];
      readonly same: string;
      readonly forMs: number;
    }
  | { readonly holds: "no"; readonly evidence: readonly string[] }
  | { readonly holds: "unknown"; readonly evidence: readonly string[] }
  /** `passesWhen`: what somebody must do before it can hold; left out if nothing is known to help. */
  | { readonly holds: "hopeless"; readonly evidence: readonly string[]; readonly passesWhen?: string };

/**
 * Why a name is missing from the scope. `forgiven`: the probe was never run, and the clause may be left out (a capture without that probe).
 */
export interface Unseen {
  readonly reason: string;
  readonly forgiven: boolean;
  /** The host cannot be asked until somebody changes it or its configuration. Anything else may answer later. */
  readonly cannotAsk: boolean;
  /** The probe has run recently enough, and had no result. */
  readonly ended?: boolean;
}

/**
 * `scope` has one entry per probe that yielded a value, and `node`, `option`, `baseline`. `unseen` says why a probe is missing. A clause
 * that reads a missing probe is unknown, unless the rest of the expression decides without it. `onUnmet` gets each clause that is false or unknown.
 */
export function evaluateCondition(
  condition: ConditionDefinition,
  roles: readonly string[],
  scope: Scope,
  unseen: (name: string) => Unseen | null,
  onUnmet?: (that: string) => void,
): ConditionResult {
  const inVain = blockedOrHopeless(condition, roles, scope);
  if (inVain) return inVain;
  const no: string[] = [];
  let failed = false;
  const unknown: string[] = [];
  const yes: string[] = [];
  const forgiven: string[] = [];
  const unasked: string[] = [];
  let held = 0;
  for (const clause of condition.all.filter((c) => applies(c, roles))) {
    const result = evaluate(clause.that, scope);
    if (!result.known || result.value !== true) onUnmet?.(clause.that);
    if (!result.known) {
      const { is, says } = withoutAnswer(clause, result, scope, unseen);
      ({ forgiven, unasked, unknown })[is].push(says);
    } else if (result.value === true) {
      held += 1;
      yes.push(...present(text(clause.says, scope)));
    } else if (result.value === false) {
      failed = true;
      // A sentence about what is there may come out empty where nothing is: then another clause tells.
      no.push(...present(text(clause.else, scope)));
    } else unknown.push(`${clause.that} is not true or false`);
  }
  if (failed) return { holds: "no", evidence: no.length > 0 ? no : [describeUnmet(condition)] };
  if (unknown.length > 0) return { holds: "unknown", evidence: listCauses(unknown) };
  if (held === 0) return { holds: "unknown", evidence: [...new Set([...forgiven, ...unasked])] };
  const forMs = holdFor(condition, scope);
  if (forMs === null) return { holds: "unknown", evidence: ["the time it must last is unknown"] };
  return { holds: "yes", evidence: [...yes, ...unasked], unasked, same: fingerprint(condition, scope), forMs };
}

/** The evidence where no clause has a text for what it found. */
export const describeUnmet = ({ says }: ConditionDefinition): string => `not met: ${says}`;

/** What an unknown clause means for the condition. */
function withoutAnswer(
  clause: ClauseDefinition,
  { reason, absent }: Evaluated & { known: false },
  scope: Scope,
  unseen: (name: string) => Unseen | null,
): { readonly is: "forgiven" | "unasked" | "unknown"; readonly says: string } {
  const missing = [...freeNames(clause.that)]
    .filter((name) => !(name in scope))
    .flatMap((name) => {
      const found = unseen(name);
      return found ? [{ name, ...found }] : [];
    });
  const [why] = missing;
  if (why?.forgiven) return { is: "forgiven", says: why.reason };
  if (clause.unknown === "pass" && why && missing.every((one) => one.cannotAsk || one.forgiven))
    return { is: "unasked", says: `not checked (${why.name}): ${why.reason}` };
  // Only a missing value is explained by a missing observation. Any other error is the reason itself.
  const says = absent === undefined ? reason : (why?.reason ?? reason);
  if (clause.unknown === "report" && missing.every((one) => one.ended))
    return { is: "unasked", says: `not checked${why ? ` (${why.name})` : ""}: ${says}` };
  return { is: "unknown", says };
}

/** Blockers come first: a service may have given up because of one. */
function blockedOrHopeless(
  condition: ConditionDefinition,
  roles: readonly string[],
  scope: Scope,
): ConditionResult | null {
  const holds = ({ that }: { that: string }) => {
    const result = evaluate(that, scope);
    return result.known && result.value === true;
  };
  const blocked = condition.blocked.filter((c) => applies(c, roles)).find(holds);
  if (blocked) {
    const evidence = [text(blocked.says, scope) ?? describeUnmet(condition)];
    return { holds: "hopeless", evidence, passesWhen: withOptions(blocked.passesWhen, scope.option) };
  }
  const hopeless = condition.hopeless.filter((c) => applies(c, roles)).find(holds);
  return hopeless ? { holds: "hopeless", evidence: [text(hopeless.says, scope) ?? describeUnmet(condition)] } : null;
}

/** Values that show whether a node that does not meet the condition yet is making progress. Null if unknown. */
export interface ProgressSigns {
  /** For people. */
  readonly progress: string | null;
  /** For people: what is seen while the condition is unknown. */
  readonly untold: string | null;
  /** Each stays the same while there is no progress; null if unknown. */
  readonly still: readonly (string | null)[];
  /** Changes each time it starts over. */
  readonly flap: string | null;
}

export function progressSigns(condition: ConditionDefinition, scope: Scope): ProgressSigns {
  const { progress, untold, flaps } = condition;
  return {
    progress: text(progress, scope),
    untold: text(untold, scope),
    still: progressExpressions(condition).map((sign) => json(sign, scope)),
    flap: flaps ? json(flaps.of, scope) : null,
  };
}

/** The probes that a condition reads on a node with these roles. */
export function probesRead(
  condition: ConditionDefinition,
  roles: readonly string[],
  probes: readonly string[],
): string[] {
  const clauses = [...condition.all, ...condition.hopeless, ...condition.blocked].filter((c) => applies(c, roles));
  const names = new Set(clauses.flatMap((c) => [...freeNames(c.that)]));
  for (const source of annotationExpressions(condition))
    if (source !== undefined) for (const name of freeNames(source)) names.add(name);
  return probes.filter((probe) => names.has(probe));
}

/** Whether any part of the condition reads that name, for any role. */
export function readsName(condition: ConditionDefinition, name: string): boolean {
  const before = readers.get(condition)?.get(name);
  if (before !== undefined) return before;
  const clauses = [
    ...[...condition.all, ...condition.hopeless].flatMap((c) => [c.that, c.says, c.else]),
    ...condition.blocked.flatMap((c) => [c.that, c.says]),
  ];
  const reads = [...clauses, ...annotationExpressions(condition)].some(
    (s) => s !== undefined && freeNames(s).has(name),
  );
  readers.set(condition, new Map([...(readers.get(condition) ?? []), [name, reads]]));
  return reads;
}

/** Cached, because every evaluation needs it and definitions do not change. */
const readers = new WeakMap<ConditionDefinition, ReadonlyMap<string, boolean>>();

/** Expressions whose values change while the node makes progress. `while` is the last one. */
export const progressExpressions = ({ stalls }: ConditionDefinition): readonly string[] =>
  [stalls?.same ?? [], stalls?.while ?? []].flat();

function annotationExpressions(condition: ConditionDefinition) {
  const { steady, progress, untold, remarks, flaps, keeps } = condition;
  const texts = [progress, untold, remarks, flaps?.of, ...Object.values(keeps ?? {})];
  return [steady.same, steady.forSeconds, ...texts, ...progressExpressions(condition)];
}

const applies = (clause: Pick<ClauseDefinition, "on">, roles: readonly string[]) =>
  !clause.on || clause.on.some((role) => roles.includes(role));

/** Milliseconds; null if the product does not say. */
function holdFor({ steady }: ConditionDefinition, scope: Scope): number | null {
  if (steady.forSeconds === undefined) return steady.for;
  const result = evaluate(steady.forSeconds, scope);
  return result.known && typeof result.value === "number" ? result.value * 1000 : null;
}

function json(expression: string, scope: Scope): string | null {
  const result = evaluate(expression, scope);
  return result.known ? JSON.stringify(result.value) : null;
}

function fingerprint(condition: ConditionDefinition, scope: Scope): string {
  if (!condition.steady.same) return "";
  const result = evaluate(condition.steady.same, scope);
  return result.known ? JSON.stringify(result.value) : `unknown: ${result.reason}`;
}

function text(expression: string | undefined, scope: Scope): string | null {
  if (!expression) return null;
  const result = evaluate(expression, scope);
  return result.known ? String(result.value) : null;
}

const present = (value: string | null) => (value === null || value === "" ? [] : [value]);

/** A probe that depends on another quotes that one's error. */
const listCauses = (reasons: readonly string[]): string[] =>
  [...new Set(reasons)].filter((reason) => !reasons.some((other) => reason.endsWith(`: ${other}`)));
