/** What the kinds of jobs share when they continue an ended order. Pure. */

import { dropUnset } from "../../../shared/plan-options.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { findHostDrain, listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import type { RunOutline } from "../../cluster/run/earlier/run-outline.ts";
import { listRisenLeftOut } from "../../store/jobs/left-out-nodes.ts";
import { beganAfter, isRun, listRuns, type Order, type RunStep } from "../../store/jobs/order.ts";
import { isSettled } from "../../store/jobs/steps.ts";
import { keepRestrictions, listStarts } from "./bring-back.ts";
import { type ClusterNow, type FleetState, findJob, isDone, isOrder, type Work } from "./fleet-state.ts";
import type { Stage } from "./next-step.ts";
import { addAfterwards, inheritOptions, keepParallel, listHalfDoneTasks, listRepairStarts } from "./resume-run.ts";

interface ResumeBasis {
  readonly job: string;
  /** Those that its resume inherits. */
  readonly options: PlanOptions;
  readonly clusters: readonly ClusterNow[];
}

export function readResumeBasis(fleet: FleetState, order: Order): ResumeBasis {
  const job = findJob(order);
  const without = order.options.without.filter((node) => !listRisenLeftOut(order).includes(node));
  // A run knows whether its named leader still holds.
  const start = order.options.leader ? listRuns(order).findLast((run) => run.verb === "start")?.left : undefined;
  const options = { ...inheritOptions(order.options, job), without, ...(start && { leader: start.options.leader }) };
  return { job, options, clusters: listOwnClusters(order).flatMap((name) => fleet.readCluster(name) ?? []) };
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
export function addStarts(stage: Stage, clusters: readonly ClusterNow[], job: string, hasFallen = false): Stage[] {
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

export const listSteps = ({ steps }: Order, { cluster }: ClusterNow, verb: Verb): RunStep[] =>
  steps.filter(isRun).filter((step) => step.cluster === cluster.name && step.verb === verb);

const lacksTasks = (now: ClusterNow, order: Order): boolean =>
  listUnfinished(now, { kind: "incomplete" }).some(({ job }) => job === findJob(order));

/** Those that the order was to start, and that are still down or lack a task. */
export function listUnstarted(order: Order, clusters: readonly ClusterNow[]): ClusterNow[] {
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
export function listLastStarts(order: Order, left: readonly ClusterNow[], options: PlanOptions): Stage[] {
  const repairs = left.flatMap((now) => listRepairStarts(now, options, findJob(order)));
  const isMoreLeft = Boolean(options.after) || left.length > 1;
  return [
    startAgain(left, options),
    ...(isMoreLeft ? addAfterwards(repairs, `the rest of the ${order.verb}`) : repairs),
  ];
}
