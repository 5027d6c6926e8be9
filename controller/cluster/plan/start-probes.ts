/** Sorts a definition's probes by what the plan of a start or a return does with their results. Pure. */

import { freeNames } from "../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../shared/definition/conditions/probe-variable.ts";
import { findFirstAction, goalOf } from "../../../shared/definition/goals.ts";
import { isCheckAction } from "../../../shared/definition/procedures.ts";
import type { Definition, PhaseDefinition } from "../../../shared/definition/schema.ts";
import { listExpressions, type Written } from "../../../shared/definition/validation/expressions.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { losesData } from "../interlock/risks.ts";
import { isDebtOf } from "./debt.ts";
import { appliesTo, procedureOf } from "./drain/roll-halves.ts";
import type { PlanRequest } from "./plan-types.ts";
import { probesOn } from "./required-probes.ts";

/**
 * `decides`: the result selects a command, or may refuse a plan that passes without it. `describes`: the result is shown in the plan, and
 * a plan that passes without it stays valid. `none`: the plan does not read it.
 */
export type ProbeUse = "decides" | "describes" | "none";

export type StartRequest = Pick<PlanRequest, "definition" | "verb" | "clusterRecord" | "options">;

/** Plans read a probe with one of these keys without an expression. */
const BUILT_IN_KINDS = ["needs", "replaced", "intrusive"];

/** The sections of a definition whose expressions a start does not evaluate, or only as part of another expression or on an agent. */
const UNREAD_SECTIONS = ["values", "probes", "options", "discover", "discovery", "health", "running", "checks"];

/** The keys of a condition whose expressions only yield texts for people. */
const TEXTS = ["says", "else", "remarks", "progress"];

/** Returns the use of each probe. A section of the definition that is not named in this file counts as deciding. */
export function sortStartProbes(request: StartRequest): ReadonlyMap<string, ProbeUse> {
  const { definition, verb, clusterRecord } = request;
  const procedure = procedureOf(definition, verb);
  const phases = (procedure && "phases" in procedure ? procedure.phases : []).filter(
    ({ owing }) => verb !== "start" || owing === undefined || clusterRecord.debts.some((debt) => isDebtOf(debt, owing)),
  );
  const actions = phases.flatMap((phase) => [phase.do, phase.before, phase.after]);
  const conditions = listConditions(definition, verb, phases, actions);
  const { baseline = [], others = [] } = Object.groupBy(listExpressions(definition), ({ path }) =>
    path[0] === "baseline" ? "baseline" : "others",
  );
  const { decides = [], describes = [] } = Object.groupBy(others, (one) => findUse(request, actions, one));
  const gates = [...conditions.decides, ...conditions.describes];
  const ofGates = others.filter(
    ({ path }) => path[0] === "conditions" && gates.includes(String(path[1])) && !TEXTS.includes(String(path.at(-1))),
  );
  // A plan records the baseline of the nodes that run. A value that the run compares with must not be missing.
  const compared = baseline.filter(({ path: [, name] }) =>
    [...decides, ...ofGates].some((one) => readsBaseline(definition, one, String(name))),
  );
  const expressions = { decides: [...decides, ...compared], describes: [...describes, ...baseline] };
  const everyRole = { roles: Object.keys(definition.roles) };
  const isUsed = (use: "decides" | "describes", probe: string): boolean =>
    expressions[use].some(({ source }) => mayRead(source, probe)) ||
    conditions[use]
      .flatMap((name) => definition.conditions[name ?? ""] ?? [])
      .some((condition) => probesOn(definition, everyRole, condition).includes(probe));
  return new Map(
    Object.entries(definition.probes).map(([name, probe]): [string, ProbeUse] => {
      const isReadByCode = isListing(definition, name) || BUILT_IN_KINDS.some((kind) => kind in probe);
      if (isReadByCode || isUsed("decides", name)) return [name, "decides"];
      return [name, isUsed("describes", name) ? "describes" : "none"];
    }),
  );
}

type Names = readonly (string | null | undefined)[];

/** Lists the conditions that the plan evaluates. The gate of a check only describes a node, because the run waits for it in its turn. */
function listConditions(
  definition: Definition,
  verb: Verb,
  phases: readonly PhaseDefinition[],
  actionNames: Names,
): Record<"decides" | "describes", Names> {
  const { standing, requirements } = definition;
  const actions = actionNames.flatMap((name) => definition.actions[name ?? ""] ?? []);
  const { commands = [], checks = [] } = Object.groupBy(phases, (phase) =>
    isCheckAction(phase.do) ? "checks" : "commands",
  );
  const guards = [...phases, ...actions].flatMap(({ requires = [] }) => requires);
  const up = goalOf(definition, "start");
  return {
    decides: [
      ...[goalOf(definition, "stop"), standing?.goingUp, standing?.goingDown],
      findFirstAction(definition, "stop")?.underway,
      ...actions.flatMap(({ goal, underway }) => [goal, underway]),
      ...commands.map(({ until }) => until),
      ...phases.map(({ firstWith }) => firstWith),
      ...guards.flatMap((name) => [requirements[name]?.show, requirements[name]?.crossedIf]),
      // The phases of a return depend on which other nodes are up.
      verb === "return" ? up : null,
    ],
    describes: [
      up,
      ...checks.map(({ until }) => until),
      ...phases.flatMap(({ enough, meanwhile }) => [...enough, ...meanwhile]).map((name) => requirements[name]?.show),
      ...(definition.health?.serves ?? []).map(({ show }) => show),
    ],
  };
}

function findUse({ definition, verb, options }: StartRequest, actions: Names, { path }: Written): ProbeUse {
  const [section = "", name = ""] = path.map(String);
  const isForVerb = (entry: Parameters<typeof appliesTo>[0] | undefined): boolean => !entry || appliesTo(entry, verb);
  switch (section) {
    case "conditions":
      return "none";
    case "actions":
      return actions.includes(name) ? "decides" : "none";
    case "procedures":
      return name === (verb === "return" ? "roll" : verb) && !path.includes("held") ? "decides" : "none";
    case "rules":
      if (definition.rules[name]?.about === "left-out" && options.without.length === 0) return "none";
      return isForVerb(definition.rules[name]) ? "decides" : "none";
    case "notes":
      return isForVerb(definition.notes[name]) ? "describes" : "none";
    case "layout":
      return name === "roles" || (name !== "options" && dependsOnMembers(definition)) ? "decides" : "describes";
    default:
      return UNREAD_SECTIONS.includes(section) ? "none" : "decides";
  }
}

/** Whether an expression may read this value in the baseline of a node that gets no command. */
function readsBaseline({ rules }: Definition, { path: [section, entry], source }: Written, name: string): boolean {
  const rule = section === "rules" ? rules[String(entry)] : undefined;
  const isAboutActed = rule?.about === "acted" && rule.agree === undefined;
  return source.includes(`${isAboutActed ? "." : ""}baseline.${name}`);
}

/** Whether a start can lose data by going ahead of a member that only the product lists. */
const dependsOnMembers = ({ bindings, risks = {} }: Definition): boolean =>
  Object.keys(bindings).length > 0 ||
  Object.entries(risks).some(([name, risk]) => risk.during.includes("start") && losesData(name, risk));

const isListing = ({ bindings }: Definition, name: string): boolean =>
  Object.values(bindings).some(({ probe }) => probe === name);

/** Whether an expression may read a probe: as a variable, as a field of another node, or by asking whether it has failed. */
function mayRead(source: string, probe: string): boolean {
  const variable = variableOf(probe);
  const names = freeNames(source);
  const readsByName = names.has("peers") || names.has("bearer") || /\b(failed|failureCode|unread)\b/.test(source);
  const mentions = [`.${variable}`, ...[probe, variable].flatMap((name) => [`"${name}"`, `'${name}'`])];
  return names.has(variable) || (readsByName && mentions.some((mention) => source.includes(mention)));
}
