/** The state from which advice is chosen, and the functions that tell which runs and jobs belong to one root job. Pure. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { changesHosts, restartsClusters } from "../../../shared/verbs.ts";
import { isStanding } from "../../cluster/approvals/approval.ts";
import type { ObservationReader } from "../../cluster/observations/observation-reader.ts";
import type { PlannedNode, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { listHostDrains, type RecordedCluster } from "../../cluster/plan/unfinished/unfinished.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { nameRootJob } from "../../cluster/run/model/evolve-changes.ts";
import type { DesiredState } from "../../store/desired-state/desired-state.ts";
import { beganAfter, type Job } from "../../store/jobs/job.ts";
import type { JobScope, RequestedWork, ScopedKind } from "../../store/jobs/scope.ts";
import type { Stage } from "./next-step.ts";

export const NO_OPTIONS: PlanOptions = { overrides: [], without: [], leader: null };

export interface ClusterNow extends RecordedCluster {
  readonly definition: Definition;
  readonly nodes: readonly PlannedNode[];
  readonly readObservation: ObservationReader;
  readonly desiredState: DesiredState;
  /** The hosts that a job has switched off, and whose agents have not reported since. */
  readonly hostsOff: readonly string[];
  readonly isHeard: (host: string) => boolean;
  /** The runs that are remembered, newest first. */
  readonly runs: readonly RunSummary[];
}

export interface FleetState {
  readonly kinds: readonly AdvisedKind[];
  readonly clusters: readonly { readonly cluster: Cluster }[];
  /** Undefined for a cluster that was removed, or whose file cannot be used. */
  readonly readCluster: (name: string) => ClusterNow | undefined;
  /** The jobs that are remembered, newest first. */
  readonly jobs: readonly Job[];
  readonly refuseUnfitWindows?: (job: Job) => Refusal | undefined;
}

/** What the advice asks a kind of job. */
export interface AdvisedKind extends ScopedKind {
  /**
   * Returns the run that stands for a request in one cluster. Default: a run with the request's own verb and options. `scope` is already
   * resolved.
   */
  readonly previewRun?: (fleet: FleetState, now: ClusterNow, scope: JobScope) => RunPreview;
  /** Lists the requests that could continue an ended job, best first, or none if nothing is left. `now` is any of the job's clusters. */
  readonly listResumes: (fleet: FleetState, now: ClusterNow, job: Job) => Stage[];
  /**
   * Like `listResumes`, for a job whose clusters each continue alone; undefined for any other. `first` is the root job, before any resume.
   */
  readonly listResumesByCluster?: (fleet: FleetState, first: Job) => Stage[] | undefined;
  /** Why a paused job has nothing left to do. */
  readonly explainSuperseded?: (job: Job, clusters: readonly ClusterNow[]) => string | undefined;
  /** Why a paused job cannot go on as it was planned. */
  readonly explainOutdated?: (fleet: FleetState, job: Job) => string | undefined;
  /** Whether a paused job may have done its work, although the journal has lost its end. */
  readonly mayHaveFinished?: (job: Job, clusters: readonly ClusterNow[]) => boolean;
}

/** The run that stands for a request in one cluster, as in the plan of a job. */
export interface RunPreview extends RequestedWork {
  /**
   * The clusters that the request itself deals with, so that their present state causes no refusal through `needs`. Default: all clusters
   * of the request.
   */
  readonly handled?: readonly string[];
  /** What the kind itself refuses, ahead of the run's refusals and after them. */
  readonly refusedFirst?: readonly Refusal[];
  readonly refusedLater?: readonly Refusal[];
}

export type Work = RunSummary | Job;

export const isJob = (work: Work): work is Job => "steps" in work;

/**
 * Returns the id of the root job: the run or job that began the work. A resume and an undo are runs or jobs of their own, and share the
 * root job of what they continue. A root job is only ever passed as an id, because it may be a single run, which has no `Job` object.
 */
export const findRootJobId = (work: Work): string =>
  isJob(work) ? nameRootJob({ ...work, parentJob: null }) : (work.job ?? work.parentJob?.id ?? work.id);

export const readOptions = (work: Work | undefined): PlanOptions =>
  (work && (isJob(work) ? work.options : work.left?.options)) ?? NO_OPTIONS;

export const isDone = ({ status }: Work): boolean => status.is === "ended" && status.how === "done";

/** Finds the last run that says whether the cluster is meant to be up. `runs` must be newest first. */
export const findLastDecisiveRun = (runs: readonly RunSummary[]): RunSummary | undefined => runs.find(isDecisive);

/**
 * Whether a run says if the cluster is meant to be up. A quiesce concerns single nodes. On a stopped cluster, work on a host changes
 * nothing, and neither does a stop of the UPS.
 */
function isDecisive({ verb, foundStopped, byUps }: RunSummary): boolean {
  if (verb === "quiesce") return false;
  const isWorkOnHost = verb === "drain" || verb === "return";
  const isUpsStop = byUps && verb === "stop";
  return !foundStopped || !(isWorkOnHost || isUpsStop);
}

/** Lists the runs and jobs that people have asked for in a cluster, newest first. A job stands for its runs. */
export function listWork({ jobs }: FleetState, { cluster, runs }: ClusterNow): Work[] {
  const own = jobs.filter(({ clusters, approval }) => clusters.includes(cluster.name) && !isStanding(approval));
  const work: Work[] = [];
  // Run numbers decide, because the clock may have been set.
  for (const [place, run] of runs.entries()) {
    const index = run.parentJob
      ? own.findIndex(({ id }) => id === run.parentJob?.id)
      : omitEarlierJobs(own, runs.slice(place)).findLastIndex((job) => !beganAfter(run, job));
    work.push(...own.splice(0, index + 1));
    if (!run.parentJob && !run.isUnattended) work.push(run);
  }
  return [...work, ...own];
}

/**
 * Drops the jobs known to precede `runs`: a job that one of the runs belongs to or continues, and every older job. `jobs` must be newest
 * first.
 */
function omitEarlierJobs(jobs: readonly Job[], runs: readonly RunSummary[]): readonly Job[] {
  const index = jobs.findIndex(({ id }) =>
    runs.some(({ parentJob, job: jobId }) => parentJob?.id === id || jobId === id),
  );
  return index < 0 ? jobs : jobs.slice(0, index);
}

export const readState = ({ nodes }: ClusterNow, name: string): PlannedNode["isNow"] =>
  nodes.find(({ node }) => node === name)?.isNow ?? "unknown";

/** The other clusters with a node on one of this cluster's drained hosts. */
export function listNeighboursOnDrains(fleet: FleetState, now: ClusterNow): ClusterNow[] {
  const hosts = listHostDrains(now).map(({ host }) => host);
  return fleet.clusters.flatMap(({ cluster }) => {
    const isNeighbour =
      hosts.length > 0 && cluster.name !== now.cluster.name && cluster.nodes.some(({ host }) => hosts.includes(host));
    return isNeighbour ? (fleet.readCluster(cluster.name) ?? []) : [];
  });
}

/** Returns the root job's id for the id of a `Job`. A host's patch is on record under the job that ran it, which may be a resume. */
export function findRootJobIdOf({ jobs }: FleetState, id: string): string {
  const job = jobs.find((one) => one.id === id);
  return job ? findRootJobId(job) : id;
}

/** Returns the id of the cluster's last run or job, if that was meant to bring the cluster back and has ended unfinished. */
export function findUnfinishedOutage(
  cluster: string,
  runs: readonly RunSummary[],
  findJob: (id: string) => Job | null | undefined,
): string | undefined {
  const run = findLastDecisiveRun(runs);
  const work = run?.parentJob ? findJob(run.parentJob.id) : run;
  const isUnfinished = work?.status.is === "ended" && work.status.how !== "done";
  // A patch has no start for a cluster that it leaves stopped.
  const hasStart =
    work && "steps" in work && work.steps.some((step) => step.verb === "start" && step.cluster === cluster);
  const wasMeantToRun = hasStart || !run?.foundStopped;
  const bringsClusterBack = (verb: Work["verb"]): boolean =>
    restartsClusters(verb) || (changesHosts(verb) && wasMeantToRun);
  const wasToReturn = work && bringsClusterBack(work.verb);
  return isUnfinished && wasToReturn ? work.id : undefined;
}
