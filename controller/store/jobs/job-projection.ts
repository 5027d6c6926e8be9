/**
 * The jobs of the folded state: the open ones, and a bounded memory of those that have ended. Whatever else is asked about an old job is
 * read from its log. Pure.
 */

import { LIMITS } from "../../../shared/limits.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import type { ClusterRecordEvent } from "../../cluster/run/model/cluster-record.ts";
import { evaluateEnding } from "../../cluster/run/model/evolve-changes.ts";
import type { Outage } from "../ups-state.ts";
import { evolveJob, type Job, recordRun } from "./job.ts";
import type { JobEvent } from "./job-events.ts";
import { isByUps } from "./occupancy.ts";
import { learnFromJob, type PastJobs, readJobNumber } from "./past-jobs.ts";

/** This many jobs are listed, for the fleet or for a cluster, and this many ended jobs are kept whole. */
export const JOBS_REMEMBERED = 50;
/** Fewer ended jobs are kept if together they have more steps than this. A patch has five for each host. */
const STEPS_REMEMBERED = 10_000;
/** This many keys of requests are remembered: enough for a drain and a return of every host of the largest job. */
export const KEYS_REMEMBERED = 2 * LIMITS.hostsPerJob;

export interface JobIndex extends PastJobs {
  /** The open jobs, in the order of their creation. */
  readonly open: Map<string, Job>;
  /** The ended jobs that are still kept, in the order of their ends. */
  readonly ended: Map<string, Job>;
  /** The highest number of a job that is no longer kept. */
  forgotten: number;
  /** The numbers of the newest jobs, highest first: of the fleet, and by cluster. */
  newest: readonly number[];
  readonly newestOf: Map<string, readonly number[]>;
  /** By the key of its request: the id of a job. */
  readonly keys: Map<string, string>;
  /** By job: its runs that are stored before the job itself. NATS may lose events, which are then written again by their time. */
  readonly earlyRuns: Map<string, readonly RunSummary[]>;
}

export const emptyJobs = (): JobIndex => ({
  open: new Map(),
  ended: new Map(),
  forgotten: 0,
  newest: [],
  newestOf: new Map(),
  keys: new Map(),
  earlyRuns: new Map(),
  samples: new Map(),
  hosts: new Map(),
  switches: new Map(),
});

export const findJob = ({ open, ended }: JobIndex, id: string): Job | undefined => open.get(id) ?? ended.get(id);

/** Applies an event to its job, and returns whether the job has ended with it. */
export function applyJobEvent(jobs: JobIndex, id: string, event: JobEvent): boolean {
  const before = findJob(jobs, id) ?? null;
  const job = (jobs.earlyRuns.get(id) ?? []).reduce(recordRun, evolveJob(before, event));
  jobs.earlyRuns.delete(id);
  if (!before) indexJob(jobs, job);
  keepJob(jobs, job);
  if (event.type !== "order-ended" || before?.status.is === "ended") return false;
  learnFromJob(jobs, job);
  return true;
}

/** Updates a run's summary in its job. Call it whenever the status of a run has changed. */
export function applyRunChange(jobs: JobIndex, run: RunSummary): void {
  const { id = "" } = run.parentJob ?? {};
  const job = findJob(jobs, id);
  if (job) keepJob(jobs, recordRun(job, run));
  else if (readJobNumber(id) > jobs.forgotten) jobs.earlyRuns.set(id, [...(jobs.earlyRuns.get(id) ?? []), run]);
}

/** Records the result of a host's command that outlived its job. A resume must know whether the command has succeeded. */
export function resolveJobCommand(
  jobs: JobIndex,
  { id, ended, atMs }: Extract<ClusterRecordEvent, { type: "command-settled" }>,
): void {
  const job = jobs.ended.get(id.split("/")[0] ?? "");
  const step = job?.steps.find(({ work }) => work?.id === id);
  if (!job || !step) return;
  const how = evaluateEnding(ended) === "done" ? "done" : "failed";
  const verdict = `it ${how === "done" ? "succeeded" : "failed"} after the end of the order`;
  const event = { type: "host-command-ended", step: step.index, id, ended, tail: [], how, verdict, atMs } as const;
  keepJob(jobs, { ...evolveJob(job, event), lastAtMs: job.lastAtMs });
}

function keepJob({ open, ended }: JobIndex, job: Job): void {
  const [right, wrong] = job.status.is === "ended" ? [ended, open] : [open, ended];
  right.set(job.id, job);
  wrong.delete(job.id);
}

function indexJob(jobs: JobIndex, { id, key, clusters }: Job): void {
  const add = (numbers: readonly number[] = []) =>
    [readJobNumber(id), ...numbers].sort((a, b) => b - a).slice(0, JOBS_REMEMBERED);
  jobs.newest = add(jobs.newest);
  for (const cluster of clusters) jobs.newestOf.set(cluster, add(jobs.newestOf.get(cluster)));
  if (key !== undefined) jobs.keys.set(key, id);
  if (jobs.keys.size > KEYS_REMEMBERED) jobs.keys.delete(jobs.keys.keys().next().value ?? "");
}

/**
 * Forgets old ended jobs, and returns their ids. The newest job stays, because the next one names the hash of its last event. So do the job
 * that has just ended, those `inUse`, and those that the UPS has made for the present `outage`, because it decides by them.
 */
export function forgetOldJobs(jobs: JobIndex, outage: Outage | null, inUse: ReadonlySet<Job>): string[] {
  const forgotten: string[] = [];
  let steps = 0;
  for (const [age, job] of [...jobs.ended.values()].reverse().entries()) {
    steps += job.steps.length;
    const number = readJobNumber(job.id);
    const isNeeded = age === 0 || number === jobs.newest[0] || (outage && isByUps(job) && number > outage.afterJob);
    if (isNeeded || inUse.has(job) || (age < JOBS_REMEMBERED && steps <= STEPS_REMEMBERED)) continue;
    jobs.ended.delete(job.id);
    jobs.forgotten = Math.max(jobs.forgotten, number);
    forgotten.push(job.id);
  }
  return forgotten;
}
