/** A stop with a deadline waits for other work until its last moment. Then it takes the cluster, and leaves running commands alone. Pure. */

import { takesDown } from "../../cluster/plan/checks/stop-checks.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import { findTask, issuesCommands } from "../../cluster/plan/phase-kinds.ts";
import { isCausedBy } from "../../cluster/run/model/pause-reasons.ts";
import { currentPhase, type Run } from "../../cluster/run/model/run.ts";
import { findHolder } from "../../store/jobs/occupancy.ts";
import { isRun, type Order } from "../../store/jobs/order.ts";
import type { Deadline } from "../../store/jobs/order-events.ts";
import { append, type OrderEffect, type Situation } from "../engine/policy.ts";
import { mergeFlags } from "./estimate-stop.ts";

/** To end the other run, and to plan the stop. */
const HANDOVER_MS = 30_000;

export function makeWay(order: Order, situation: Situation): OrderEffect[] {
  const { id, verb, deadline, life, who, steps } = order;
  if (!deadline || verb !== "stop" || life.is !== "running") return [];
  const isDue = (cluster: string): boolean =>
    situation.wallMs >= findLastMoment(order, deadline, cluster) ||
    (isUnattendedRequest(order.options) && situation.isShutdownForced) ||
    awaitsOnlyTask(order, cluster, situation);
  const due = steps.filter(isRun).filter(({ state, cluster }) => state === "ahead" && isDue(cluster));
  return due.flatMap(({ cluster }): OrderEffect[] => {
    const reason = `${id} must stop ${cluster} by its deadline`;
    const held = findHolder(situation.openOrders, cluster);
    // Paused, it keeps following its commands, and a person can resume it.
    if (held && !held.rests && held.order.verb !== "stop" && held.order.life.is === "running")
      return [{ do: "ask-order", order: held.order, request: { do: "pause", who, reason } }, { do: "decide-again" }];
    // The UPS deals with the pauses of its own stop.
    if (held?.order.approval?.is === "armed" && held.order.life.is === "running" && !isUnattendedRequest(order.options))
      return [];
    const run = situation.findOpenRun(cluster);
    const isReplaced = run !== null && order.forgotten.has(run.id);
    if (!run || (run.order?.id === id && !isReplaced)) return [];
    if (run.life.is === "aborting")
      return isStoppingNode(run, situation)
        ? []
        : [{ do: "ask-run", run: run.id, request: { do: "leave-commands", who, reason } }];
    const isStopping = run.plan.verb === "stop" && !run.plan.tasks && run.life.is === "running" && !isReplaced;
    return isStopping ? [] : [{ do: "ask-run", run: run.id, request: { do: "abort", who, reason } }];
  });
}

/** A run that still waits for queries or other work at the last moment is planned again, with the shortcuts that it has not taken. */
export function cutWaitsShort(order: Order, { findOpenRun, wallMs }: Situation): OrderEffect[] {
  const { deadline, verb, life, options, steps } = order;
  if (!deadline || verb !== "stop" || life.is !== "running") return [];
  return steps.filter(isRun).flatMap(({ index, state, cluster, runs }) => {
    const run = state === "open" && runs.length === 1 ? findOpenRun(cluster) : null;
    const timing = deadline.clusters[cluster];
    const plan = run && currentPhase(run)?.phase.plan;
    if (!run || !timing || !plan?.held || issuesCommands(plan) || run.open.size > 0) return [];
    if (run.life.is !== "running" && (run.life.is !== "paused" || isCausedBy(run.life, "person"))) return [];
    const shortened = { ...mergeFlags(timing.shortcuts), ...options.set };
    const hasShortcut = Object.entries(shortened).some(([flag, value]) => run.cluster.options[flag] !== value);
    if (!hasShortcut || wallMs < findLastMoment(order, deadline, cluster)) return [];
    const reason = `"${plan.name}" has not ended, and the deadline is near`;
    return append({ type: "order-repeated", step: index, anew: [run.id], reason });
  });
}

/** No node runs that the task could need, and the clusters behind this one would wait on a battery. */
function awaitsOnlyTask({ options }: Order, cluster: string, { findOpenRun, observeNode }: Situation): boolean {
  const run = isUnattendedRequest(options) ? findOpenRun(cluster) : null;
  const plan = run && currentPhase(run)?.phase.plan;
  if (!run || findTask(plan ?? undefined)?.moment !== "whileDown") return false;
  return run.cluster.nodes.every(({ name }) => observeNode(cluster, name) === "stopped");
}

/** The wall time at which the stop, and all that follows it, just fits. Half of the time is kept for a stop that was never measured. */
function findLastMoment({ options }: Order, { atMs, clusters }: Deadline, cluster: string): number {
  const { fullMs = null, shortestMs = null, afterMs = null } = clusters[cluster] ?? {};
  const ownMs = fullMs ?? shortestMs;
  const knownMs = (ownMs ?? 0) + (afterMs ?? 0);
  const neededMs = ownMs === null || afterMs === null ? Math.max(knownMs, (options.withinMs ?? 0) / 2) : knownMs;
  return atMs - neededMs - HANDOVER_MS;
}

/** The stop would have to wait for that node anyway, and must not send the same command again. */
function isStoppingNode({ open, phases, cluster }: Run, { clusters }: Situation): boolean {
  const definition = clusters.get(cluster.name)?.definition;
  return open.values().some(({ phase }) => {
    const plan = phases[phase]?.plan;
    return !plan || !definition || (plan.kind !== "task" && (plan.part === "stop" || takesDown(definition, plan)));
  });
}
