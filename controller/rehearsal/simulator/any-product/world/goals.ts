/**
 * What a definition alone tells of its conditions: which hold together, and which one ends when an action begins.
 */
import { isCheckAction } from "../../../../../shared/definition/procedures.ts";
import type { DefinitionFile, PhaseDefinition } from "../../../../../shared/definition/schema.ts";

type Part = "stop" | "start";

export function phasesOf({ procedures }: DefinitionFile, name: string): readonly PhaseDefinition[] {
  const procedure = procedures[name];
  return procedure && "phases" in procedure ? procedure.phases : [];
}

/** What a node shows that is up, or stopped. */
export function standing(definition: DefinitionFile, part: Part): string | undefined {
  if (definition.standing) return definition.standing[part === "start" ? "up" : "stopped"];
  const first = phasesOf(definition, part).find((phase) => !isCheckAction(phase.do));
  return first && definition.actions[first.do]?.goal;
}

/** The goals that a whole stop, or start, leaves behind. */
function goalsOf(definition: DefinitionFile, part: Part): string[] {
  const actions = phasesOf(definition, part).flatMap((phase) => [phase.before, phase.do, phase.after]);
  const goals = actions.flatMap((name) => definition.actions[name ?? ""]?.goal ?? []);
  const opposite = standing(definition, part === "stop" ? "start" : "stop");
  return [...new Set([...goals, standing(definition, part) ?? []].flat())].filter((goal) => goal !== opposite);
}

export const goalsAtFirst = (definition: DefinitionFile, start: "up" | "stopped"): string[] =>
  goalsOf(definition, start === "up" ? "start" : "stop");

/** The goals that still hold once an action with this goal has begun. */
export function goalsLeft(definition: DefinitionFile, reached: readonly string[], goal: string): string[] {
  const actions = Object.values(definition.actions);
  // What switches something off ends what switches it on again, and the other way round.
  const opposites = actions.flatMap(({ goal: off, owes }) =>
    off === undefined || !owes ? [] : off === goal ? [owes.paidBy] : owes.paidBy === goal ? [off] : [],
  );
  if (opposites.length > 0) return reached.filter((one) => !opposites.includes(one));
  const part = partOf(definition, goal);
  // What is done only right before or after another action neither stops nor starts the node.
  return part === null || !isPhaseGoal(definition, goal)
    ? [...reached]
    : reached.filter((one) => goalsOf(definition, part).includes(one));
}

const isPhaseGoal = (definition: DefinitionFile, goal: string): boolean =>
  Object.keys(definition.procedures).some((name) =>
    phasesOf(definition, name).some((phase) => definition.actions[phase.do]?.goal === goal),
  );

/** Null if neither a stop nor a start leaves it behind. */
export const partOf = (definition: DefinitionFile, goal: string): Part | null =>
  (["stop", "start"] as const).find((part) => goalsOf(definition, part).includes(goal)) ?? null;

/** The goal that a condition follows which is no goal itself: null if it never holds. */
export function goalBehind(definition: DefinitionFile, condition: string): string | null {
  for (const name of Object.keys(definition.procedures)) {
    const phases = phasesOf(definition, name);
    const at = phases.findIndex(({ until }) => until === condition);
    const acting = phases.slice(0, at + 1).findLast((phase) => !isCheckAction(phase.do));
    const goal = acting && definition.actions[acting.do]?.goal;
    if (goal !== undefined) return goal;
  }
  const unwanted = Object.values(definition.requirements).some(
    (one) => one.show === condition && one.enough === "none",
  );
  return unwanted ? null : (standing(definition, "start") ?? null);
}

/** The actions with which a roll takes this role from its node before that node is stopped. */
export function listHandOvers(definition: DefinitionFile, binding: string): string[] {
  const isNeutral = (action: string): boolean => partOf(definition, definition.actions[action]?.goal ?? "") === null;
  return phasesOf(definition, "roll")
    .filter((phase) => !isCheckAction(phase.do) && phase.on !== "all" && phase.on.is === binding)
    .flatMap(({ before, do: action }) => [action, before ?? action].find(isNeutral) ?? []);
}
