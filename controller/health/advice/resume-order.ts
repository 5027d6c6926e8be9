/** The requests that could continue an ended order, best first. Pure. */

import { dropUnset } from "../../../shared/plan-options.ts";
import { hasTasks } from "../../../shared/tasks.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { findHostDrain, listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import type { RunOutline } from "../../cluster/run/earlier/run-outline.ts";
import { listNodesOn } from "../../jobs/engine/scope.ts";
import { listRisenLeftOut } from "../../jobs/engine/windows.ts";
import { listFinishedCommands } from "../../jobs/patch/patch-progress.ts";
import { beganAfter, isRun, listRuns, type Order, type RunStep } from "../../store/jobs/order.ts";
import { isSettled } from "../../store/jobs/steps.ts";
import { keepRestrictions, listStarts } from "./bring-back.ts";
import { type ClusterNow, type FleetState, findJob, isDone, isOrder, type Work } from "./fleet-state.ts";
import type { Stage } from "./next-step.ts";
import { addAfterwards, inheritOptions, keepParallel, listHalfDoneTasks, listRepairStarts } from "./resume-run.ts";

/** Not for a roll, which continues cluster by cluster. Empty if nothing is left. */
export function continueOrder(fleet: FleetState, order: Order): Stage[] {
  const job = findJob(order);
  const without = order.options.without.filter((node) => !listRisenLeftOut(order).includes(node));
  // A run knows whether its named leader still holds.
  const start = order.options.leader ? listRuns(order).findLast(({ verb }) => verb === "start")?.left : undefined;
  const options = { ...inheritOptions(order.options, job), without, ...(start && { leader: start.options.leader }) };
  const clusters = listOwnClusters(order).flatMap((name) => fleet.readCluster(name) ?? []);
  const names = clusters.map(({ cluster }) => cluster.name);
  if (clusters.length === 0) return [];
  switch (order.verb) {
    case "patch":
      return continuePatch(fleet, order, clusters, options);
    case "restart":
      return continueRestart(order, clusters, options);
    case "drain":
      return addStarts({ verb: "drain", clusters: [], options }, clusters, job);
    case "return": {
      const hosts = options.hosts?.filter((host) => clusters.some((now) => findHostDrain(now, host))) ?? [];
      return hosts.length > 0
        ? addStarts({ verb: "return", clusters: [], options: { ...options, hosts } }, clusters, job)
        : [];
    }
    case "start":
      return clusters.every((now) => wasStartedSince(now, order)) ? [] : [{ verb: "start", clusters: names, options }];
    default:
      return [{ verb: order.verb, clusters: names, options }];
  }
}

/** Without the neighbours that only share its hosts, and those that a person has skipped. */
export function listOwnClusters({ steps }: Order): string[] {
  const runs = steps.filter(isRun).filter(({ state }) => state !== "skipped");
  return [...new Set(runs.map(({ cluster }) => cluster))];
}

/** Whether a start of every node of this run or order has finished after it began. */
export function wasStartedSince({ runs }: ClusterNow, work: Work): boolean {
  const own = runs.findIndex(({ id, order }) => id === work.id || order?.id === work.id);
  // Run numbers decide where they can, because the clock may have been set.
  const index = own >= 0 ? own : runs.findIndex((run) => !beganAfter(run, work) && run.job !== findJob(work));
  const later = index < 0 ? runs : runs.slice(0, index);
  const leftOut = (isOrder(work) ? work.options : work.left?.options)?.without ?? [];
  const isWhole = ({ unverified = [] }: RunOutline): boolean => unverified.every((node) => leftOut.includes(node));
  return later.some((run) => (run.verb === "start" || run.verb === "restart") && isDone(run) && isWhole(run));
}

/** Nodes that are down elsewhere come back before the work on a host goes on. `hasFallen`: that work cannot go first. */
function addStarts(stage: Stage, clusters: readonly ClusterNow[], job: string, hasFallen = false): Stage[] {
  const options = { ...keepRestrictions(stage.options), resumes: job };
  const starts = clusters.flatMap((now) => {
    const without = options.without.filter((name) => now.nodes.some(({ node }) => node === name));
    const own = listStarts(now, { ...options, without, ...listHalfDoneTasks(now, job) });
    const isWorkedOn = (host: string): boolean =>
      findHostDrain(now, host) !== undefined || listUnfinished(now, { kind: "half-patched", host }).length > 0;
    const isOtherDown = now.nodes.some(({ isNow, host }) => isNow === "stopped" && !isWorkedOn(host));
    return isOtherDown ? own : [];
  });
  const stages = addAfterwards(starts, `the ${stage.verb}`);
  if (hasFallen && stages.length > 0) return stages;
  return stage.verb === "restart" ? [stage, ...stages] : [...stages, stage];
}

const listSteps = ({ steps }: Order, { cluster }: ClusterNow, verb: Verb): RunStep[] =>
  steps.filter(isRun).filter((step) => step.cluster === cluster.name && step.verb === verb);

const lacksTasks = (now: ClusterNow, order: Order): boolean =>
  listUnfinished(now, { kind: "incomplete" }).some(({ job }) => job === findJob(order));

/** Those that the order was to start, and that are still down or lack a task. */
function listUnstarted(order: Order, clusters: readonly ClusterNow[]): ClusterNow[] {
  const isAfterDue = (now: ClusterNow): boolean =>
    Boolean(order.options.after) &&
    (lacksTasks(now, order) ||
      !now.facts.changes?.some(({ job, moment }) => job === findJob(order) && moment === "after"));
  return clusters.filter((now) => {
    const hasStopped = listSteps(order, now, "stop").every(isSettled);
    const isOpen = listSteps(order, now, "start").some((step) => !isSettled(step));
    return isOpen && (!hasStopped || !wasStartedSince(now, order) || isAfterDue(now));
  });
}

const startAgain = (clusters: readonly ClusterNow[], options: PlanOptions): Stage => ({
  verb: "start",
  clusters: clusters.map(({ cluster }) => cluster.name),
  options: {
    ...keepRestrictions(options),
    ...(dropUnset({ after: options.after, resumes: options.resumes }) as Partial<PlanOptions>),
    ...keepParallel(options, { after: options.after ?? "" }),
  },
});

/** The start that ends an order. A node that was skipped at its failed task cannot start without that task. */
function listLastStarts(order: Order, left: readonly ClusterNow[], options: PlanOptions): Stage[] {
  const repairs = left.flatMap((now) => listRepairStarts(now, options, findJob(order)));
  const isMoreLeft = Boolean(options.after) || left.length > 1;
  return [
    startAgain(left, options),
    ...(isMoreLeft ? addAfterwards(repairs, `the rest of the ${order.verb}`) : repairs),
  ];
}

function continueRestart(order: Order, clusters: readonly ClusterNow[], options: PlanOptions): Stage[] {
  const left = listUnstarted(order, clusters);
  if (left.length === 0) return [];
  if (left.every((now) => listSteps(order, now, "stop").every(isSettled))) return listLastStarts(order, left, options);
  const repairs = left.flatMap((now) => listRepairStarts(now, options, findJob(order)));
  const canaries = left.flatMap((now) => listSteps(order, now, "roll"));
  const hasPassed = canaries.length > 0 && canaries.every(isSettled);
  const restart: Stage = {
    verb: "restart",
    clusters: left.map(({ cluster }) => cluster.name),
    options: { ...options, ...(hasPassed && { canary: false, noCanary: true }) },
  };
  // A cluster that is back may need one that still has to stop.
  const ofAll =
    left.length < clusters.length ? [{ ...restart, clusters: clusters.map(({ cluster }) => cluster.name) }] : [];
  // The host of a half changed node cannot return, and while it is drained no canary may be spared.
  return [...addStarts(restart, left, findJob(order)), ...ofAll, ...addAfterwards(repairs, "the restart")];
}

function continuePatch(fleet: FleetState, order: Order, all: readonly ClusterNow[], options: PlanOptions): Stage[] {
  const job = findJob(order);
  const orders = fleet.orders.filter((one) => findJob(one) === job);
  const finished = listFinishedCommands(orders, all);
  const hasCommandsLeft = (host: string): boolean =>
    order.steps.some(
      (step) =>
        step.kind === "command" &&
        step.host === host &&
        !step.asks &&
        !isSettled(step) &&
        !finished.get(host)?.has(step.verb),
    );
  const isHeld = (host: string): boolean =>
    all.some((now) => {
      const isRolled = listSteps(order, now, "drain").length > 0;
      const lacksTask = listUnfinished(now, { host, effect: "raisesAlarm" }).some(
        (one) => one.job === job && (one.kind === "incomplete" || one.kind === "half-changed"),
      );
      return isRolled && (lacksTask || orders.some(({ id }) => id === findHostDrain(now, host)?.by));
    });
  const hosts = (order.options.hosts ?? []).filter((host) => hasCommandsLeft(host) || isHeld(host));
  const clusters = all.filter(({ cluster }) => listNodesOn(cluster, hosts).length > 0);
  const names = clusters.map(({ cluster }) => cluster.name);
  const unstarted = listUnstarted(order, all).filter((now) => !clusters.includes(now));
  if (unstarted.length > 0) {
    const starts = listLastStarts(order, unstarted, options);
    return hosts.length > 0 ? addAfterwards(starts, "the patch") : starts;
  }
  if (clusters.length === 0) return [];
  const isKnown = (name: string): boolean => clusters.some(({ nodes }) => nodes.some(({ node }) => node === name));
  const stopped = clusters.filter((now) => isLeftStopped(order, now));
  const isOutage = (name: string): boolean =>
    names.includes(name) && !stopped.some(({ cluster }) => cluster.name === name);
  const patch: Stage = {
    verb: "patch",
    clusters: names,
    options: {
      ...options,
      hosts,
      outage: options.outage?.filter(isOutage) ?? [],
      without: options.without.filter(isKnown),
      leader: null,
    },
  };
  // A patch would leave such a cluster stopped.
  const rolling = clusters.filter(
    (now) => !stopped.includes(now) && listSteps(order, now, "drain").some(({ work }) => !work?.foundStopped),
  );
  const hasFallen = rolling.some(
    (now) =>
      now.nodes.every(({ isNow }) => isNow !== "up") &&
      !listSteps(order, now, "drain").some(({ work }) => work?.foundStopped),
  );
  return [
    ...addStarts(patch, rolling, job, hasFallen),
    ...rolling.flatMap((now) => listRepairs(now, options, job)),
    // Their hosts may not reboot without a start or an override.
    ...(stopped.length > 0 && options.reboot !== "never" ? addStarts(patch, stopped, job, true) : []),
  ];
}

/** Somebody has stopped it, and the patch has never found it running. Tasks run only on a running cluster. */
function isLeftStopped(order: Order, now: ClusterNow): boolean {
  const drains = listSteps(order, now, "drain");
  if (drains.length === 0 || !now.facts.takenDown || hasTasks(order.options)) return false;
  const isDown = now.nodes.every(({ isNow }) => isNow === "stopped" || isNow === "unknown");
  return isDown && drains.every(({ work }) => !work || work.foundStopped);
}

/** The last resort where a node runs beside a half changed one on its host, without which it may be impossible to drain. */
function listRepairs(now: ClusterNow, options: PlanOptions, job: string): Stage[] {
  const tasks = listHalfDoneTasks(now, job);
  const hosts = now.nodes.flatMap(({ node, host }) => (tasks.taskNodes?.includes(node) ? host : []));
  if (!now.nodes.some(({ host, isNow }) => hosts.includes(host) && (isNow === "up" || isNow === "partial"))) return [];
  return addAfterwards(listRepairStarts(now, options, job), "the patch");
}
