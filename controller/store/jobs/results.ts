/** What a program may rely on after a run or a job. Pure. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { leavesDown, takesClusters } from "../../../shared/verbs.ts";
import { type PowerBlocker, SAFE_TO_POWER_OFF, warnOfBlockers } from "../../cluster/plan/hosts-down/host-power.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { evolveJob, isRun, type Job } from "./job.ts";
import type { JobEventBody } from "./job-events.ts";

export interface Result {
  readonly unverified: string[];
  readonly safeToPowerOff: boolean;
}

const isDone = ({ status }: Pick<Job | RunSummary, "status">): boolean =>
  status.is === "ended" && status.how === "done";

const hasBlockers = ({ status }: Pick<Job | RunSummary, "status">): boolean =>
  status.is === "ended" && status.powerObstacles !== undefined;

/** Evaluates a run's result. A run that is a step of a job never calls its hosts safe to power off: the job decides that. */
export function evaluateRunResult(
  run: Pick<RunSummary, "verb" | "status" | "unverified"> & Partial<Pick<RunSummary, "parentJob">>,
): Result {
  const unverified = [...(run.unverified ?? [])];
  const isComplete = run.verb === "stop" && isDone(run) && unverified.length === 0;
  return { unverified, safeToPowerOff: isComplete && !run.parentJob && !hasBlockers(run) };
}

/** Whether the job's verdict says if its hosts may lose power. */
export const endsWithPowerVerdict = ({ verb }: Job): boolean => leavesDown(verb);

/** The hosts that the verdict of a stop or drain is about. */
export function listJobHosts(
  { options, clusters: names }: Job,
  fleet: readonly { readonly cluster: Cluster }[],
): string[] {
  const nodes = fleet.flatMap(({ cluster }) => (names.includes(cluster.name) ? cluster.nodes : []));
  return [...new Set(options.hosts?.length ? options.hosts : nodes.map(({ host }) => host))];
}

export type JobEnd = Extract<JobEventBody, { type: "order-ended" }>;

export function addPowerVerdict(job: Job, end: JobEnd, powerObstacles: readonly PowerBlocker[]): JobEnd {
  if (powerObstacles.length > 0)
    return { ...end, powerObstacles, verdict: `${end.verdict}. ${warnOfBlockers(powerObstacles)}` };
  const { safeToPowerOff } = evaluateJobResult(evolveJob(job, { ...end, atMs: job.lastAtMs }), []);
  const saysSafe = safeToPowerOff && takesClusters(job.verb) && !job.options.powerOff;
  return saysSafe ? { ...end, verdict: `${end.verdict}. ${SAFE_TO_POWER_OFF}` } : end;
}

/** Evaluates a job's result. `clusters` supplies the nodes of steps that got no run. */
export function evaluateJobResult(job: Job, clusters: readonly { readonly cluster: Cluster }[]): Result {
  if (job.status.is !== "ended") return { unverified: [], safeToPowerOff: false };
  const steps = job.steps.filter(isRun).filter(({ state }) => state !== "unneeded");
  const unverified = steps.flatMap(({ work, nodes, host, cluster: name }) => {
    if (work?.status.is === "ended") return work.unverified ?? [];
    const declared = clusters.find(({ cluster }) => cluster.name === name)?.cluster.nodes ?? [];
    return nodes ?? declared.flatMap((node) => (!host || node.host === host ? node.name : []));
  });
  const isComplete = isDone(job) && unverified.length === 0 && steps.every(({ state }) => state === "done");
  return {
    unverified: [...new Set(unverified)],
    safeToPowerOff: isComplete && leavesDown(job.verb) && !hasBlockers(job),
  };
}
