/**
 * Applies maintenance windows to jobs: says whether a batch may begin. A batch that has begun never waits. This module
 * is asked at every decision about a job and sets no timer, so a change of the clock or a new freeze takes effect at
 * once. Pure.
 */

import { hash } from "node:crypto";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../shared/errors.ts";
import { isDisruptive } from "../../../shared/job-need.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import {
  changesHosts,
  isVerbAmong,
  leavesUp,
  restartsClusters,
  takesClusters,
  type Verb,
} from "../../../shared/verbs.ts";
import { findLostRights, RIGHTS_LOST } from "../../cluster/approvals/lost-rights.ts";
import type { Plan, PlannedPhase, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { sumSoaks } from "../../cluster/plan/rollout/soak-phases.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { typicalDuration } from "../../cluster/run/earlier/typical-duration.ts";
import { describeLateness, formatStartTime, isLate, readStartTime } from "../../cluster/windows/start-time.ts";
import {
  assumeDuration,
  evaluateWindow,
  refuseByWindow,
  UNMEASURED_MS,
  WINDOW_RULE,
  type WindowVerdict,
} from "../../cluster/windows/window-rule.ts";
import {
  type Batch,
  beganAfterResume,
  type Job,
  type JobStep,
  listBatches,
  pickSteps,
  readSteps,
} from "../../store/jobs/job.ts";
import { isPlannedRun, type JobPauseRule, type PlannedStep } from "../../store/jobs/job-events.ts";
import { hasStartedSince, nameLeftOutKey, RUNNING } from "../../store/jobs/left-out-nodes.ts";
import { findJobRefusal, hasBegun, isUnderWay, waitsForWindows } from "../../store/jobs/occupancy.ts";
import { estimateBatch } from "../../store/jobs/past-jobs.ts";
import { isResolved, listDue } from "../../store/jobs/steps.ts";
import type { PlannedJob } from "./planned-job.ts";
import { append, type JobEffect, type Policy, pauseAt, type Situation } from "./policy.ts";

interface WaitReason {
  readonly reason: string;
  /** Set if waiting does not help: the job pauses by this rule. */
  readonly rule?: JobPauseRule;
}

type JobDraft = Pick<Job, "id" | "verb" | "steps" | "options">;

const CLUSTER_CHANGED = "cluster-changed";

export const WINDOW_POLICY: Partial<Policy> = {
  decisions: [decideWaits],
  findWaitReason: (job, step, situation) =>
    findWaitReasons(job, pickSteps(job, [step]), situation).get(step)?.reason ?? null,
};

/**
 * Records which steps wait, and pauses the job if waiting does not help. A pause is put off while a batch is under way,
 * because it would leave the host of that batch down.
 */
function decideWaits(job: Job, situation: Situation): JobEffect[] {
  if (job.status.is !== "running") return [];
  const due = listDue(job);
  const waits = findWaitReasons(job, due, situation);
  const isIdle = () => !isUnderWay(job) && !due.some(({ index }) => situation.isBeginning({ id: job.id, step: index }));
  const effects: JobEffect[] = [];
  for (const step of due) {
    const { rule, reason = "" } = waits.get(step.index) ?? {};
    if (rule && isIdle()) {
      const event = pauseAt(job, step, { rule, why: reason });
      const isChanged = event.type === "order-paused" && rule === CLUSTER_CHANGED;
      return [...effects, append(isChanged ? { ...event, digests: digestClusters(job, situation) } : event)];
    }
    if (reason !== (step.waiting?.reason ?? ""))
      effects.push(append({ type: "order-waiting", step: step.index, reason }));
  }
  return effects;
}

/** Returns the reason for each step of `due` that must not begin now, keyed by the index of the step. */
function findWaitReasons(job: Job, due: readonly JobStep[], situation: Situation): Map<number, WaitReason> {
  const waits = new Map<number, WaitReason>();
  // If a job neither waits for windows nor changes hosts, its first steps begin right after its plans have passed the
  // window rule, so they need no second check.
  const isFirst = job.lastAtMs === job.startedAtMs && due.every(({ after }) => after.length === 0);
  const isAdmitted = !job.options.inWindow && !changesHosts(job.verb) && isFirst;
  if (isAdmitted) return waits;
  const lostRights = situation.rightsOf && findLostRights(job, job.clusters, situation.rightsOf);
  if (!lostRights && !job.options.at && job.options.overrides.includes(WINDOW_RULE)) return waits;
  const disruptive = new Set(due.filter(({ verb }) => isDisruptive(verb)).map(({ index }) => index));
  for (const batch of job.batches) {
    const steps = batch.steps.filter((i) => disruptive.has(i));
    if (steps.length === 0 || hasBegun(job, batch)) continue;
    const wait: WaitReason | null = lostRights
      ? { rule: RIGHTS_LOST, reason: lostRights }
      : findBatchWaitReason(job, batch, situation);
    if (wait) for (const step of steps) waits.set(step, wait);
  }
  return waits;
}

/**
 * Describes what has happened to the cluster since a person agreed to the job, or returns undefined if nothing has. The
 * two parts of its digest, the layout and whether it is stopped, are compared separately with those at the creation of
 * the job and at its last pause for a change.
 */
function describeUnagreedChange(job: Job, cluster: Cluster, situation: Situation): string | undefined {
  const { name } = cluster;
  const agreedDigests = [job.digests, job.firstDigests].map((known) => known?.[name]?.split(" ") ?? []);
  const [layout, state] = digestCluster(cluster, job.verb, situation).split(" ");
  const last = restartsClusters(job.verb) ? situation.findLastRun(name) : null;
  // Stopping a cluster that was stopped already changes no digest, so the last run is checked too.
  const wasStoppedSince = last?.verb === "stop" && !last.isUnattended && beganAfterResume(last, job);
  const hasAgreedState = agreedDigests.some((one) => one.length > 0 && one[1] === state) || !restartsClusters(job.verb);
  const hasAgreedLayout = agreedDigests.some(([agreedLayout]) => agreedLayout === layout);
  const changes = [
    ...(wasStoppedSince || !hasAgreedState ? ["was stopped or started"] : []),
    ...(hasAgreedLayout ? [] : ["has had its cluster file changed"]),
  ];
  return changes.length > 0 ? `${name} ${changes.join(" and ")}` : undefined;
}

/** Says why a batch must not begin now: a cluster has changed, no window is open, or other work occupies a cluster. */
function findBatchWaitReason(job: Job, batch: Batch, situation: Situation): WaitReason | null {
  const clusters = job.options.inWindow ? findClusters(batch, situation) : [];
  const [change] = clusters.flatMap((cluster) => describeUnagreedChange(job, cluster, situation) ?? []);
  if (change) {
    const reason = `${change} since this was asked for. A resume keeps the planned steps; for a new plan, abort and ask again`;
    return { rule: CLUSTER_CHANGED, reason };
  }
  const [unexpectedlyUp] = listNewlyRunning(job, clusters, situation);
  if (unexpectedlyUp) {
    const reason = `${unexpectedlyUp} was left out, has been down, and runs now. A resume goes on around it; to include it, abort and ask again`;
    return { rule: CLUSTER_CHANGED, reason };
  }
  if (situation.wallMs < readStartTime(job.options))
    return { reason: `Waiting for its time, ${formatStartTime(job.options, clusters)}` };
  if (hasMissedItsTime(job, situation.wallMs))
    return {
      rule: WINDOW_RULE,
      reason: `The job has not begun, and ${describeLateness(job.options, clusters)}. A resume begins it now`,
    };
  const verdict = evaluateBatch(job, batch, situation);
  if (verdict.is === "never") return { rule: WINDOW_RULE, reason: `${verdict.why}. Apply wider windows, then resume` };
  if (verdict.is === "closed")
    return job.options.inWindow
      ? { reason: `Waiting for the window that opens ${verdict.opens}: ${verdict.why}` }
      : { rule: WINDOW_RULE, reason: `${verdict.why}. Resume when the next window opens, ${verdict.opens}` };
  const [busy] = clusters.flatMap(({ name }) => findJobRefusal(situation, name, job.verb, job.id) ?? []);
  return busy ? { reason: `Waiting for other work: ${busy.message}` } : null;
}

/** A person who has resumed the job after that, or has asked for it only then, knows that it is late. */
const hasMissedItsTime = (job: Job, wallMs: number): boolean =>
  isLate(job.options, wallMs) &&
  !isLate(job.options, Math.max(job.startedAtMs, job.resumedAtMs)) &&
  !job.batches.some(
    (batch) => hasBegun(job, batch) && pickSteps(job, batch.steps).some(({ verb }) => isDisruptive(verb)),
  );

/**
 * Checks a batch against the windows of its clusters. If the job waits for windows, the expected duration of the batch
 * must fit too; otherwise an open window is enough.
 */
function evaluateBatch(job: JobDraft, batch: Batch, situation: Situation): WindowVerdict {
  const { past, openJobs } = situation;
  const wallMs = Math.max(situation.wallMs, readStartTime(job.options));
  const isWaived = Boolean(job.options.at) && job.options.overrides.includes(WINDOW_RULE);
  const needsWindow = !isWaived && pickSteps(job, batch.steps).some(({ verb }) => isDisruptive(verb));
  const clusters = needsWindow ? findClusters(batch, situation).filter(({ windows }) => windows) : [];
  if (!job.options.inWindow || clusters.length === 0) return evaluateWindow(clusters, 0, wallMs);
  const measured = estimateBatch(job, batch, past, openJobs);
  const planned = job.steps[batch.steps[0] ?? 0]?.usualMs;
  return evaluateWindow(clusters, planned === undefined ? measured : Math.max(planned, measured ?? 0), wallMs);
}

/**
 * Refuses a job that waits for windows, or its resume, if a remaining batch fits into no window. The batches that the
 * job has finished show how long the others take.
 */
export function refuseUnfitWindows(job: Job, situation: Situation): Refusal | undefined {
  const left = job.batches.filter(({ steps }) => !pickSteps(job, steps).every(isResolved));
  const verdict = left.map((batch) => evaluateBatch(job, batch, situation)).find(({ is }) => is === "never");
  return verdict?.is === "never" ? { ...refuseByWindow(verdict, job.verb), override: null } : undefined;
}

/**
 * Adds warnings to a planned job about the windows that it would wait for, and refuses it if the windows do not allow
 * it.
 */
export function reviewWindows(
  planned: PlannedJob,
  options: PlanOptions,
  situation: Situation,
  runsOf: (cluster: string) => readonly RunSummary[],
): PlannedJob {
  const { verb } = planned;
  const waits = waitsForWindows({ verb, options });
  // The plan of each cluster has applied the window rule already. That misses a stopped cluster whose hosts are
  // patched, so jobs that change hosts are checked here even if they do not wait.
  if (!waits && (!changesHosts(verb) || options.overrides.includes(WINDOW_RULE))) return planned;
  const batches = listBatches(readSteps(planned.steps));
  const steps = waits ? addEstimates(planned, batches, situation, runsOf) : planned.steps;
  const draft = { id: "", verb, steps: readSteps(steps), options };
  const warnings = new Set(planned.warnings);
  let { plans } = planned;
  // A resume repeats the time of its job, which may have passed.
  const isTimed = Boolean(options.at) && !(options.resumes && readStartTime(options) <= situation.wallMs);
  let waitsForWindow = isTimed;
  if (isTimed) {
    const clusters = plans.flatMap(({ cluster }) => situation.clusters.get(cluster)?.cluster ?? []);
    if (isLate(options, situation.wallMs))
      throw new MusterError("bad-input", `the job cannot wait, because ${describeLateness(options, clusters)}`);
    warnings.add(`Waits until ${formatStartTime(options, clusters)}, then checks again.`);
  }
  for (const batch of batches) {
    const verdict = evaluateBatch(draft, batch, situation);
    if (verdict.is === "open") continue;
    if (waits && !isTimed && verdict.is === "closed") {
      waitsForWindow = true;
      warnings.add(`Waits until ${verdict.opens}, then checks again: ${verdict.why}.`);
    } else if (!plans.some(({ refused }) => refused.some(({ rule }) => rule === WINDOW_RULE))) {
      const name = findClusters(batch, situation).find(({ windows }) => windows)?.name;
      const refusal = refuseByWindow(verdict, verb);
      const ofTime = {
        ...refusal,
        message: `at the time of --at, ${refusal.message}`,
        passesWhen: "--at names a time in a window",
      };
      const refuse = (plan: Plan): Plan => ({ ...plan, refused: [...plan.refused, isTimed ? ofTime : refusal] });
      plans = plans.map((plan) => (plan.cluster === name ? refuse(plan) : plan));
    }
  }
  return { ...planned, steps, plans, waitsForWindow, warnings: [...warnings] };
}

/**
 * Sets `usualMs`, the expected duration of a batch, on its first step. The typical time of earlier runs with the same
 * plan, without soaks, is divided evenly among the cluster's batches. Each batch then adds its own soaks.
 */
function addEstimates(
  { verb, steps, plans }: PlannedJob,
  batches: readonly Batch[],
  situation: Situation,
  runsOf: (cluster: string) => readonly RunSummary[],
): PlannedStep[] {
  const msPerBatch = new Map<string, number>();
  for (const plan of plans) {
    const usual = typicalDuration(plan, runsOf(plan.cluster));
    if (!usual) continue;
    const withoutSoaksMs = Math.max(0, usual.medianMs - sumSoaks(plan.phases));
    const batchCount = batches.filter(({ clusters }) => clusters.includes(plan.cluster)).length;
    msPerBatch.set(plan.cluster, withoutSoaksMs / batchCount);
  }
  const byFirstStep = new Map(batches.map((batch) => [batch.steps[0], batch]));
  return steps.map((step, i) => {
    const batch = byFirstStep.get(i);
    if (!batch) return step;
    const { clusters, steps: own } = batch;
    const soakMs = sumSoaks(own.flatMap((index) => listSoakedPhases(steps[index], plans)));
    const usualMs = Math.ceil(clusters.reduce((sum, name) => sum + (msPerBatch.get(name) ?? 0), 0));
    // An estimate that covers only part of the work is used only if it exceeds what is assumed for unmeasured work.
    const coversAllWork = !changesHosts(verb) && clusters.every((name) => msPerBatch.has(name));
    if (soakMs === 0) return usualMs > (coversAllWork ? 0 : UNMEASURED_MS) ? { ...step, usualMs } : step;
    return {
      ...step,
      usualMs: soakMs + Math.max(usualMs, coversAllWork ? 0 : estimateUnsoaked(verb, batch, situation)),
    };
  });
}

/**
 * Estimates a batch without its soaks. A measured time may include a soak, so it is used only if it is below the time
 * that is assumed for unmeasured work.
 */
function estimateUnsoaked(verb: Job["verb"], batch: Batch, situation: Situation): number {
  const assumedMs = assumeDuration(findClusters(batch, situation), situation.wallMs);
  const measuredMs = estimateBatch({ id: "", verb }, batch, situation.past, situation.openJobs);
  return Math.ceil(Math.min(assumedMs, measuredMs ?? assumedMs));
}

/** Lists the phases of the cluster's plan that concern the step's nodes, if the step's verb can have soaks. */
function listSoakedPhases(step: PlannedStep | undefined, plans: readonly Plan[]): PlannedPhase[] {
  if (!step || !isPlannedRun(step) || !isVerbAmong(step.verb, ["roll", "return", "restart"])) return [];
  const { phases = [] } = plans.find(({ cluster }) => cluster === step.cluster) ?? {};
  return phases.filter(({ nodes }) => !step.nodes || nodes.some((node) => step.nodes?.includes(node)));
}

/**
 * Digests what a person agrees to, so that a job that begins days later can notice changes. There is an entry for each
 * cluster, and one for each left-out node that is running.
 */
export function digestClusters(
  job: Pick<Job, "verb" | "batches" | "options">,
  situation: Situation,
): Record<string, string> {
  const clusters = job.batches.flatMap((batch) => findClusters(batch, situation));
  return Object.fromEntries([
    ...clusters.map((cluster) => [cluster.name, digestCluster(cluster, job.verb, situation)]),
    ...listLeftOutRunning(job, clusters, situation).map(({ key, digest }) => [key, digest]),
  ]);
}

/** The left-out nodes that run, although they were down when a person last agreed to the job. */
export const listNewlyRunning = (job: Job, clusters: readonly Cluster[], situation: Situation): string[] =>
  listLeftOutRunning(job, clusters, situation).flatMap(({ node, key, digest }) =>
    job.digests && hasStartedSince(job.digests[key], digest) ? node : [],
  );

/**
 * Lists the left-out nodes that are running, if the job stops whole clusters: stopping the others around such a node
 * breaks the vendor's order. `key` names the node's entry among the job's digests, and `digest` is its host's boot id
 * if that is known.
 */
function listLeftOutRunning(
  { verb, options }: Pick<Job, "verb" | "options">,
  clusters: readonly Cluster[],
  { observeNode, findBoot }: Situation,
): { node: string; key: string; digest: string }[] {
  const stopsClusters = takesClusters(verb) && !leavesUp(verb);
  const leftOut = stopsClusters || options.outage?.length ? options.without : [];
  return clusters.flatMap(({ name, nodes }) =>
    nodes
      .filter((node) => leftOut.includes(node.name) && observeNode(name, node.name) === "running")
      .map(({ name: node, host }) => ({ node, key: nameLeftOutKey(name, node), digest: findBoot(host) ?? RUNNING })),
  );
}

/** Returns the clusters that a batch names, and every other cluster that now has a node on one of its hosts. */
function findClusters({ clusters, hosts }: Batch, situation: Situation): Cluster[] {
  return [...situation.clusters.values()]
    .map(({ cluster }) => cluster)
    .filter((cluster) => clusters.includes(cluster.name) || hosts.some((host) => listHosts(cluster).has(host)))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/**
 * Returns the digest of the layout, followed by " stopped" if the job restarts a cluster that is stopped on purpose.
 * That state matters because a restart would start a cluster that somebody has stopped meanwhile.
 */
const digestCluster = (cluster: Cluster, verb: Verb, { isStoppedOnPurpose }: Situation): string =>
  `${digestLayout(cluster)}${restartsClusters(verb) && isStoppedOnPurpose(cluster.name) ? " stopped" : ""}`;

const listHosts = memoizeLast(({ nodes }: Cluster) => new Set(nodes.map(({ host }) => host)));

/**
 * Digests the parts of a cluster file that a job's steps are derived from. The options are left out, because each run
 * reads them again.
 */
const digestLayout = memoizeLast(({ product, nodes, needs }: Cluster) =>
  hash("sha256", JSON.stringify([product, nodes, needs])).slice(0, 12),
);
