/** What the plan of a job consists of. Pure. */

import { hash } from "node:crypto";
import { HOOK_POINTS, hasTasks } from "../../../shared/tasks.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { Plan, PlanOptions } from "../../cluster/plan/plan-types.ts";
import { FOR_OTHER_CLUSTERS, NOTHING_TO_UNDO } from "../../cluster/plan/tasks/add-tasks.ts";
import { narrowTask } from "../../cluster/plan/tasks/requested-tasks.ts";
import type { Estimate } from "../../cluster/run/earlier/estimate-run.ts";
import { type Deadline, isPlannedRun, type PlannedStep } from "../../store/jobs/job-events.ts";

export interface PlannedJob {
  /** Digest of the steps and all plans: the same id means the same work. */
  readonly id: string;
  readonly verb: Verb;
  readonly steps: readonly PlannedStep[];
  /** One per cluster, in the order in which the steps begin. */
  readonly plans: readonly Plan[];
  readonly warnings: readonly string[];
  /** A window is closed now, so some step would wait. */
  readonly waitsForWindow?: boolean;
  /** The expected duration. Missing in a job with a deadline, which has a forecast instead, and in a plan made from files. */
  readonly estimate?: Estimate;
  /** Only a job with a deadline has these two: `forecast` is shown to the user, and `deadline` is recorded with the job. */
  readonly forecast?: Forecast;
  readonly deadline?: Omit<Deadline, "atMs">;
}

/** Computes the id of a planned job from everything that decides what the job does. */
export const digestPlan = (...decisive: readonly unknown[]): string =>
  hash("sha256", JSON.stringify(decisive)).slice(0, 8);

export interface Forecast {
  readonly withinMs: number;
  readonly verdict: "fits" | "does-not-fit" | "unknown";
  readonly expectedMs: number | null;
  readonly sentence: string;
  /** A shortcut that is not `taken` may still be taken, if it proves necessary when its cluster's run begins. */
  readonly shortcuts: { cluster: string; name: string; cost: string; taken: boolean }[];
  /** The clusters that cannot begin now, and why. */
  readonly held: { cluster: string; reason: string }[];
}

/** Copies the planned tasks into the steps. A task that is limited to some of the job's clusters does not refuse the others' plans. */
export function pinTasks(planned: PlannedJob, options: PlanOptions): PlannedJob {
  if (!hasTasks(options)) return planned;
  const byCluster = new Map(planned.plans.map(({ cluster, tasks = [] }) => [cluster, tasks]));
  const found = [...byCluster.values()].flat();
  const isEachUsed =
    found.length > 0 &&
    HOOK_POINTS.every((hookPoint) => !options[hookPoint] || found.some((task) => task.moment === hookPoint));
  const steps = planned.steps.map((step) => {
    if (!isPlannedRun(step)) return step;
    const tasks = byCluster
      .get(step.cluster)
      ?.map((task) => narrowTask(task, (node) => task.isOnce || (step.nodes?.includes(node) ?? true)));
    return tasks ? { ...step, tasks } : step;
  });
  const plans = planned.plans.map((plan) => {
    const excused = plan.refused.filter(
      ({ rule }) => isEachUsed && (rule === FOR_OTHER_CLUSTERS || rule === NOTHING_TO_UNDO),
    );
    const notes = [...plan.notes, ...excused.map(({ message }) => `Left out for ${plan.cluster}: ${message}.`)];
    return { ...plan, notes, refused: plan.refused.filter((one) => !excused.includes(one)) };
  });
  return { ...planned, steps, plans };
}
