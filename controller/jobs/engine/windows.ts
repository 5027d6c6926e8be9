/**
 * Applies maintenance windows to jobs: says whether a batch may begin. A batch that has begun never waits. This module is asked at every turn and
 * sets no timer, so a stepped clock or a new freeze takes effect at once. Pure.
 */

import { hash } from "node:crypto";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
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

type Evaluated = Pick<Job, "id" | "verb" | "steps" | "options">;

const CLUSTER_CHANGED = "cluster-changed";

export const WINDOW_POLICY: Partial<Policy> = {
  decisions: [decideWaits],
  findWaitReason: (job, step, situation) =>
    findWaitReasons(job, pickSteps(job, [step]), situation).get(step)?.reason ?? null,
};

/** Records which steps wait. A pause is put off while a batch is under way: it would leave that host down. */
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

/** By step, for those of `due` that must not begin now. */
function findWaitReasons(job: Job, due: readonly JobStep[], situation: Situation): Map<number, WaitReason> {
  const waits = new Map<number, WaitReason>();
  // The first steps of such a job begin together, right after its plans passed the rule.
  const isFirst = job.lastAtMs === job.startedAtMs && due.every(({ after }) => after.length === 0);
  const isAdmitted = !job.options.inWindow && !changesHosts(job.verb) && isFirst;
  if (isAdmitted) return waits;
  const lost = situation.rightsOf && findLostRights(job, job.clusters, situation.rightsOf);
  if (!lost && job.options.overrides.includes(WINDOW_RULE)) return waits;
  const asked = new Set(due.filter(({ verb }) => isDisruptive(verb)).map(({ index }) => index));
  for (const batch of job.batches) {
    const steps = batch.steps.filter((i) => asked.has(i));
    if (steps.length === 0 || hasBegun(job, batch)) continue;
    const wait: WaitReason | null = lost
      ? { rule: RIGHTS_LOST, reason: lost }
      : findBatchWaitReason(job, batch, situation);
    if (wait) for (const step of steps) waits.set(step, wait);
  }
  return waits;
}

/** What has happened to the cluster that no person has agreed to. Its file and its stop are agreed to separately. */
function describeChange(job: Job, cluster: Cluster, situation: Situation): string | undefined {
  const { name } = cluster;
  const agreed = [job.digests, job.firstDigests].map((known) => known?.[name]?.split(" ") ?? []);
  const [layout, state] = digestCluster(cluster, job.verb, situation).split(" ");
  const last = restartsClusters(job.verb) ? situation.findLastRun(name) : null;
  // A stop of a cluster that was stopped already changes no digest.
  const wasStoppedSince = last?.verb === "stop" && !last.isUnattended && beganAfterResume(last, job);
  const hasAgreedState = agreed.some((one) => one.length > 0 && one[1] === state) || !restartsClusters(job.verb);
  const changes = [
    ...(wasStoppedSince || !hasAgreedState ? ["was stopped or started"] : []),
    ...(agreed.some(([one]) => one === layout) ? [] : ["has had its cluster file changed"]),
  ];
  return changes.length > 0 ? `${name} ${changes.join(" and ")}` : undefined;
}

function findBatchWaitReason(job: Job, batch: Batch, situation: Situation): WaitReason | null {
  const clusters = job.options.inWindow ? findClusters(batch, situation) : [];
  const [change] = clusters.flatMap((cluster) => describeChange(job, cluster, situation) ?? []);
  if (change) {
    const reason = `${change} since this was asked for. A resume keeps the planned steps; for a new plan, abort and ask again`;
    return { rule: CLUSTER_CHANGED, reason };
  }
  const [unexpectedlyUp] = listNewlyRunning(job, clusters, situation);
  if (unexpectedlyUp) {
    const reason = `${unexpectedlyUp} was left out, has been down, and runs now. A resume goes on around it; to include it, abort and ask again`;
    return { rule: CLUSTER_CHANGED, reason };
  }
  const verdict = evaluateBatch(job, batch, situation);
  if (verdict.is === "never") return { rule: WINDOW_RULE, reason: `${verdict.why}. Apply wider windows, then resume` };
  if (verdict.is === "closed")
    return job.options.inWindow
      ? { reason: `Waiting for the window that opens ${verdict.opens}: ${verdict.why}` }
      : { rule: WINDOW_RULE, reason: `${verdict.why}. Resume when the next window opens, ${verdict.opens}` };
  const [busy] = clusters.flatMap(({ name }) => findJobRefusal(situation, name, job.verb, job.id) ?? []);
  return busy ? { reason: `Waiting for other work: ${busy.message}` } : null;
}

function evaluateBatch(job: Evaluated, batch: Batch, situation: Situation): WindowVerdict {
  const { wallMs, past, openJobs } = situation;
  const clusters = findClusters(batch, situation).filter(({ windows }) => windows);
  if (!job.options.inWindow || clusters.length === 0) return evaluateWindow(clusters, 0, wallMs);
  const measured = estimateBatch(job, batch, past, openJobs);
  const planned = job.steps[batch.steps[0] ?? 0]?.usualMs;
  return evaluateWindow(clusters, planned === undefined ? measured : Math.max(planned, measured ?? 0), wallMs);
}

/** For a job that waits for windows, or its resume: the parts that it has done show how long the others take. */
export function refuseUnfitWindows(job: Job, situation: Situation): Refusal | undefined {
  const left = job.batches.filter(({ steps }) => !pickSteps(job, steps).every(isResolved));
  const verdict = left.map((batch) => evaluateBatch(job, batch, situation)).find(({ is }) => is === "never");
  return verdict?.is === "never" ? { ...refuseByWindow(verdict, job.verb), override: null } : undefined;
}

/** Adds to a plan when the job would wait, and refuses one that could never finish. */
export function reviewWindows(
  planned: PlannedJob,
  options: PlanOptions,
  situation: Situation,
  runsOf: (cluster: string) => readonly RunSummary[],
): PlannedJob {
  const { verb } = planned;
  const waits = waitsForWindows({ verb, options });
  // The plans of the clusters have applied the rule, except for a stopped cluster whose hosts are patched.
  if (!waits && (!changesHosts(verb) || options.overrides.includes(WINDOW_RULE))) return planned;
  const batches = listBatches(readSteps(planned.steps));
  const steps = waits ? addEstimates(planned, batches, situation, runsOf) : planned.steps;
  const draft = { id: "", verb, steps: readSteps(steps), options };
  const warnings = new Set(planned.warnings);
  let { plans } = planned;
  let waitsForWindow = false;
  for (const batch of batches) {
    const verdict = evaluateBatch(draft, batch, situation);
    if (verdict.is === "open") continue;
    if (waits && verdict.is === "closed") {
      waitsForWindow = true;
      warnings.add(`Waits until ${verdict.opens}, then checks again: ${verdict.why}.`);
    } else if (!plans.some(({ refused }) => refused.some(({ rule }) => rule === WINDOW_RULE))) {
      const name = findClusters(batch, situation).find(({ windows }) => windows)?.name;
      const refuse = (plan: Plan): Plan => ({ ...plan, refused: [...plan.refused, refuseByWindow(verdict, verb)] });
      plans = plans.map((plan) => (plan.cluster === name ? refuse(plan) : plan));
    }
  }
  return { ...planned, steps, plans, waitsForWindow, warnings: [...warnings] };
}

/** The times come from earlier runs with the same plan, each shared out among the batches of its cluster. */
function addEstimates(
  { verb, steps, plans }: PlannedJob,
  batches: readonly Batch[],
  situation: Situation,
  runsOf: (cluster: string) => readonly RunSummary[],
): PlannedStep[] {
  const shares = new Map<string, number>();
  for (const plan of plans) {
    const usual = typicalDuration(plan, runsOf(plan.cluster));
    if (usual)
      shares.set(
        plan.cluster,
        Math.max(0, usual.medianMs - sumSoaks(plan.phases)) /
          batches.filter(({ clusters }) => clusters.includes(plan.cluster)).length,
      );
  }
  const byFirstStep = new Map(batches.map((batch) => [batch.steps[0], batch]));
  return steps.map((step, i) => {
    const batch = byFirstStep.get(i);
    if (!batch) return step;
    const { clusters, steps: own } = batch;
    const soakMs = sumSoaks(own.flatMap((index) => listSoakedPhases(steps[index], plans)));
    const usualMs = Math.ceil(clusters.reduce((sum, name) => sum + (shares.get(name) ?? 0), 0));
    // A part of the work can only show that it takes longer than is assumed anyway.
    const isComplete = !changesHosts(verb) && clusters.every((name) => shares.has(name));
    if (soakMs === 0) return usualMs > (isComplete ? 0 : UNMEASURED_MS) ? { ...step, usualMs } : step;
    return { ...step, usualMs: soakMs + Math.max(usualMs, isComplete ? 0 : estimateUnsoaked(verb, batch, situation)) };
  });
}

/** A measured batch may have had a soak of its own, so it can only lower what is assumed. */
function estimateUnsoaked(verb: Job["verb"], batch: Batch, situation: Situation): number {
  const assumedMs = assumeDuration(findClusters(batch, situation), situation.wallMs);
  const measuredMs = estimateBatch({ id: "", verb }, batch, situation.past, situation.openJobs);
  return Math.ceil(Math.min(assumedMs, measuredMs ?? assumedMs));
}

/** The phases of the previews among which this step has its soaks. */
function listSoakedPhases(step: PlannedStep | undefined, plans: readonly Plan[]): PlannedPhase[] {
  if (!step || !isPlannedRun(step) || !isVerbAmong(step.verb, ["roll", "return", "restart"])) return [];
  const { phases = [] } = plans.find(({ cluster }) => cluster === step.cluster) ?? {};
  return phases.filter(({ nodes }) => !step.nodes || nodes.some((node) => step.nodes?.includes(node)));
}

/** By cluster: a digest of what a person agreed to, for a job that may begin days later. */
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

/** A stop that goes around a running node breaks the vendor's order. `key`: its entry among the digests. */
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

/** With every cluster that is on its hosts now. */
function findClusters({ clusters, hosts }: Batch, situation: Situation): Cluster[] {
  return [...situation.clusters.values()]
    .map(({ cluster }) => cluster)
    .filter((cluster) => clusters.includes(cluster.name) || hosts.some((host) => listHosts(cluster).has(host)))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** A restart would start a cluster that somebody has stopped meanwhile. */
const digestCluster = (cluster: Cluster, verb: Verb, { isStoppedOnPurpose }: Situation): string =>
  `${digestLayout(cluster)}${restartsClusters(verb) && isStoppedOnPurpose(cluster.name) ? " stopped" : ""}`;

const listHosts = memoizeLast(({ nodes }: Cluster) => new Set(nodes.map(({ host }) => host)));

/** What the steps of a job were derived from. Each run reads the options again. */
const digestLayout = memoizeLast(({ product, nodes, needs }: Cluster) =>
  hash("sha256", JSON.stringify([product, nodes, needs])).slice(0, 12),
);
