/**
 * The typical duration of a run: from earlier finished runs of the same procedure on the same cluster with the same
 * number of commands. Pure.
 */
import type { Plan } from "../../plan/plan-types.ts";
import { sumSoaks } from "../../plan/rollout/soak-phases.ts";
import { nameWorks } from "./phase-times.ts";
import { type RunSummary, shapeOf } from "./summarize-run.ts";

export interface TypicalDuration {
  readonly lowMs: number;
  readonly highMs: number;
  readonly medianMs: number;
  /** The duration of the newest comparable run. */
  readonly lastMs: number;
  /** The wall time at which that run began. */
  readonly lastAtMs: number;
  readonly runs: number;
}

/** How many of the newest runs are counted. Older runs had other hosts and other data. */
export const RUNS_COUNTED = 10;

/** The typical duration of a plan, or null without comparable runs. Runs with pauses are ignored, because they measure people. */
export function typicalDuration(plan: Plan, earlier: readonly RunSummary[]): TypicalDuration | null {
  const same = comparable(plan, earlier);
  // The first run with soaks is estimated as the time of the runs without them, plus its soaks.
  const addedMs = same.length > 0 ? 0 : sumSoaks(plan.phases);
  const alike =
    addedMs > 0 ? comparable({ ...plan, phases: plan.phases.filter(({ kind }) => kind !== "soak") }, earlier) : same;
  const [last] = alike;
  const spans = alike.map((run) => spanOf(run) + addedMs);
  if (!last) return null;
  return {
    lowMs: Math.min(...spans),
    highMs: Math.max(...spans),
    medianMs: median(spans) ?? 0,
    lastMs: spanOf(last),
    lastAtMs: last.startedAtMs,
    runs: alike.length,
  };
}

/** The earlier runs that are comparable with the plan, newest first. */
function comparable(plan: Plan, earlier: readonly RunSummary[]): RunSummary[] {
  if (plan.mode) return [];
  const shape = shapeOf(plan);
  const tasks = plan.phases.filter(({ kind, nodes }) => kind === "task" && nodes.length > 0);
  const taskWorks = [...new Set(nameWorks(plan, tasks).map(({ work }) => work))];
  // The shape has only the names of the tasks, and not their commands.
  const hasSameTasks = ({ works = [] }: RunSummary): boolean => {
    const done = new Set(works.map(([work]) => work));
    return taskWorks.every((work) => done.has(work));
  };
  return earlier
    .filter((run) => run.status.is === "ended" && run.status.how === "done" && run.pauses === 0)
    .filter((run) => run.shape === shape && hasSameTasks(run))
    .toSorted((a, b) => b.startedAtMs - a.startedAtMs)
    .slice(0, RUNS_COUNTED);
}

const spanOf = (run: RunSummary) => run.lastAtMs - run.startedAtMs;

export function median(values: readonly number[]): number | null {
  return values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? null;
}
