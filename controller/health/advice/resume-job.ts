/** What the kinds of jobs share when they continue an ended job. Pure. */

import { dropUnset } from "../../../shared/plan-options.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { findHostDrain, listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { beganAfter, isRun, type Job, listRuns, type RunStep } from "../../store/jobs/job.ts";
import { listLeftOutStartedSince } from "../../store/jobs/left-out-nodes.ts";
import { isResolved } from "../../store/jobs/steps.ts";
import { keepRestrictions, listStarts } from "./bring-back.ts";
import { type ClusterNow, type FleetState, findRootJobId, isDone, isJob, type Work } from "./fleet-state.ts";
import type { Stage } from "./next-step.ts";
import { addAfterwards, inheritOptions, keepParallel, listHalfDoneTasks, listRepairStarts } from "./resume-run.ts";

interface ResumeBasis {
  readonly job: string;
  /** The options that the job's resume inherits. */
  readonly options: PlanOptions;
  readonly clusters: readonly ClusterNow[];
}

export function readResumeBasis(fleet: FleetState, job: Job): ResumeBasis {
  const jobId = findRootJobId(job);
  const without = job.options.without.filter((node) => !listLeftOutStartedSince(job).includes(node));
  // A run knows whether its named leader is still valid.
  const start = job.options.leader ? listRuns(job).findLast((run) => run.verb === "start")?.left : undefined;
  const options = { ...inheritOptions(job.options, jobId), without, ...(start && { leader: start.options.leader }) };
  return { job: jobId, options, clusters: listOwnClusters(job).flatMap((name) => fleet.readCluster(name) ?? []) };
}

/** Lists the job's clusters, without the neighbours that only share its hosts, and without the clusters that a person has skipped. */
export function listOwnClusters({ steps }: Job): string[] {
  const runs = steps.filter(isRun).filter(({ state }) => state !== "skipped");
  return [...new Set(runs.map(({ cluster }) => cluster))];
}

/** Whether a start of every node of this run or job has finished after it began. */
export function wasStartedSince({ runs }: ClusterNow, work: Work): boolean {
  const own = runs.findIndex(({ id, parentJob }) => id === work.id || parentJob?.id === work.id);
  // Run numbers decide where they can, because the clock may have been set.
  const index = own >= 0 ? own : runs.findIndex((run) => !beganAfter(run, work) && run.job !== findRootJobId(work));
  const later = index < 0 ? runs : runs.slice(0, index);
  const leftOut = (isJob(work) ? work.options : work.left?.options)?.without ?? [];
  const isWhole = ({ unverified = [] }: RunSummary): boolean => unverified.every((node) => leftOut.includes(node));
  const startsNodes = ({ verb }: RunSummary): boolean => verb === "start" || verb === "restart";
  return later.some((run) => startsNodes(run) && isDone(run) && isWhole(run));
}

/**
 * Adds starts to a request, so that nodes which are down elsewhere come back before the work on a host goes on. With `isUnexpectedlyDown`
 * that work cannot go first, so only the starts are returned, if there are any.
 */
export function addStarts(
  stage: Stage,
  clusters: readonly ClusterNow[],
  jobId: string,
  isUnexpectedlyDown = false,
): Stage[] {
  const options = { ...keepRestrictions(stage.options), resumes: jobId };
  const starts = clusters.flatMap((now) => {
    const without = options.without.filter((name) => now.nodes.some(({ node }) => node === name));
    const own = listStarts(now, { ...options, without, ...listHalfDoneTasks(now, jobId) });
    const isWorkedOn = (host: string): boolean =>
      findHostDrain(now, host) !== undefined || listUnfinished(now, { kind: "half-patched", host }).length > 0;
    const isOtherDown = now.nodes.some(({ isNow, host }) => isNow === "stopped" && !isWorkedOn(host));
    return isOtherDown ? own : [];
  });
  const stages = addAfterwards(starts, `the ${stage.verb}`);
  if (isUnexpectedlyDown && stages.length > 0) return stages;
  return stage.verb === "restart" ? [stage, ...stages] : [...stages, stage];
}

export const listSteps = ({ steps }: Job, { cluster }: ClusterNow, verb: Verb): RunStep[] =>
  steps.filter(isRun).filter((step) => step.cluster === cluster.name && step.verb === verb);

const lacksTasks = (now: ClusterNow, job: Job): boolean =>
  listUnfinished(now, { kind: "incomplete" }).some(({ job: jobId }) => jobId === findRootJobId(job));

/** Lists the clusters that the job was to start, and that are still down or lack a task. */
export function listUnstarted(job: Job, clusters: readonly ClusterNow[]): ClusterNow[] {
  const isAfterDue = (now: ClusterNow): boolean =>
    Boolean(job.options.after) &&
    (lacksTasks(now, job) ||
      !now.clusterRecord.changes?.some(({ job: jobId, moment }) => jobId === findRootJobId(job) && moment === "after"));
  return clusters.filter((now) => {
    const hasStopped = listSteps(job, now, "stop").every(isResolved);
    const isOpen = listSteps(job, now, "start").some((step) => !isResolved(step));
    if (!isOpen) return false;
    const isBackUp = hasStopped && wasStartedSince(now, job);
    return !isBackUp || isAfterDue(now);
  });
}

const startAgain = (clusters: readonly ClusterNow[], options: PlanOptions): Stage => ({
  verb: "start",
  clusters: clusters.map(({ cluster }) => cluster.name),
  options: {
    ...keepRestrictions(options),
    ...(dropUnset({ after: options.after, resumes: options.resumes }) as Partial<PlanOptions>),
    ...keepParallel(options, { after: options.after ?? "" }),
  },
});

/**
 * Lists the start that ends a job, and then the starts that repeat a half done task. A node that was skipped at its failed task cannot
 * start without that task.
 */
export function listLastStarts(job: Job, left: readonly ClusterNow[], options: PlanOptions): Stage[] {
  const repairs = left.flatMap((now) => listRepairStarts(now, options, findRootJobId(job)));
  const isMoreLeft = Boolean(options.after) || left.length > 1;
  return [startAgain(left, options), ...(isMoreLeft ? addAfterwards(repairs, `the rest of the ${job.verb}`) : repairs)];
}
