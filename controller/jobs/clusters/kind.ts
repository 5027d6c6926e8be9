/** The kind of job that stops, starts, restarts or rolls several clusters, or one cluster with a deadline or a window. */

import { isVerbAmong } from "../../../shared/verbs.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import type { Job, RunStep } from "../../store/jobs/job.ts";
import { CLUSTER_VERBS } from "../../store/jobs/job-events.ts";
import { hasDeadline, type JobScope, omitPower, switchesPower } from "../../store/jobs/scope.ts";
import type { JobContext, JobKind } from "../engine/kind.ts";
import type { PlannedJob } from "../engine/planned-job.ts";
import { BASE_POLICY } from "../engine/policy.ts";
import { WINDOW_POLICY } from "../engine/windows.ts";
import { continueEachCluster, continueLatest } from "./advice.ts";
import { listClusterChoices } from "./choices.ts";
import { applyShortcuts, DEADLINE_POLICY, isTimeShort } from "./deadline.ts";
import { type PlanSteps, planClusterSteps } from "./plan-clusters.ts";
import { planWithin } from "./plan-deadline.ts";

export const planClusters = (
  context: JobContext,
  scope: JobScope,
  planSteps: PlanSteps = planClusterSteps,
): Promise<PlannedJob> =>
  hasDeadline(scope.options)
    ? planWithin(context, scope, planSteps)
    : planSteps(context, scope, (...asked) => context.planner.plan(...asked));

export function takeShortcuts({ clock }: JobContext, job: Job, step: RunStep, options: PlanOptions): PlanOptions {
  const { deadline } = job;
  if (!deadline) return options;
  const isShort = isTimeShort(job, deadline, step, clock.wall());
  return applyShortcuts(options, deadline.clusters[step.cluster], isShort, isUnattendedRequest(job.options));
}

export const CLUSTERS: JobKind = {
  takes: ({ verb, options }) =>
    isVerbAmong(verb, CLUSTER_VERBS) && !switchesPower(options) && !isUnattendedRequest(options),
  selectRunOptions: ({ verb, options }, cluster, nodes) => ({
    ...omitPower(options, cluster),
    ...(nodes && { nodes }),
    ...(verb === "restart" && { origin: { is: "restart-step" } }),
  }),
  plan: planClusters,
  selectPolicy: ({ deadline }) => ({ ...BASE_POLICY, ...(deadline ? DEADLINE_POLICY : WINDOW_POLICY) }),
  runSteps: { adaptOptions: takeShortcuts },
  listChoices: listClusterChoices,
  listResumes: continueLatest,
  listResumesByCluster: continueEachCluster,
  selectNotices: ({ verb }) => (verb === "stop" ? "both" : "runs"),
};
