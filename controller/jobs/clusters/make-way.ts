/**
 * Frees the clusters of a stop with a deadline. The stop waits for other work until the last moment at which it can begin. Then it takes
 * the cluster over, and leaves running commands alone. Pure.
 */

import { takesDown } from "../../cluster/plan/checks/stop-checks.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import { findTask, issuesCommands } from "../../cluster/plan/phase-kinds.ts";
import { isCausedBy } from "../../cluster/run/model/pause-reasons.ts";
import { currentPhase, type Run } from "../../cluster/run/model/run.ts";
import { isRun, type Job } from "../../store/jobs/job.ts";
import type { Deadline } from "../../store/jobs/job-events.ts";
import { findOccupant } from "../../store/jobs/occupancy.ts";
import { append, type JobEffect, type Situation } from "../engine/policy.ts";
import { mergeFlags } from "./estimate-stop.ts";

/** The time allowed for ending the other run and planning the stop. */
const HANDOVER_MS = 30_000;

/** Pauses the job, and aborts the run, that occupies a cluster whose stop can wait no longer. */
export function makeWay(job: Job, situation: Situation): JobEffect[] {
  const { id, verb, deadline, status, who, steps } = job;
  if (!deadline || verb !== "stop" || status.is !== "running") return [];
  const isDue = (cluster: string): boolean =>
    situation.wallMs >= findLatestStart(job, deadline, cluster) ||
    (isUnattendedRequest(job.options) && situation.isShutdownForced) ||
    awaitsOnlyTask(job, cluster, situation);
  const due = steps.filter(isRun).filter(({ state, cluster }) => state === "ahead" && isDue(cluster));
  return due.flatMap(({ cluster }): JobEffect[] => {
    const reason = `${id} must stop ${cluster} by its deadline`;
    const occupant = findOccupant(situation.openJobs, cluster);
    // The other job is only paused, so it keeps following its commands, and a person can resume it.
    if (occupant && !occupant.rests && occupant.job.verb !== "stop" && occupant.job.status.is === "running")
      return [{ do: "ask-job", job: occupant.job, request: { do: "pause", who, reason } }, { do: "decide-again" }];
    // The UPS deals with the pauses of its own stop.
    if (
      occupant?.job.approval?.is === "armed" &&
      occupant.job.status.is === "running" &&
      !isUnattendedRequest(job.options)
    )
      return [];
    const run = situation.findOpenRun(cluster);
    const isReplaced = run !== null && job.forgotten.has(run.id);
    if (!run || (run.parentJob?.id === id && !isReplaced)) return [];
    if (run.status.is === "aborting")
      return isStoppingNode(run, situation)
        ? []
        : [{ do: "ask-run", run: run.id, request: { do: "leave-commands", who, reason } }];
    const isStopping = run.plan.verb === "stop" && !run.plan.tasks && run.status.is === "running" && !isReplaced;
    return isStopping ? [] : [{ do: "ask-run", run: run.id, request: { do: "abort", who, reason } }];
  });
}

/** Plans a run again with the shortcuts that it has not taken, if it still waits for queries or other work at the last moment. */
export function cutWaitsShort(job: Job, { findOpenRun, wallMs }: Situation): JobEffect[] {
  const { deadline, verb, status, options, steps } = job;
  if (!deadline || verb !== "stop" || status.is !== "running") return [];
  return steps.filter(isRun).flatMap(({ index, state, cluster, runs }) => {
    const run = state === "open" && runs.length === 1 ? findOpenRun(cluster) : null;
    const timing = deadline.clusters[cluster];
    const plan = run && currentPhase(run)?.phase.plan;
    if (!run || !timing || !plan?.held || issuesCommands(plan) || run.open.size > 0) return [];
    if (run.status.is !== "running" && (run.status.is !== "paused" || isCausedBy(run.status, "person"))) return [];
    const shortened = { ...mergeFlags(timing.shortcuts), ...options.set };
    const hasShortcut = Object.entries(shortened).some(([flag, value]) => run.cluster.options[flag] !== value);
    if (!hasShortcut || wallMs < findLatestStart(job, deadline, cluster)) return [];
    const reason = `"${plan.name}" has not ended, and the deadline is near`;
    return append({ type: "order-repeated", step: index, anew: [run.id], reason });
  });
}

/**
 * Whether an unattended stop waits only for a `whileDown` task of another run. No node runs that the task could need, and the clusters that
 * stop after this one would be waiting on battery power.
 */
function awaitsOnlyTask({ options }: Job, cluster: string, { findOpenRun, observeNode }: Situation): boolean {
  const run = isUnattendedRequest(options) ? findOpenRun(cluster) : null;
  const plan = run && currentPhase(run)?.phase.plan;
  if (!run || findTask(plan ?? undefined)?.moment !== "whileDown") return false;
  return run.cluster.nodes.every(({ name }) => observeNode(cluster, name) === "stopped");
}

/**
 * Returns the latest wall time at which a cluster's stop can begin, so that it and all that follows meet the deadline. If a duration was
 * never measured, at least half of the job's time is reserved.
 */
function findLatestStart({ options }: Job, { atMs, clusters }: Deadline, cluster: string): number {
  const { fullMs = null, shortestMs = null, afterMs = null } = clusters[cluster] ?? {};
  const ownMs = fullMs ?? shortestMs;
  const knownMs = (ownMs ?? 0) + (afterMs ?? 0);
  const neededMs = ownMs === null || afterMs === null ? Math.max(knownMs, (options.withinMs ?? 0) / 2) : knownMs;
  return atMs - neededMs - HANDOVER_MS;
}

/**
 * Whether an open command of the run may be stopping a node. The job's stop would have to wait for that node anyway, and must not send the
 * same command again.
 */
function isStoppingNode({ open, phases, cluster }: Run, { clusters }: Situation): boolean {
  const definition = clusters.get(cluster.name)?.definition;
  return open.values().some(({ phase }) => {
    const plan = phases[phase]?.plan;
    return !plan || !definition || (plan.kind !== "task" && (plan.part === "stop" || takesDown(definition, plan)));
  });
}
