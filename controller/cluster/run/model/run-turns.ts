/** Tracks how far the turns of a roll have come, and applies a new plan to them. Pure. */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { goalOf } from "../../plan/node-states.ts";
import { isStartAction } from "../../plan/phases/turns.ts";
import type { Plan, PlannedPhase } from "../../plan/plan-types.ts";
import type { Run, RunPhase } from "./run.ts";
import type { RunEvent } from "./run-events.ts";
import { shortList } from "./truncate-evidence.ts";

export interface RunTurn {
  readonly name: string;
  /** The nodes of the turn, including those that a person skipped. */
  readonly nodes: readonly string[];
  readonly phases: readonly RunPhase[];
  readonly isFinished: boolean;
}

/** Lists the turns of a run in the order in which they end. Empty unless the procedure goes node by node. */
export const listRunTurns = ({ phases }: Pick<Run, "phases">): readonly RunTurn[] => collectTurns(phases);

const collectTurns = memoizeLast((all: Run["phases"]): readonly RunTurn[] =>
  [...Map.groupBy(all.toReversed(), ({ plan }) => plan.turn)].reverse().flatMap(([name, reversed]) => {
    if (name === undefined) return [];
    const phases = reversed.toReversed();
    const nodes = new Set(
      phases.flatMap(({ plan, skips }) => [...plan.nodes, ...plan.already, ...(skips?.keys() ?? [])]),
    );
    return { name, nodes: [...nodes], phases, isFinished: phases.every(({ state }) => state === "done") };
  }),
);

export const findTurn = (run: Run, phase: RunPhase | undefined): RunTurn | undefined =>
  phase?.plan.turn === undefined ? undefined : listRunTurns(run).find(({ name }) => name === phase.plan.turn);

/** Whether a command of this phase was issued, even if it never ran. */
export const hasIssued = ({ steps }: RunPhase): boolean =>
  steps.values().some((step) => (step.is === "ahead" ? step.attempt > 1 : "command" in step && step.command !== null));

export const createPhase = (plan: PlannedPhase): RunPhase => ({
  plan,
  state: "ahead",
  steps: new Map(),
  values: {},
  held: new Map(),
  remedies: [],
  beganAtMs: null,
  endedAtMs: null,
});

export function applyNewPlan(run: Run, event: Extract<RunEvent, { type: "turns-replanned" }>): Run {
  const repeated = listRunTurns(run).find(({ name }) => name === event.repeats);
  const keep = (phase: RunPhase): RunPhase => {
    const { turn: _, ...plan } = phase.plan;
    return repeated?.phases.includes(phase) ? { ...phase, plan } : phase;
  };
  const added = event.phases;
  const next: Run = {
    ...run,
    plan: { ...run.plan, phases: [...run.plan.phases, ...added] },
    phases: [
      ...run.phases.map((phase) => (phase.state === "done" ? keep(phase) : retirePhase(phase))),
      ...added.map(createPhase),
    ],
    watermark: event.token,
    ...(run.toStopAgain && { toStopAgain: undefined }),
    ...(run.toStartAgain && { toStartAgain: undefined }),
    ...(repeated && {
      repeatedTurn: undefined,
      achieved: new Map([...run.achieved].filter(([node]) => !repeated.nodes.includes(node))),
    }),
    replans: (run.replans ?? 0) + 1,
  };
  if (!event.bound) return next;
  const { binding, ...bound } = event.bound;
  return { ...next, bound: { ...run.bound, [binding]: bound }, leadMovedAt: run.phases.length - 1 };
}

/**
 * Empties a phase that a new plan has replaced, and marks it as done. A phase with a skipped node keeps its turn, so that the run still
 * reports that node as unfinished.
 */
function retirePhase({ plan, skips, issuedAtMs }: RunPhase): RunPhase {
  const { turn, proxies: _proxies, wasOn: _wasOn, each: _each, ...rest } = plan;
  const emptied = { ...rest, nodes: [], already: [], ...(skips && turn !== undefined && { turn }) };
  return {
    ...createPhase(emptied),
    state: "done",
    isRetired: true,
    ...(issuedAtMs && { issuedAtMs }),
    ...(skips && { skips }),
  };
}

/** Returns the plan with the phases that later events have appended, so that it contains every phase that an event names by index. */
export function readWholePlan(plan: Plan, events: readonly RunEvent[]): Plan {
  const appended = events.flatMap((event) => (event.type === "turns-replanned" ? event.phases : []));
  return { ...plan, phases: [...plan.phases, ...appended] };
}

/** The position of a phase on screens, which leave out the retired ones. */
export const countShownBefore = ({ phases }: Run, index: number): number =>
  phases.slice(0, Math.max(0, index)).filter(({ isRetired }) => !isRetired).length;

/** Describes a new plan, as in "the leader has moved from a to c; new order: a, c". */
export const describeNewPlan = ({
  reason,
  phases,
}: {
  readonly reason: string;
  readonly phases: readonly PlannedPhase[];
}): string =>
  phases.at(-1)?.part === "start" || phases.at(-1)?.part === "stop"
    ? reason
    : `${reason}; new order: ${shortList([...new Set(phases.flatMap(({ turn }) => turn ?? []))]) || "no node is left"}`;

/** Whether this is a stop in a manual roll, and the start follows it directly. A person may then run both as one command. */
export function mayRestartAtOnce({ options, phases }: Run, definition: Definition, index: number): boolean {
  const [stop, next] = [phases[index]?.plan, phases[index + 1]?.plan];
  if (!options?.manual || stop?.turn === undefined || next?.turn !== stop.turn) return false;
  return stop.until === goalOf(definition, "stop") && isStartAction(definition, next.action, next.until);
}
