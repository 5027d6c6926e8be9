/** What later decisions need of the jobs that have ended. It grows with the fleet, never with its history. Pure. */

import { LIMITS } from "../../../shared/limits.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { median, RUNS_COUNTED } from "../../cluster/run/earlier/typical-duration.ts";
import { numberOf } from "../../journal/chain.ts";
import {
  type Batch,
  findCommand,
  type HostCommand,
  isPower,
  isRun,
  type Job,
  type JobStep,
  type PowerStep,
  pickSteps,
} from "./job.ts";

/** A longer time between two steps was a pause, not planning. */
const LONGEST_GAP_MS = 60_000;

/** The most samples for one verb and set of clusters. Drains of ever new groups of hosts would otherwise add samples without end. */
const MAX_SAMPLES = RUNS_COUNTED * LIMITS.hostsPerJob;

/** The duration of a batch, or of a step on a host, that was finished without a person. `job` is the number of its job. */
interface BatchSample {
  readonly job: number;
  readonly batch: string;
  readonly ms: number;
}

interface HostTrace {
  /** The newest command that may have changed the host's power. */
  readonly switched: HostCommand | null;
}

/** A job has switched a host on or off. `boot`: the host's boot id when that was planned. */
export interface PowerSwitch extends Pick<PowerStep, "verb" | "boot"> {
  readonly who: string;
  readonly job: string;
  readonly sinceMs: number;
}

export interface PastJobs {
  /** The measured durations by verb and clusters, newest first. */
  readonly samples: Map<string, readonly BatchSample[]>;
  readonly hosts: Map<string, HostTrace>;
  /** By host: the power switch of the newest job that had one. */
  readonly switches: Map<string, PowerSwitch>;
}

export const readJobNumber = (id: string): number => numberOf(id).number ?? 0;

/** Records a job's durations and power switches. Call it once, when the job has ended. */
export function learnFromJob({ samples, hosts, switches }: PastJobs, job: Job): void {
  noteSwitches(switches, job);
  for (const [group, added] of [...measureBatches(job), ...sampleSteps(job)]) {
    const counts = new Map<string, number>();
    const kept = sortSamples([...added, ...(samples.get(group) ?? [])]).filter(({ batch }) => {
      counts.set(batch, (counts.get(batch) ?? 0) + 1);
      return (counts.get(batch) ?? 0) <= RUNS_COUNTED;
    });
    samples.set(group, kept.slice(0, MAX_SAMPLES));
  }
  for (const step of job.steps)
    if (step.kind !== "run" && step.work && !step.asks) hosts.set(step.host, traceStep(hosts.get(step.host), step));
}

/** Returns each host's last power switch by any job, including the open ones. */
export function listSwitches(past: PastJobs, openJobs: readonly Job[]): ReadonlyMap<string, PowerSwitch> {
  const switches = new Map(past.switches);
  for (const job of openJobs) noteSwitches(switches, job);
  return switches;
}

function noteSwitches(switches: Map<string, PowerSwitch>, job: Job): void {
  for (const step of job.steps) {
    if (!isPower(step) || !hasTakenEffect(job, step)) continue;
    const { host, verb, boot, work } = step;
    const known = switches.get(host);
    if (known && readJobNumber(known.job) > readJobNumber(job.id)) continue;
    const sinceMs = work?.startedAtMs ?? job.lastAtMs;
    switches.set(host, { verb, ...(boot && { boot }), who: job.who, job: job.id, sinceMs });
  }
}

/** Whether a power step counts as a switch. A host counts as off while the job that switches it on is still waiting for its boot. */
function hasTakenEffect({ status }: Job, step: PowerStep): boolean {
  const { verb, work, last, state } = step;
  if (verb === "power-on") return work !== null && status.is !== "running";
  // A host that was only found off, or whose shutdown has failed, may have died.
  if (work) return isSwitch(step);
  // The host that runs Muster itself is told to shut down after the job has ended.
  return Boolean(last) && state !== "skipped" && status.is === "ended" && status.how === "done";
}

/** What all jobs, open ones too, have last done to a host. */
export function traceHost(past: PastJobs, openJobs: readonly Job[], host: string): HostTrace | undefined {
  let trace = past.hosts.get(host);
  for (const job of openJobs.toReversed())
    for (const step of job.steps)
      if (step.kind !== "run" && step.host === host && step.work && !step.asks) trace = traceStep(trace, step);
  return trace;
}

/** Whether the step has issued a command that may have changed its host's power. */
function isSwitch(step: JobStep): boolean {
  const command = findCommand(step);
  const hasFailed = command?.status.is === "ended" && command.status.how === "failed";
  return command !== null && step.kind === "power" && command.action !== "await-agent" && !hasFailed;
}

function traceStep(before: HostTrace | undefined, step: JobStep): HostTrace {
  const command = findCommand(step);
  const earlier = before?.switched ?? null;
  const switched = command && isSwitch(step) && command.startedAtMs >= (earlier?.startedAtMs ?? 0) ? command : earlier;
  return { switched };
}

/**
 * Estimates the duration of a batch, or returns null without samples. It takes the longer of the batch's own median and that of this job so
 * far, whose patch may be larger than last month's.
 */
export function estimateBatch(
  { id, verb }: Pick<Job, "id" | "verb">,
  batch: Batch,
  past: PastJobs,
  openJobs: readonly Job[],
): number | null {
  const group = nameGroup(verb, batch);
  const ofOpen = openJobs.flatMap((job) => (job.verb === verb && measureBatches(job).get(group)) || []);
  const samples = sortSamples([...ofOpen, ...(past.samples.get(group) ?? [])]);
  const findMedian = (matches: (sample: BatchSample) => boolean): number | null =>
    median(
      samples
        .filter(matches)
        .slice(0, RUNS_COUNTED)
        .map(({ ms }) => ms),
    );
  const earlier = findMedian((sample) => sample.batch === batch.name) ?? findMedian(() => true);
  return earlier === null ? null : Math.max(earlier, findMedian((sample) => sample.job === readJobNumber(id)) ?? 0);
}

const nameGroup = (verb: Verb, { clusters }: Batch): string => `${verb} ${clusters.join()}`;
const sortSamples = (samples: BatchSample[]): BatchSample[] => samples.sort((a, b) => b.job - a.job);

const measureBatches = memoizeLast((job: Job): ReadonlyMap<string, readonly BatchSample[]> => {
  const groups = new Map<string, BatchSample[]>();
  for (const batch of job.batches) {
    const ms = measureSteps(pickSteps(job, batch.steps).filter(({ state }) => state !== "unneeded"));
    const group = nameGroup(job.verb, batch);
    if (ms !== null)
      groups.set(group, [{ job: readJobNumber(job.id), batch: batch.name, ms }, ...(groups.get(group) ?? [])]);
  }
  return groups;
});

/** Measures how long the steps took together. Returns null unless all were done without a pause. */
function measureSteps(steps: readonly JobStep[]): number | null {
  const spans = steps.flatMap(({ work }) => {
    if (work?.status.is !== "ended" || work.status.how !== "done") return [];
    const [fromMs, toMs] = [work.startedAtMs, work.status.atMs];
    const hasPaused = "pauses" in work ? work.pauses > 0 : "withinMs" in work && toMs - fromMs > work.withinMs;
    return hasPaused || toMs < fromMs ? [] : { fromMs, toMs };
  });
  if (spans.length === 0 || spans.length < steps.length) return null;
  spans.sort((a, b) => a.fromMs - b.fromMs);
  let [ms, atMs] = [0, spans[0]?.fromMs ?? 0];
  for (const { fromMs, toMs } of spans) {
    ms += Math.max(0, toMs - Math.max(atMs, fromMs - LONGEST_GAP_MS));
    atMs = Math.max(atMs, toMs);
  }
  return ms;
}

interface StepTime {
  readonly step: JobStep;
  /** The step's duration, including `preparedMs`. */
  readonly ms: number;
  /** The time from the previous step's end to this one's start: planning, and waiting for the nodes of hosts that have just booted. */
  readonly preparedMs: number;
}

/** Measures each step that was done without a pause. */
export const measureStepTimes = memoizeLast((job: Job): readonly StepTime[] => {
  const ends = job.steps.flatMap(({ work }) => (work?.status.is === "ended" ? work.status.atMs : []));
  const newestFirst = [job.startedAtMs, ...ends].sort((a, b) => b - a);
  const begun = job.steps.toSorted((a, b) => (a.work?.startedAtMs ?? 0) - (b.work?.startedAtMs ?? 0));
  const mayHaveRested =
    job.resumedAtMs > 0 || job.options.inWindow || job.steps.some(({ state }) => state === "skipped");
  let freeAtMs = job.startedAtMs;
  return begun.flatMap((step) => {
    const ownMs = step.state === "done" ? measureSteps([step]) : null;
    if (ownMs === null || !step.work) return [];
    const { startedAtMs } = step.work;
    while ((newestFirst.at(-1) ?? Number.POSITIVE_INFINITY) <= startedAtMs) freeAtMs = newestFirst.pop() ?? 0;
    const gapMs = startedAtMs - freeAtMs;
    // A stagger is added when the steps are scheduled.
    const isStaggered = step.kind === "command" && step.staggerMs !== undefined;
    const preparedMs = gapMs < 0 || isStaggered || (mayHaveRested && gapMs > LONGEST_GAP_MS) ? 0 : gapMs;
    return { step, ms: preparedMs + ownMs, preparedMs };
  });
});

/** Returns the durations of a job's steps by group. For a run only the preparation counts: runs have a history of their own. */
function sampleSteps(job: Job): Map<string, BatchSample[]> {
  const groups = nameStepGroups(job.batches);
  const samples = measureStepTimes(job).map(({ step, ms, preparedMs }) => ({
    group: groups(step),
    sample: { job: readJobNumber(job.id), batch: step.host ?? "", ms: isRun(step) ? preparedMs : ms },
  }));
  const byGroup = Map.groupBy(samples, ({ group }) => group);
  return new Map([...byGroup].map(([group, own]) => [group, own.map(({ sample }) => sample)]));
}

/**
 * Returns a function that gives the median duration of a step's command, or of the preparation of its run. It uses the samples of the
 * step's own host, or else those of all hosts of the same clusters.
 */
export function readStepHistory({ samples }: PastJobs, batches: readonly Batch[]): (step: JobStep) => number | null {
  const groups = nameStepGroups(batches);
  const findMedian = (some: readonly BatchSample[]) => median(some.slice(0, RUNS_COUNTED).map(({ ms }) => ms));
  return (step) => {
    const all = samples.get(groups(step)) ?? [];
    return findMedian(groupByBatch(all).get(step.host ?? "") ?? all);
  };
}

const groupByBatch = memoizeLast((samples: readonly BatchSample[]) => Map.groupBy(samples, ({ batch }) => batch));

function nameStepGroups(batches: readonly Batch[]): (step: JobStep) => string {
  const clusters = new Map(batches.flatMap((batch) => batch.steps.map((index) => [index, batch.clusters] as const)));
  return (step) => {
    if (isRun(step)) return `step ${step.verb} ${step.cluster}`;
    if (step.kind === "power") return `step ${step.verb} ${step.clusters.join()}`;
    // The durations of an earlier command say nothing about an edited one.
    return `step ${step.verb} ${clusters.get(step.index)?.join()} ${JSON.stringify(step.argv ?? [])}`;
  };
}
