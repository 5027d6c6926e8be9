/** How an unfinished stop, start, restart or roll of several clusters continues. Pure. */
import { listNames } from "../../../shared/document/nearest.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { addLeaderlessSuggestions } from "../../health/advice/bring-back.ts";
import { type ClusterNow, type FleetState, findRootJobId, isJob } from "../../health/advice/fleet-state.ts";
import { continueUndo, continueWork, findLastWork, isUndo } from "../../health/advice/list-resumes.ts";
import type { Stage } from "../../health/advice/next-step.ts";
import {
  addStarts,
  listLastStarts,
  listOwnClusters,
  listSteps,
  listUnstarted,
  readResumeBasis,
  wasStartedSince,
} from "../../health/advice/resume-job.ts";
import { addAfterwards, continueRun, inheritOptions, listRepairStarts } from "../../health/advice/resume-run.ts";
import { isRun, type Job } from "../../store/jobs/job.ts";
import { getKind } from "../../store/jobs/scope.ts";
import { isResolved } from "../../store/jobs/steps.ts";

function continueJob(fleet: FleetState, job: Job): Stage[] {
  const { options, clusters } = readResumeBasis(fleet, job);
  if (job.verb === "restart") return continueRestart(job, clusters, options);
  const isFinished = job.verb === "start" && clusters.every((now) => wasStartedSince(now, job));
  if (clusters.length === 0 || isFinished) return [];
  return [{ verb: job.verb, clusters: clusters.map(({ cluster }) => cluster.name), options }];
}

function continueRestart(job: Job, clusters: readonly ClusterNow[], options: PlanOptions): Stage[] {
  const left = listUnstarted(job, clusters);
  if (left.length === 0) return [];
  if (left.every((now) => listSteps(job, now, "stop").every(isResolved))) return listLastStarts(job, left, options);
  const repairs = left.flatMap((now) => listRepairStarts(now, options, findRootJobId(job)));
  const canaries = left.flatMap((now) => listSteps(job, now, "roll"));
  const hasPassed = canaries.length > 0 && canaries.every(isResolved);
  const restart: Stage = {
    verb: "restart",
    clusters: left.map(({ cluster }) => cluster.name),
    options: { ...options, ...(hasPassed && { canary: false, noCanary: true }) },
  };
  // A cluster that is back may need one that still has to stop.
  const ofAll =
    left.length < clusters.length ? [{ ...restart, clusters: clusters.map(({ cluster }) => cluster.name) }] : [];
  // The host of a half changed node cannot return, and while it is drained no canary may be taken down.
  return [...addStarts(restart, left, findRootJobId(job)), ...ofAll, ...addAfterwards(repairs, "the restart")];
}

/**
 * Lists the requests that could continue the job. The resume of a restart leaves out the clusters that are back, so only the other clusters
 * know what has become of the restart.
 */
export function continueLatest(fleet: FleetState, now: ClusterNow, job: Job): Stage[] {
  const stages = continueJob(fleet, job);
  const { clusters = [] } = stages[0] ?? {};
  if (job.verb !== "restart" || clusters.includes(now.cluster.name)) return stages;
  const other = fleet.readCluster(clusters[0] ?? "");
  const latest = other && findLastWork(fleet, other, findRootJobId(job));
  return other && latest && latest.id !== job.id && !isUndo(latest) ? continueWork(fleet, other, latest) : stages;
}

/** Whether the job has a run of its own verb for each cluster, as a roll has, and a restart of clusters that do not need each other. */
const isClusterByCluster = ({ verb, steps }: Job): boolean =>
  verb === "roll" || (verb === "restart" && steps.some((step) => step.verb === verb));

/**
 * Continues a job whose clusters each continue alone, in their original sequence. Returns undefined for any other job. `first` is the root
 * job, before any resume.
 */
export function continueEachCluster(fleet: FleetState, first: Job): Stage[] | undefined {
  if (!isClusterByCluster(first)) return undefined;
  const continueSteps = (now: ClusterNow, job: Job): Stage[] =>
    first.verb === "roll" ? continueRollSteps(now, job) : continueRestartStep(fleet, now, job);
  const [next, ...later] = listOwnClusters(first).flatMap((name) => {
    const now = fleet.readCluster(name);
    const last = now && findLastWork(fleet, now, first.id);
    if (!now || !last) return [];
    const stages = isUndo(last)
      ? continueUndo(now, last)
      : addLeaderlessSuggestions(fleet, isJob(last) ? continueSteps(now, last) : continueWork(fleet, now, last));
    return stages.length > 0 ? { name, stages } : [];
  });
  if (!next || later.length === 0) return next?.stages ?? [];
  return addAfterwards(next.stages, `the ${first.verb} of ${listNames(later.map(({ name }) => name))}`);
}

/** Continues one cluster's restart. Clusters that need each other have a stop and a start instead, and continue together. */
function continueRestartStep(fleet: FleetState, now: ClusterNow, job: Job): Stage[] {
  const jobId = findRootJobId(job);
  const step = job.steps.filter(isRun).find(({ cluster }) => cluster === now.cluster.name);
  if (step?.verb !== "restart") return continueWork(fleet, now, job);
  if (job.status.is !== "ended" || isResolved(step)) return [];
  const run = step.runs.at(-1);
  if (run?.left)
    return continueRun(now, {
      job: jobId,
      verb: "restart",
      left: run.left,
      wasStartedSince: wasStartedSince(now, run),
    });
  return [
    {
      verb: "restart",
      clusters: [now.cluster.name],
      options: inheritOptions(getKind(fleet.kinds, job).selectRunOptions(job, now.cluster), jobId),
    },
  ];
}

/** Continues one cluster's roll. A job that waits for windows has a run for each turn; any other job has one run for the cluster. */
function continueRollSteps(now: ClusterNow, job: Job): Stage[] {
  const jobId = findRootJobId(job);
  const steps = job.steps.filter(isRun).filter(({ cluster }) => cluster === now.cluster.name);
  const unfinished = steps.filter((step) => !isResolved(step));
  if (job.status.is !== "ended" || unfinished.length === 0) return [];
  const begun = unfinished.flatMap(({ runs }) => runs.at(-1)?.left ?? []);
  const turns = unfinished.flatMap(({ runs, nodes }) => runs.at(-1)?.left?.turns ?? nodes ?? []);
  const options = inheritOptions(job.options, jobId);
  if (begun.length === 0 && turns.length === 0) return [{ verb: "roll", clusters: [now.cluster.name], options }];
  const left = {
    options,
    turns,
    hasFinishedTurn: unfinished.length < steps.length || begun.some(({ hasFinishedTurn }) => hasFinishedTurn),
    progress: Object.assign({}, ...begun.map(({ progress }) => progress)),
    onceTasks: steps.flatMap(({ tasks = [] }) => tasks.flatMap(({ name, isOnce }) => (isOnce ? name : []))),
    hasStopped: false,
    hasPassedCanary: false,
  };
  return continueRun(now, { job: jobId, verb: "roll", left, wasStartedSince: wasStartedSince(now, job) });
}
