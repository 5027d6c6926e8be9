/**
 * What each phase of a finished run took, named so that any plan with the same work finds it: a stop and a start
 * predict a restart, and the roll of one node that of all. Pure.
 */

import { memoizeLast } from "../../../../shared/memoize-last.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { isRollHalf } from "../../plan/drain/roll-halves.ts";
import { findRebootedNodes } from "../../plan/origin.ts";
import { countActive, isOwnPhase, runsAction } from "../../plan/phase-kinds.ts";
import type { Plan, PlannedPhase } from "../../plan/plan-types.ts";
import type { Run } from "../model/run.ts";

/** One kind of work, and its milliseconds by node. Work on several nodes has the empty name. */
export type WorkTimes = readonly [work: string, byNode: Readonly<Record<string, number>>];

export interface Work {
  /** Equal for phases whose durations can be compared. */
  readonly work: string;
  readonly node: string;
}

type PlannedNodes = Pick<Plan, "verb" | "nodes">;

/** How many times in a row the phase waits for a command or a check. */
export const countRounds = (phase: PlannedPhase): number =>
  phase.nodes.length === 0 ? 0 : Math.max(1, Math.ceil(phase.nodes.length / countActive(phase)));

export const sumStaggers = ({ nodes, staggerMs }: PlannedPhase): number => Math.max(0, nodes.length - 1) * staggerMs;

/** One for each phase. A check that is repeated is other work than the first, which did the waiting. */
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

function nameKind(plan: PlannedNodes, phase: PlannedPhase): string {
  const { part, action, until, on, enough = [], turn, nodes } = phase;
  if (phase.kind === "task" || phase.kind === "roll-call") return action;
  if (phase.kind === "soak") return `${action} ${phase.soakMs}`;
  const roles = turn === undefined ? "" : nameRoles(plan, nodes);
  return [part, action, until, enough, JSON.stringify(on), roles, isAtGoal(plan, nodes) ? "idle" : ""].join(" ");
}

/** A drain, a return, or a start after reboots, when nodes may be up already. The plan of a patch does not show their phases. */
export function nameWholeRun(plan: PlannedNodes, verb: Verb, nodes: readonly string[], isIdle: boolean): Work {
  const work = [verb, nodes.length, nameRoles(plan, nodes), isIdle ? "idle" : ""].join(" ");
  return { work, node: nodes[0] ?? "" };
}

const indexNodes = memoizeLast((nodes: Plan["nodes"]) => new Map(nodes.map((one) => [one.node, one])));

const nameRoles = (plan: PlannedNodes, [first = ""]: readonly string[]): string =>
  indexNodes(plan.nodes).get(first)?.roles.join() ?? "";

const GOALS: Readonly<Partial<Record<Verb, "up" | "stopped">>> = {
  start: "up",
  return: "up",
  stop: "stopped",
  drain: "stopped",
};

/** The checks of a start pass at once on nodes that were up before it. */
function isAtGoal({ verb, nodes }: PlannedNodes, names: readonly string[]): boolean {
  const goal = GOALS[verb];
  return goal !== undefined && names.every((name) => indexNodes(nodes).get(name)?.isNow === goal);
}

/** By how much each round of each phase has lengthened the run. Phases may overlap, so their own spans do not add up. */
export function measureWorks(run: Run): WorkTimes[] {
  const { plan, startedAtMs, lastAtMs } = run;
  const phases = run.phases.filter(({ isRetired }) => !isRetired);
  const planned = phases.map((phase) => phase.plan);
  const ends = [startedAtMs, ...phases.slice(0, -1).map(({ endedAtMs }) => endedAtMs ?? 0), lastAtMs];
  const spans = planned.map((_, i) => (ends[i + 1] ?? 0) - (ends[i] ?? 0));
  // The clock was set back.
  if (spans.some((ms) => ms < 0)) return [];
  const samples = nameWorks(plan, planned).flatMap((work, i) => {
    const phase = planned[i] as PlannedPhase;
    const ms = Math.max(0, (spans[i] ?? 0) - sumStaggers(phase));
    return phase.nodes.length === 0 ? [] : { ...work, ms: Math.round(ms / countRounds(phase)) };
  });
  if (isRollHalf(plan.verb) || (plan.verb === "start" && findRebootedNodes(run.options))) {
    const isIdle = !planned.some((phase) => runsAction(phase) && phase.nodes.length > 0);
    const ms = planned.reduce((sum, phase, i) => sum + (isOwnPhase(phase) ? (spans[i] ?? 0) : 0), 0);
    samples.push({ ...nameWholeRun(plan, plan.verb, run.options?.nodes ?? [], isIdle && plan.verb !== "start"), ms });
  }
  return [...Map.groupBy(samples, ({ work }) => work)].map(([work, own]) => [
    work,
    Object.fromEntries(own.map(({ node, ms }) => [node, ms])),
  ]);
}
