/**
 * Decides in a person's place for an unattended job. It never repeats a command that has begun, never skips a node, and never declares a
 * host dead. Pure.
 */

import { isEnabledHere } from "../../../shared/definition/feature-flags.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { isStanding } from "../../cluster/approvals/approval.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import { isCausedBy } from "../../cluster/run/model/pause-reasons.ts";
import { currentPhase, type Run, type Step } from "../../cluster/run/model/run.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { beganAfter, isPower, isRun, type Job, type RunStep } from "../../store/jobs/job.ts";
import { isResting } from "../../store/jobs/occupancy.ts";
import { readJobNumber } from "../../store/jobs/past-jobs.ts";
import { endJob } from "../../store/jobs/steps.ts";
import { decideDeadline } from "../clusters/deadline.ts";
import { mergeFlags } from "../clusters/estimate-stop.ts";
import { cutWaitsShort, makeWay } from "../clusters/make-way.ts";
import { listSilentNodes } from "../clusters/plan-deadline.ts";
import { append, type JobEffect, type Policy, type Situation } from "../engine/policy.ts";

/** A pause is checked again after this time. */
const RESUME_AFTER_MS = 10_000;
/**
 * The wait after a refused command before a new plan. An agent may refuse for a passing reason, such as a busy systemd, and planning again
 * at once would use up `MAX_RUNS`.
 */
const WAIT_AFTER_REFUSAL_MS = 30_000;
/** The limit on the runs of one step. */
const MAX_RUNS = 3;
/** How often each host is powered on again. Mains power may fail several times, but a faulty host must not be cycled without end. */
const MAX_POWER_REPEATS = 5;
/** The time allowed for an agent's first heartbeat. After a boot, an agent answers calls before that has arrived. */
export const FIRST_HEARTBEAT_MS = 30_000;

export const UNATTENDED_POLICY: Partial<Policy> = {
  decisions: [giveUpIfStopped, powerOnAgain, decideDeadline, abortOtherJobs, cutWaitsShort, handleRuns, makeWay],
};

/**
 * The policy of autostart's jobs, which end when they are outdated: the chosen nodes are right only for the cluster record of that moment.
 * Autostart chooses again once its job has ended.
 */
export const AUTOSTART_POLICY: Partial<Policy> = {
  decisions: [endIfOutdated, decideDeadline, handleRuns],
  findWaitReason: ({ clusters: [cluster = ""] }, _, { findAutostartChange }) => findAutostartChange(cluster),
  answerGap: (job, reason) => [endJob(job, "failed", `Given up, because ${reason}`)],
};

/** Ends a job of autostart once its choice of nodes is outdated. A run that a person has paused is left alone. */
function endIfOutdated(job: Job, { findAutostartChange, findOpenRun }: Situation): JobEffect[] {
  const [cluster = ""] = job.clusters;
  const isOver = job.status.is !== "running" || job.steps.every(({ state }) => state !== "ahead" && state !== "open");
  const reason = isOver ? null : findAutostartChange(cluster);
  if (reason === null) return [];
  const run = findOpenRun(cluster);
  // The run ends first, so that none is left without its job.
  if (run?.parentJob?.id !== job.id) return [append(endJob(job, "failed", `Given up, because ${reason}`))];
  if (run.status.is === "aborting" || (run.status.is === "paused" && isCausedBy(run.status, "person"))) return [];
  return [{ do: "ask-run", run: run.id, request: { do: "abort", who: job.who, reason } }];
}

/** Gives up the start of a cluster that a person has stopped since the job began. That stop may have waited in line before the start. */
function giveUpIfStopped(job: Job, { findLastRun }: Situation): JobEffect[] {
  const { verb, status, steps } = job;
  const ahead = verb === "start" && status.is === "running" ? steps.filter(isRun) : [];
  return ahead.flatMap(({ state, cluster, index }) => {
    const last = state === "ahead" ? findLastRun(cluster) : null;
    if (last?.verb !== "stop" || last.isUnattended || !beganAfter(last, job)) return [];
    return append({ type: "order-gave-up", step: index, reason: `${last.who} has stopped it since, in ${last.id}` });
  });
}

/**
 * Repeats the power-on of hosts that have fallen silent, because the power may fail again unnoticed during a start. Each step reads its
 * device first, and switches only a host that is off.
 */
function powerOnAgain({ status, steps }: Job, { findPresence, findOpenRun, wallMs }: Situation): JobEffect[] {
  const powerOnSteps = steps.filter(isPower).filter(({ verb }) => verb === "power-on");
  if (status.is !== "running") return [];
  // A later host is switched on only once the earlier ones are seen.
  const awaitsPower = (cluster: string): boolean =>
    powerOnSteps.some(({ state, clusters }) => state === "ahead" && clusters.includes(cluster));
  const isBlocked = ({ state, waiting, cluster }: RunStep): boolean =>
    state === "ahead"
      ? waiting !== null || awaitsPower(cluster)
      : state === "open" && findOpenRun(cluster)?.status.is === "paused";
  const blocked = steps.filter(isRun).filter(isBlocked);
  const silent = powerOnSteps.filter(({ state, work, host, clusters, repeats }) => {
    const endedMs = state === "done" && work?.status.is === "ended" ? work.status.atMs : wallMs;
    const isLost = Math.abs(wallMs - endedMs) >= FIRST_HEARTBEAT_MS && findPresence(host) === "silent";
    return isLost && repeats < MAX_POWER_REPEATS && blocked.some(({ cluster }) => clusters.includes(cluster));
  });
  if (!silent[0]) return [];
  const anew = silent.flatMap(({ work }) => work?.id ?? []);
  const reason = `no agent answers any more on ${listed(silent.map(({ host }) => host))}`;
  return [append({ type: "order-repeated", step: silent[0].index, anew, reason })];
}

/** Makes an unattended stop abort the other jobs on its clusters, except those that only wait for a window and certain other stops. */
function abortOtherJobs({ id, verb, who, clusters, status }: Job, { openJobs }: Situation): JobEffect[] {
  if (verb !== "stop" || status.is !== "running") return [];
  // Another unattended stop is spared. So is a later stop with a deadline: it waits in line, and keeps its clusters down
  // when the power is back.
  const isSpared = (other: Job): boolean =>
    other.verb === "stop" &&
    Boolean(isUnattendedRequest(other.options) || (other.deadline && readJobNumber(other.id) > readJobNumber(id)));
  return openJobs
    .filter((other) => !isSpared(other) && !isResting(other))
    .filter((other) => other.clusters.some((name) => clusters.includes(name)))
    .map((other) => ({
      do: "ask-job",
      job: other,
      request: { do: "abort", who, reason: `${id} stops its clusters` },
    }));
}

/** Deals with the job's own paused runs, and aborts other runs that are in its way. */
function handleRuns(job: Job, situation: Situation): JobEffect[] {
  const { id, verb, who, status, steps } = job;
  return (status.is === "running" ? steps.filter(isRun) : []).flatMap((step): JobEffect[] => {
    const run = situation.findOpenRun(step.cluster);
    if (run && step.state === "open") return handlePausedRun(job, step, run, situation);
    if (!run || step.state !== "ahead" || !mustYield(run, job, situation)) return [];
    return [
      { do: "ask-run", run: run.id, request: { do: "abort", who, reason: `${id} must ${verb} ${step.cluster}` } },
    ];
  });
}

/**
 * Deals with a paused run by planning it again, unless the new plan would repeat a command whose goal was not seen, or that has no goal. In
 * that case the run is resumed to check again, or retries the command that was refused.
 */
function handlePausedRun(job: Job, { index, runs, cluster }: RunStep, run: Run, situation: Situation): JobEffect[] {
  const { id, status } = run;
  const definition = situation.clusters.get(cluster)?.definition;
  if (status.is !== "paused" || isCausedBy(status, "person") || !definition) return [];
  const silent = job.verb === "stop" ? listSilentNodes(situation, cluster, true) : [];
  const dropped = listDroppedPhases(job, run, definition);
  const atRisk = listNodesAtRiskOfRepeat(run, dropped, situation.wallMs);
  // A stop can plan again without its silent nodes, so their commands would not be repeated.
  const wouldRepeat = atRisk.some((node) => !silent.includes(node));
  const leftOut = atRisk.length > 0 && { without: atRisk };
  const isBetweenCommands = currentPhase(run) && run.open.size === 0;
  const mayPlanAgain = isBetweenCommands && !wouldRepeat && runs.length < MAX_RUNS;
  // This event makes the step `ahead` again, and the job's next turn aborts the run.
  if (mayPlanAgain)
    return [append({ type: "order-repeated", step: index, anew: [id], reason: status.reason, ...leftOut })];
  const { node } = status;
  const step = currentPhase(run)?.phase.steps.get(node ?? "");
  const wasRefused = step?.is === "ended" && step.ended.outcome === "refused";
  if (status.rule === "command-refused" && node !== null && wasRefused) {
    const sinceCommandMs = Math.abs(situation.wallMs - (run.issued.get(node)?.atMs ?? status.atMs));
    if (sinceCommandMs < RESUME_AFTER_MS * step.attempt) return [];
    return [{ do: "ask-run", run: id, request: { do: "retry", who: job.who, node } }];
  }
  const accept = status.rule === "roles-changed" ? [status.rule] : [];
  // Only a stop accepts that the roles have changed, because a person must decide which copy starts first.
  if (accept.length > 0 && run.plan.verb !== "stop") return [];
  if (Math.abs(situation.wallMs - status.atMs) < RESUME_AFTER_MS * run.pauses) return [];
  return [{ do: "ask-run", run: id, request: { do: "resume", who: job.who, accept } }];
}

/** Lists the nodes on which a new plan might repeat a command of this run. The phases in `dropped` do not count: a new plan lacks them. */
function listNodesAtRiskOfRepeat(
  { phases, status, issued }: Run,
  dropped: readonly string[],
  wallMs: number,
): string[] {
  const rebooted = status.is === "paused" && status.rule === "host-rebooted" ? status.node : null;
  return phases.flatMap(({ plan, steps }, index) => {
    const isAtRisk = (node: string, step: Step): boolean => {
      // If a phase has no goal, a new plan cannot see that its command has already run.
      if (step.is !== "ended") return plan.until === null && step.is === "seen" && step.command !== null;
      // A refused command has never begun. But if it runs once for each of several values, those for the earlier values have.
      if (step.ended.outcome === "refused" && !step.item)
        return Math.abs(wallMs - (issued.get(node)?.atMs ?? wallMs)) < WAIT_AFTER_REFUSAL_MS;
      if (plan.until === null) return true;
      const isSeenLater = phases
        .slice(index + 1)
        .some((later) => later.plan.until === plan.until && later.steps.get(node)?.is === "seen");
      return node !== rebooted && !isSeenLater;
    };
    return dropped.includes(plan.name) ? [] : [...steps].flatMap(([node, step]) => (isAtRisk(node, step) ? node : []));
  });
}

/** Lists the phases that a new plan, which takes every shortcut, would leave out. */
function listDroppedPhases({ verb, deadline }: Job, { cluster }: Run, definition: Definition): string[] {
  const procedure = definition.procedures[verb];
  const shortened = { ...cluster.options, ...mergeFlags(deadline?.clusters[cluster.name]?.shortcuts ?? []) };
  const phases = procedure && "phases" in procedure ? procedure.phases : [];
  const kept = phases.filter((phase) => isEnabledHere(definition, phase, shortened)).map(({ phase }) => phase);
  return phases.flatMap(({ phase }) => (kept.includes(phase) ? [] : phase));
}

/** Whether the job aborts a run that occupies one of its clusters. */
function mustYield(
  { status, plan, parentJob, approval }: Run,
  { verb, approval: jobApproval }: Job,
  { openJobs }: Situation,
): boolean {
  const isRunUnattended =
    isStanding(approval) || openJobs.some(({ id, options }) => id === parentJob?.id && isUnattendedRequest(options));
  // Autostart never aborts a person's run.
  if (jobApproval?.is === "autostart" && !isRunUnattended) return false;
  if (status.is === "paused") {
    if (verb === "stop") return true;
    // An unattended stop lets a person's stop go on, and the loss of power then pauses that run. So a start aborts a paused stop too.
    return (isRunUnattended || plan.verb === "stop") && !isCausedBy(status, "person");
  }
  return status.is === "running" && verb === "stop" && plan.verb !== "stop";
}
