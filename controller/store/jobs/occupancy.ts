/** Finds which run or job occupies a cluster, the errors for others who want the cluster, and which errors can be waited out. Pure. */

import { formatSteering } from "../../../shared/advice/format-request.ts";
import type { Procedure } from "../../../shared/definition/procedures.ts";
import { MusterError } from "../../../shared/errors.ts";
import { isDisruptive } from "../../../shared/job-need.ts";
import { changesHosts, leavesUp, takesHosts, type Verb } from "../../../shared/verbs.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { nameRootJob } from "../../cluster/run/model/evolve-changes.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { type Batch, isRun, type Job, type JobStep, listOpenCommands, pickSteps } from "./job.ts";
import { readJobNumber } from "./past-jobs.ts";
import { isResolved } from "./steps.ts";

export interface OpenWork {
  /** Newest first. */
  readonly openJobs: readonly Job[];
  readonly findOpenRun: (cluster: string) => Run | null;
}

export interface Occupant {
  readonly job: Job;
  readonly step: JobStep;
  /** The job waits for windows, and leaves the cluster to others until its next batch there begins. */
  readonly rests?: boolean;
}

/** Who wants a cluster: a new job, or a run, possibly as a step of the job with this id. */
export type Claimant = "a job" | "a return" | "a removal" | { readonly job: string | null };

export const waitsForWindows = ({ verb, options }: { readonly verb: Verb } & Pick<Job, "options">): boolean =>
  options.inWindow === true && isDisruptive(verb);

/** Whether a drain or stop found nothing running and is to be repeated. It has taken nothing down, so it needed no open window. */
const wasWithoutEffect = ({ forgotten }: Job, { id, verb, foundStopped }: RunSummary): boolean =>
  foundStopped === true && (verb === "drain" || verb === "stop") && forgotten.has(id);

/** Whether a batch has begun, even if its runs are being repeated. */
export const hasBegun = (job: Job, { steps }: Batch): boolean =>
  pickSteps(job, steps).some((step) =>
    step.kind === "run" ? step.runs.some((run) => !wasWithoutEffect(job, run)) : step.work !== null,
  );

/** Whether a batch has begun and is not finished. With `cluster`, only the batches that may concern that cluster count. */
export function isUnderWay(job: Job, cluster = ""): boolean {
  // A patch has no run for a stopped cluster, so all batches count for it.
  const own = job.batches.filter(({ clusters }) => clusters.includes(cluster));
  return (own.length > 0 ? own : job.batches).some(
    (batch) => hasBegun(job, batch) && !pickSteps(job, batch.steps).every(isResolved),
  );
}

/** Whether the job is between batches and may wait for a window. It leaves its clusters to others meanwhile. */
export const isResting = (job: Job, cluster?: string): boolean => waitsForWindows(job) && !isUnderWay(job, cluster);

/** Finds the open job with an unfinished step for this cluster. A job that rests is returned only if there is no other. */
export function findOccupant(openJobs: readonly Job[], cluster: string): Occupant | null {
  let resting: Occupant | null = null;
  // A job with a deadline is admitted beside older ones, and waits for those that run.
  let queued: Occupant | null = null;
  const isOwnRun = (step: JobStep) => step.kind === "run" && step.cluster === cluster;
  for (const job of openJobs) {
    if (!job.clusters.includes(cluster) || (queued && job.status.is === "paused")) continue;
    const step = job.steps.find((one) => {
      if (!isOwnRun(one) && !(one.verb === "power-off" && !one.leftOn && one.clusters.includes(cluster))) return false;
      // A cluster that only shares the host is occupied while that host goes down.
      return one.state === "open" || (one.state === "ahead" && job.steps.some(isOwnRun));
    });
    if (!step) continue;
    if (job.deadline) queued = { job, step };
    else if (isResting(job, cluster)) resting = { job, step, rests: true };
    else return { job, step };
  }
  return queued ?? resting;
}

/**
 * Returns the error for a claimant who cannot have the cluster now, or null if it is free. A paused job leaves its clusters to others, so
 * that a person can fix what paused it.
 */
export function findRefusal(
  { openJobs, findOpenRun }: OpenWork,
  cluster: string,
  claimant: Claimant,
): MusterError | null {
  const run = findOpenRun(cluster);
  if (run) return refuseByRun(run);
  const occupant = findOccupant(openJobs, cluster);
  if (!occupant || (occupant.rests && claimant !== "a removal")) return null;
  const { job, step } = occupant;
  const isPaused = job.status.is === "paused";
  if (claimant === "a return" && isPaused && listOpenCommands(job).length === 0) return null;
  if (claimant === "a removal" && isPaused) return null;
  if (typeof claimant !== "string") {
    // A person may stop by hand what a job with a deadline cannot.
    const isStuck = job.deadline && !isUnattendedRequest(job.options) && step.waiting;
    if (isPaused || claimant.job === job.id || (claimant.job === null && isStuck)) return null;
  }
  const { id, verb, who, startedAtMs } = job;
  const text = `${id} will ${changesHosts(verb) ? verb : step.verb} ${cluster} in its turn, started at ${formatTime(startedAtMs)} by ${who}`;
  const next = isPaused ? `it is paused and needs a person: muster why ${id}` : `follow it: muster watch ${id}`;
  return new MusterError("in-order", `${text}; ${next}`);
}

/**
 * Finds why a new job, or one that has rested, cannot have the cluster. Two patches never share a host, even while one rests: the end of
 * the later one would close both in the host's ledger.
 */
export function findJobRefusal(work: OpenWork, cluster: string, verb: Verb, own = ""): MusterError | null {
  const refusal = findRefusal(work, cluster, takesHosts(verb) && leavesUp(verb) ? "a return" : "a job");
  if (refusal || !changesHosts(verb)) return refusal;
  const { id } =
    work.openJobs.find(
      (one) => one.id !== own && one.verb === verb && one.clusters.includes(cluster) && !isResting(one, cluster),
    ) ?? {};
  return id ? new MusterError("in-order", `${id} patches ${cluster}; follow it: muster watch ${id}`) : null;
}

/**
 * Refuses to undo the root job `jobId` while it is still open. A job that is paused, or waits for a window, would later give the other
 * nodes the task that was undone.
 */
export function findUndoRefusal({ openJobs }: OpenWork, jobId: string | undefined): MusterError | null {
  const { id } = openJobs.find((one) => !one.options.undo && nameRootJob({ ...one, parentJob: null }) === jobId) ?? {};
  if (!id) return null;
  const undo = formatSteering({ do: "undo", target: id });
  return new MusterError("in-order", `${id} is still open, and would go on with its tasks; end and undo it: ${undo}`);
}

/** Returns the error for a cluster that has this open run. Times are in UTC, as everywhere. */
export function refuseByRun({ id, cluster, plan, who, startedAtMs, status }: Run): MusterError {
  const doing = DOING[plan.verb] ?? `running "${plan.verb}" on this cluster`;
  const next =
    status.is === "paused"
      ? `it is paused and needs a person: muster why ${cluster.name}`
      : `follow it: muster watch ${cluster.name}`;
  return new MusterError("run-open", `${id} is ${doing} since ${formatTime(startedAtMs)}, started by ${who}; ${next}`);
}

const DOING: Readonly<Record<string, string>> = {
  stop: "stopping this cluster",
  start: "starting this cluster",
  restart: "restarting this cluster",
  roll: "restarting this cluster node by node",
  quiesce: "quiescing a node of this cluster",
} satisfies Record<Procedure, string>;

const formatTime = (wallMs: number) => new Date(wallMs).toISOString().slice(11, 16);

/**
 * The interval between the attempts of a waiting drain or return. Each attempt probes every node of the host's clusters. Waiting occupies
 * nothing and is not journalled, so that a caller who has left never drains a host, and a waiting drain never blocks the return that it
 * waits for.
 */
export const TURN_EVERY_MS = 5_000;

/** The refusals that waiting cannot end, only another request or file. A job waits for a window by itself, with `inWindow`. */
const LASTING: readonly string[] = [
  "window",
  "cluster-unread",
  "no-procedure",
  "cannot-roll",
  "no-such-node",
  "no-selection",
  "definition-invalid",
];

export const mayPassLater = (refused: readonly { readonly rule?: string }[]): boolean =>
  refused.length > 0 && refused.every(({ rule = "" }) => !LASTING.includes(rule));

export const isOthersTurn = (error: unknown): boolean =>
  error instanceof MusterError && ["run-open", "in-order", "plan-changed"].includes(error.code);

/** Whether a host's agent may close this job. It closes all earlier jobs too, so none of them may still have a command for the host. */
export function mayCloseJob(openJobs: Iterable<Job>, id: string, host: string): boolean {
  const isForHost = (step: JobStep): boolean => step.kind !== "run" && step.host === host;
  return ![...openJobs].some((open) => readJobNumber(open.id) <= readJobNumber(id) && open.steps.some(isForHost));
}

/** Whether the UPS has started the job. `who` cannot tell, because a user may have any name. */
export const isByUps = (job: Job | undefined): boolean => job?.approval?.is === "armed";

export const listOpenUpsJobs = (jobs: readonly Job[]): Job[] =>
  jobs.filter((job) => isByUps(job) && job.status.is !== "ended");

/** The running job of the UPS that has yet to start this cluster. */
export const findUpsStart = (jobs: readonly Job[], name: string): Job | undefined =>
  listOpenUpsJobs(jobs).find(
    ({ verb, status, steps }) =>
      leavesUp(verb) &&
      status.is === "running" &&
      steps.filter(isRun).some(({ cluster, state }) => cluster === name && state === "ahead"),
  );
