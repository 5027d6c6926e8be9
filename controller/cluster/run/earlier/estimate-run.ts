/** Estimates how long a plan takes, and how long an open run still needs, as the sum of its phases, each timed by its own history. Pure. */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { nameTask } from "../../../../shared/tasks.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { goalOf } from "../../plan/node-states.ts";
import { isAuxiliary } from "../../plan/phase-kinds.ts";
import type { Plan, PlannedPhase } from "../../plan/plan-types.ts";
import { currentPhase, type Run } from "../model/run.ts";
import { countRounds, nameWorks, sumStaggers, type Work } from "./phase-times.ts";
import type { RunSummary } from "./summarize-run.ts";
import { median, RUNS_COUNTED } from "./typical-duration.ts";

export interface Timing {
  /** The duration. It is only a minimum if `unmeasured` is not empty. */
  readonly ms: number;
  /** The names of the parts that have no history, for display. Only their prescribed waits are counted in `ms`. */
  readonly unmeasured: readonly string[];
}

export interface TimedPhase extends Timing {
  readonly phase: PlannedPhase;
}

export interface Estimate extends Timing {
  /** The outage of each cluster that is stopped and started again: from the stop of its first node until its nodes are up. */
  readonly outages: readonly { readonly cluster: string; readonly ms: number }[];
}

/** Returns the usual duration of a piece of work in milliseconds, or null if no earlier run has done it. */
export type FindTime = (work: Work) => number | null;

/** Builds a lookup of usual durations: the median of the node's own earlier times, or else of the other nodes that did such work. */
export function readHistory(earlier: readonly RunSummary[]): FindTime {
  const newestFirst = earlier.toSorted((a, b) => b.startedAtMs - a.startedAtMs).flatMap(({ works = [] }) => works);
  const byWork = Map.groupBy(newestFirst, ([work]) => work);
  const ofAnyNode = new Map<string, number | null>();
  return ({ work, node }) => {
    const runs = byWork.get(work) ?? [];
    const own = runs.flatMap(([, byNode]) => (Object.hasOwn(byNode, node) ? (byNode[node] ?? []) : []));
    if (own.length > 0) return median(own.slice(0, RUNS_COUNTED));
    if (!ofAnyNode.has(work))
      ofAnyNode.set(work, median(runs.slice(0, RUNS_COUNTED).flatMap(([, byNode]) => Object.values(byNode))));
    return ofAnyNode.get(work) ?? null;
  };
}

export function timePhases(plan: Plan, findTime: FindTime, phases = plan.phases): TimedPhase[] {
  return nameWorks(plan, phases).map((work, i) => {
    const phase = phases[i] as PlannedPhase;
    const rounds = countRounds(phase);
    const roundMs = rounds === 0 ? 0 : (findTime(work) ?? assumeTime(phase));
    const ms = rounds * (roundMs ?? phase.prescribedMs ?? 0) + sumStaggers(phase);
    return { phase, ms, unmeasured: roundMs === null ? [nameUnmeasured(phase)] : [] };
  });
}

/**
 * The time to assume for a phase without history, or null. A step that only some nodes need, such as clearing a failed unit, counts as 0,
 * since no node may have needed it so far.
 */
function assumeTime(phase: PlannedPhase): number | null {
  if (phase.owing !== undefined || (isAuxiliary(phase) && phase.until !== null)) return 0;
  return phase.kind === "soak" ? phase.soakMs : null;
}

function nameUnmeasured(phase: PlannedPhase): string {
  if (phase.kind === "task") return nameTask(phase.task);
  return phase.isCanary ? "the canary" : `the ${phase.part}`;
}

export const sumTimings = (parts: readonly Timing[]): Timing => ({
  ms: parts.reduce((sum, { ms }) => sum + ms, 0),
  unmeasured: [...new Set(parts.flatMap(({ unmeasured }) => unmeasured))],
});

/** When the outage begins and ends, counted from the first of these phases. Each time is null if that moment is not within them. */
export function findOutage(
  definition: Definition,
  timed: readonly TimedPhase[],
): { readonly fromMs: number | null; readonly untilMs: number | null } {
  const first = timed.findIndex(
    ({ phase }) => phase.part === "stop" && phase.nodes.length > 0 && takesDown(definition, phase),
  );
  const starts = timed.filter(({ phase }) => phase.part === "start").map(({ phase }) => phase);
  // What follows the last of these gates, such as a rebalance, happens while the cluster serves.
  const gates = [goalOf(definition, "start"), starts.find(({ kind, owing }) => kind === "action" && !owing)?.until];
  const last = timed.findLastIndex(({ phase }) => phase.part === "start" && gates.includes(phase.until));
  return {
    fromMs: first < 0 ? null : sumTimings(timed.slice(0, first)).ms,
    untilMs: last < 0 ? null : sumTimings(timed.slice(0, last + 1)).ms,
  };
}

/** Estimates the duration and the outage of a plan. Null if a person sets the pace. */
export function estimateRun(plan: Plan, definition: Definition, earlier: readonly RunSummary[]): Estimate | null {
  if (plan.mode) return null;
  const timed = timePhases(plan, readHistory(earlier));
  const { fromMs, untilMs } = findOutage(definition, timed);
  const outages = fromMs === null || untilMs === null ? [] : [{ cluster: plan.cluster, ms: untilMs - fromMs }];
  return { ...sumTimings(timed), outages };
}

/** For each phase of the run, how long it usually takes. Null where that is unknown. */
export function listUsualTimes(run: Run, earlier: readonly RunSummary[]): readonly (number | null)[] {
  const others = earlier.filter(({ id, works }) => works && id !== run.id);
  if (run.plan.mode || others.length === 0) return [];
  const kept = findKept(run.plan, run.phases.length, others[0]);
  kept.times ??= timePhases(
    run.plan,
    readHistory(others),
    run.phases.map(({ plan }) => plan),
  ).map(({ ms, unmeasured }) => (unmeasured.length > 0 ? null : ms));
  return kept.times;
}

/** Caches the usual times. Every status asks for them, and they change only when the run's turns are planned again, which adds phases. */
const findKept = memoizeLast(
  (_plan: Plan, _phases: number, _newest: RunSummary | undefined): { times?: readonly (number | null)[] } => ({}),
);

/**
 * How far a phase may overrun its usual time, since half of all phases take a little longer than the median. Beyond this, earlier runs do
 * not tell when it ends.
 */
const TOLERATED_OVERRUN_MS = 10_000;
const TOLERATED_SHARE = 0.2;

/** How much of the usual time is left. Null once the overrun is more than is tolerated. */
export function subtractSpent(usualMs: number, spentMs: number): number | null {
  const toleratedMs = Math.max(TOLERATED_OVERRUN_MS, TOLERATED_SHARE * usualMs);
  return spentMs > usualMs + toleratedMs ? null : Math.max(0, usualMs - spentMs);
}

/**
 * Estimates the time that a run still needs. Null if it has ended, is overdue, or has a phase ahead that was never measured. `usual` comes
 * from `listUsualTimes`.
 */
export function estimateTimeLeft(run: Run, usual: readonly (number | null)[], wallMs: number): number | null {
  const current = currentPhase(run);
  if (run.status.is === "ended" || run.status.is === "aborting" || !current) return null;
  const [ofCurrent = null, ...ahead] = usual.slice(current.index);
  if (ofCurrent === null || ahead.includes(null)) return null;
  const sinceMs = run.phases[current.index - 1]?.endedAtMs ?? current.phase.beganAtMs ?? wallMs;
  const leftMs = subtractSpent(ofCurrent, wallMs - sinceMs);
  return leftMs === null ? null : ahead.reduce<number>((sum, ms) => sum + (ms ?? 0), leftMs);
}
