/**
 * Measures how long each phase of a finished run took. Each time is stored under a key, called its "work", that is the
 * same for comparable phases of any plan. Thus a stop and a start predict a restart, and the roll of one node predicts
 * the roll of all. Pure.
 */

import { memoizeLast } from "../../../../shared/memoize-last.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { isRollHalf } from "../../plan/drain/roll-halves.ts";
import { findRebootedNodes } from "../../plan/origin.ts";
import { countActive, isOwnPhase, runsAction } from "../../plan/phase-kinds.ts";
import type { Plan, PlannedPhase } from "../../plan/plan-types.ts";
import type { Run } from "../model/run.ts";

/**
 * The key of one kind of work, and its milliseconds by node. Work on several nodes is stored under the node name "".
 */
export type WorkTimes = readonly [work: string, byNode: Readonly<Record<string, number>>];

export interface Work {
  /** This key is equal for phases whose durations can be compared. */
  readonly work: string;
  readonly node: string;
}

type PlannedNodes = Pick<Plan, "verb" | "nodes">;

/**
 * Counts how many times in a row the phase waits for a command or a check, as only some of its nodes may go at once.
 */
export const countRounds = (phase: PlannedPhase): number =>
  phase.nodes.length === 0 ? 0 : Math.max(1, Math.ceil(phase.nodes.length / countActive(phase)));

/** Sums the fixed delays between the nodes of a phase. */
export const sumStaggers = ({ nodes, staggerMs }: PlannedPhase): number => Math.max(0, nodes.length - 1) * staggerMs;

/**
 * Returns the key of each phase. Repetitions are numbered, because a repeated check is not comparable with the first
 * one, which did the waiting.
 */
export function nameWorks(plan: PlannedNodes, phases: readonly PlannedPhase[]): Work[] {
  const seen = new Map<string, number>();
  return phases.map((phase) => {
    const node = phase.nodes.length === 1 ? (phase.nodes[0] ?? "") : "";
    const kind = nameKind(plan, phase);
    const id = `${kind} ${phase.turn ?? node}`;
    const repeats = seen.get(id) ?? 0;
    seen.set(id, repeats + 1);
    return { work: `${kind} ${repeats}`, node };
  });
}

/** Builds the part of a key that says what the phase does and on which kind of node. */
function nameKind(plan: PlannedNodes, phase: PlannedPhase): string {
  const { part, action, until, on, enough = [], turn, nodes } = phase;
  if (phase.kind === "roll-call") return action;
  // The time of a task's earlier command says nothing about an edited one.
  if (phase.kind === "task")
    return [action, ...new Set(phase.task.commands.map(({ digest }) => digest).sort())].join(" ");
  if (phase.kind === "soak") return `${action} ${phase.soakMs}`;
  const roles = turn === undefined ? "" : nameRoles(plan, nodes);
  return [part, action, until, enough, JSON.stringify(on), roles, isAtGoal(plan, nodes) ? "idle" : ""].join(" ");
}

/**
 * Returns the key for the time of a whole run: a drain, a return, or a start after reboots, when nodes may be up
 * already. These are timed as a whole because the plan of a patch does not show their phases. `isIdle` means that the
 * run has no action to run.
 */
export function nameWholeRun(plan: PlannedNodes, verb: Verb, nodes: readonly string[], isIdle: boolean): Work {
  const work = [verb, nodes.length, nameRoles(plan, nodes), isIdle ? "idle" : ""].join(" ");
  return { work, node: nodes[0] ?? "" };
}

const indexNodes = memoizeLast((nodes: Plan["nodes"]) => new Map(nodes.map((one) => [one.node, one])));

/** Names the roles of the first of the given nodes. */
const nameRoles = (plan: PlannedNodes, [first = ""]: readonly string[]): string =>
  indexNodes(plan.nodes).get(first)?.roles.join() ?? "";

const GOALS: Readonly<Partial<Record<Verb, "up" | "stopped">>> = {
  start: "up",
  return: "up",
  stop: "stopped",
  drain: "stopped",
};

/**
 * Whether the nodes were in the verb's goal state before the run. Such phases are timed separately: for example, the
 * checks of a start pass at once on nodes that were up already.
 */
function isAtGoal({ verb, nodes }: PlannedNodes, names: readonly string[]): boolean {
  const goal = GOALS[verb];
  return goal !== undefined && names.every((name) => indexNodes(nodes).get(name)?.isNow === goal);
}

/**
 * Measures by how much one round of each phase lengthened the run. Phases may overlap, so each is counted from the end
 * of the previous one instead of from its own beginning.
 */
export function measureWorks(run: Run): WorkTimes[] {
  const { plan, startedAtMs, lastAtMs } = run;
  const phases = run.phases.filter(({ isRetired }) => !isRetired);
  const planned = phases.map((phase) => phase.plan);
  const ends = [startedAtMs, ...phases.slice(0, -1).map(({ endedAtMs }) => endedAtMs ?? 0), lastAtMs];
  const spans = planned.map((_, i) => (ends[i + 1] ?? 0) - (ends[i] ?? 0));
  // A negative span means that the clock was set back, so no time of this run can be trusted.
  if (spans.some((ms) => ms < 0)) return [];
  const samples = nameWorks(plan, planned).flatMap((work, i) => {
    const phase = planned[i] as PlannedPhase;
    const ms = Math.max(0, (spans[i] ?? 0) - sumStaggers(phase));
    return phase.nodes.length === 0 ? [] : { ...work, ms: Math.round(ms / countRounds(phase)) };
  });
  const isStartAfterReboot = plan.verb === "start" && findRebootedNodes(run.options);
  if (isRollHalf(plan.verb) || isStartAfterReboot) {
    const hasAction = planned.some((phase) => runsAction(phase) && phase.nodes.length > 0);
    const isIdle = !hasAction && plan.verb !== "start";
    // Only the procedure's own phases count, and not those that an option has added.
    const ms = planned.reduce((sum, phase, i) => sum + (isOwnPhase(phase) ? (spans[i] ?? 0) : 0), 0);
    samples.push({ ...nameWholeRun(plan, plan.verb, run.options?.nodes ?? [], isIdle), ms });
  }
  return [...Map.groupBy(samples, ({ work }) => work)].map(([work, own]) => [
    work,
    Object.fromEntries(own.map(({ node, ms }) => [node, ms])),
  ]);
}
