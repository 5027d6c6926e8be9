/** Derives the procedures `drain` and `return` from a definition's roll, by cutting it where the node is stopped. Pure. */
import { isCheckAction } from "../../../../shared/definition/procedures.ts";
import type { Definition, PhaseDefinition, SelectorDefinition } from "../../../../shared/definition/schema.ts";
import { readVerb, type Verb } from "../../../../shared/verbs.ts";
import { goalOf } from "../node-states.ts";
import { isHostStep } from "../origin.ts";
import type { Plan, PlanRequest, Refusal } from "../plan-types.ts";
import { ROLL_CALL_ACTION } from "../roll-call.ts";

type ProcedureDefinition = Definition["procedures"][string];
export type RollHalf = "drain" | "return";

export const isRollHalf = (verb: Verb | undefined): verb is RollHalf => verb === "drain" || verb === "return";

/**
 * Tells whether a run is the drain or the return of a job; null for any other run. Outside a job, these verbs name a procedure of the
 * definition itself.
 */
export const halfOf = ({
  plan,
  parentJob,
}: {
  readonly plan: Pick<Plan, "verb">;
  readonly parentJob?: object | null | undefined;
}): RollHalf | null => (parentJob && isRollHalf(plan.verb) ? plan.verb : null);

/**
 * If the request is for a definition's own `drain` or `return` procedure, returns it under another verb, so that it is planned like any
 * other procedure and not as half of a roll. Returns null for all other requests.
 */
export function renameOwnProcedure(request: PlanRequest): PlanRequest | null {
  const { definition, verb, options } = request;
  const own = definition.procedures[verb];
  if (!own || !isRollHalf(verb) || isHostStep(options)) return null;
  const alias = readVerb(`own ${verb}`);
  const rename = <T extends { readonly verbs: string[] }>(all: Readonly<Record<string, T>>) =>
    Object.fromEntries(
      Object.entries(all).map(([name, one]) => [name, one.verbs.includes(verb) ? { ...one, verbs: [alias] } : one]),
    );
  const procedures = { ...definition.procedures, [alias]: own };
  return {
    ...request,
    verb: alias,
    definition: { ...definition, procedures, rules: rename(definition.rules), notes: rename(definition.notes) },
  };
}

/**
 * The drain and return of a product without a roll. No node gets a command, but one that is already stopped, or up again, does not block
 * its host.
 */
const ONLY_CHECKS: ProcedureDefinition = {
  warns: [],
  phases: [],
  adopts: false,
  each: { on: "all", order: [], named: true },
};

export function procedureOf(definition: Definition, verb: Verb): ProcedureDefinition | undefined {
  if (!isRollHalf(verb)) return definition.procedures[verb];
  const half = cutRoll(definition, verb);
  return "refused" in half ? ONLY_CHECKS : half;
}

/** Says why the product cannot be drained, or returns null if it can. */
export function whyNotDrainable(definition: Definition): string | null {
  const half = cutRoll(definition, "drain");
  return "refused" in half ? half.refused : null;
}

export const canDrain = (definition: Definition): boolean => whyNotDrainable(definition) === null;

export const CANNOT_ROLL = "cannot-roll";

/** Refuses to patch a running cluster that cannot be drained, until its outage is accepted. */
export const refuseUnacceptedOutage = ({ title }: Definition, cluster: string): Refusal => ({
  rule: CANNOT_ROLL,
  message: `${title} has no rolling restart, so patching ${cluster} takes an outage: stop, patch, start`,
  passesWhen: `the outage is accepted: --outage ${cluster}`,
  override: null,
});

/**
 * Whether a rule or note applies to the verb. A drain has those of a roll. A return has those of a start, and those that a roll checks
 * again before it starts a node.
 */
export function appliesTo(
  { verbs, recheck = false }: { readonly verbs: readonly string[]; readonly recheck?: boolean },
  verb: Verb,
): boolean {
  if (verbs.includes(verb)) return true;
  if (verb === "drain") return verbs.includes("roll");
  return verb === "return" && (verbs.includes("start") || (recheck && verbs.includes("roll")));
}

export function stopsNode(definition: Definition, phase: PhaseDefinition): boolean {
  const goals = [phase.until, definition.actions[phase.do]?.goal];
  return !isCheckAction(phase.do) && goals.includes(goalOf(definition, "stop") ?? "");
}

/** Whether the phase is a check of all nodes. In a roll, such a check runs once, before the first node. */
export const checksWholeCluster = (phase: PhaseDefinition): boolean =>
  isCheckAction(phase.do) && phase.on === "all" && phase.enough.length === 0;

function cutRoll(definition: Definition, half: RollHalf): ProcedureDefinition {
  const { roll } = definition.procedures;
  if (roll && "refused" in roll) return roll;
  if (!roll || !("phases" in roll) || !roll.each) return { refused: `${definition.title} has no roll` };
  const whole = roll.phases.some((phase) => stopsNode(definition, phase))
    ? roll.phases
    : splitRestart(definition, roll.phases);
  const phases = whole.filter((phase) => definition.actions[phase.do]?.ends !== "reboot");
  const stops = phases.filter((phase) => stopsNode(definition, phase));
  const down = phases.filter((phase, index) => {
    // A roll may have a stop and a start for each role.
    const ahead = stops.filter((stop) => phases.indexOf(stop) >= index);
    return checksWholeCluster(phase) || ahead.length === stops.length || ahead.some(({ on }) => overlap(on, phase.on));
  });
  const up = phases.filter((phase) => phase.do === ROLL_CALL_ACTION || !down.includes(phase));
  if (!up.some((phase) => !isCheckAction(phase.do)))
    return { refused: `the roll of ${definition.title} needs one phase that stops a node and another that starts it` };
  const each = { ...roll.each, named: true };
  const rebootFlags = whole.flatMap((phase) => (phases.includes(phase) ? [] : (phase.when ?? [])));
  const warns = roll.warns.filter(
    (warning) => typeof warning === "string" || !rebootFlags.includes(warning.when ?? ""),
  );
  if (half === "drain") return { ...roll, each, warns, phases: down };
  return { ...roll, each: { ...each, on: "all", last: undefined }, warns: [], phases: up };
}

function overlap(a: SelectorDefinition, b: SelectorDefinition): boolean {
  if (a === "all" || b === "all") return true;
  if ((a.is !== undefined && a.is === b.isNot) || (b.is !== undefined && b.is === a.isNot)) return false;
  return !a.roles || !b.roles || a.roles.some((role) => b.roles?.includes(role));
}

// Rewrites a roll that restarts a node with one command into one that stops and starts it, so that it can be cut. Pure.

/**
 * Splits the restart phase in two. Returns the phases unchanged unless the restart, the stop and the start each have exactly one action.
 */
function splitRestart(definition: Definition, phases: readonly PhaseDefinition[]): readonly PhaseDefinition[] {
  const { actions, conditions } = definition;
  const acting = phases.flatMap((phase) => (!isCheckAction(phase.do) ? phase.do : []));
  const named = acting.filter((name) => definition.actions[name]?.takesDown);
  const restart = findOnly(named) ?? findOnly(acting);
  const stop = findAction(definition, "stop");
  const start = findAction(definition, "start");
  if (!restart || !stop || !start) return phases;
  return phases.flatMap((phase): PhaseDefinition[] => {
    if (phase.do !== restart) return [phase];
    const goal = phase.until ?? actions[restart]?.goal;
    // A goal such as "its pid has changed" compares with marks that only the restart records.
    const until = /\bmark\b/.test(JSON.stringify(conditions[goal ?? ""] ?? {})) ? undefined : goal;
    const requires = [...phase.requires, ...(actions[restart]?.requires ?? [])];
    return [
      { ...phase, phase: "Stop", do: stop, requires, until: undefined, after: undefined, enough: [] },
      { ...phase, phase: "Start", do: start, requires: [], until, before: undefined, held: undefined },
    ];
  });
}

/** Finds the action with which the stop or start brings nodes to its goal. Undefined unless there is exactly one. */
function findAction(definition: Definition, part: "stop" | "start"): string | undefined {
  const procedure = definition.procedures[part];
  const used = procedure && "phases" in procedure ? procedure.phases.map((phase) => phase.do) : [];
  return findOnly(used.filter((name) => definition.actions[name]?.goal === goalOf(definition, part)));
}

const findOnly = (names: readonly string[]): string | undefined => (new Set(names).size === 1 ? names[0] : undefined);
