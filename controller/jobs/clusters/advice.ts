/** How an unfinished stop, start, restart or roll of several clusters continues. Pure. */
import { listNames } from "../../../shared/document/nearest.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { addLeaderlessWays } from "../../health/advice/bring-back.ts";
import { type ClusterNow, type FleetState, findJob, isOrder } from "../../health/advice/fleet-state.ts";
import type { Stage } from "../../health/advice/next-step.ts";
import { continueUndo, continueWork, findLastWork, isUndo } from "../../health/advice/resume-job.ts";
import {
  addStarts,
  listLastStarts,
  listOwnClusters,
  listSteps,
  listUnstarted,
  readResumeBasis,
  wasStartedSince,
} from "../../health/advice/resume-order.ts";
import { addAfterwards, continueRun, inheritOptions, listRepairStarts } from "../../health/advice/resume-run.ts";
import { isRun, type Order } from "../../store/jobs/order.ts";
import { getKind } from "../../store/jobs/scope.ts";
import { isSettled } from "../../store/jobs/steps.ts";

function continueOrder(fleet: FleetState, order: Order): Stage[] {
  const { options, clusters } = readResumeBasis(fleet, order);
  if (order.verb === "restart") return continueRestart(order, clusters, options);
  const isFinished = order.verb === "start" && clusters.every((now) => wasStartedSince(now, order));
  if (clusters.length === 0 || isFinished) return [];
  return [{ verb: order.verb, clusters: clusters.map(({ cluster }) => cluster.name), options }];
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

/** The resume of a restart leaves out the clusters that are back, so only the others know what has become of it. */
export function continueLatest(fleet: FleetState, now: ClusterNow, order: Order): Stage[] {
  const stages = continueOrder(fleet, order);
  const { clusters = [] } = stages[0] ?? {};
  if (order.verb !== "restart" || clusters.includes(now.cluster.name)) return stages;
  const other = fleet.readCluster(clusters[0] ?? "");
  const latest = other && findLastWork(fleet, other, findJob(order));
  return other && latest && latest.id !== order.id && !isUndo(latest) ? continueWork(fleet, other, latest) : stages;
}

/** A roll, and a restart of clusters that do not need each other, have a run of their own verb for each cluster. */
const isClusterByCluster = ({ verb, steps }: Order): boolean =>
  verb === "roll" || (verb === "restart" && steps.some((step) => step.verb === verb));

/** `first`: the order that began the job. Each of its clusters continues alone, in the same sequence. */
export function continueEachCluster(fleet: FleetState, first: Order): Stage[] | undefined {
  if (!isClusterByCluster(first)) return undefined;
  const continueSteps = (now: ClusterNow, order: Order): Stage[] =>
    first.verb === "roll" ? continueRollSteps(now, order) : continueRestartStep(fleet, now, order);
  const [next, ...later] = listOwnClusters(first).flatMap((name) => {
    const now = fleet.readCluster(name);
    const last = now && findLastWork(fleet, now, first.id);
    if (!now || !last) return [];
    const stages = isUndo(last)
      ? continueUndo(now, last)
      : addLeaderlessWays(fleet, isOrder(last) ? continueSteps(now, last) : continueWork(fleet, now, last));
    return stages.length > 0 ? { name, stages } : [];
  });
  if (!next || later.length === 0) return next?.stages ?? [];
  return addAfterwards(next.stages, `the ${first.verb} of ${listNames(later.map(({ name }) => name))}`);
}

/** Clusters that need each other have a stop and a start instead, and continue together. */
function continueRestartStep(fleet: FleetState, now: ClusterNow, order: Order): Stage[] {
  const job = findJob(order);
  const step = order.steps.filter(isRun).find(({ cluster }) => cluster === now.cluster.name);
  if (step?.verb !== "restart") return continueWork(fleet, now, order);
  if (order.life.is !== "ended" || isSettled(step)) return [];
  const run = step.runs.at(-1);
  if (run?.left)
    return continueRun(now, { job, verb: "restart", left: run.left, wasStartedSince: wasStartedSince(now, run) });
  return [
    {
      verb: "restart",
      clusters: [now.cluster.name],
      options: inheritOptions(getKind(fleet.kinds, order).selectRunOptions(order, now.cluster), job),
    },
  ];
}

/** An order that waits for windows has a run for each turn; any other has one for the cluster. */
function continueRollSteps(now: ClusterNow, order: Order): Stage[] {
  const job = findJob(order);
  const steps = order.steps.filter(isRun).filter(({ cluster }) => cluster === now.cluster.name);
  const unfinished = steps.filter((step) => !isSettled(step));
  if (order.life.is !== "ended" || unfinished.length === 0) return [];
  const begun = unfinished.flatMap(({ runs }) => runs.at(-1)?.left ?? []);
  const turns = unfinished.flatMap(({ runs, nodes }) => runs.at(-1)?.left?.turns ?? nodes ?? []);
  const options = inheritOptions(order.options, job);
  if (begun.length === 0 && turns.length === 0) return [{ verb: "roll", clusters: [now.cluster.name], options }];
  const left = {
    options,
    turns,
    hasFinishedTurn: unfinished.length < steps.length || begun.some(({ hasFinishedTurn }) => hasFinishedTurn),
    progress: Object.assign({}, ...begun.map(({ progress }) => progress)),
    onceTasks: steps.flatMap(({ tasks = [] }) => tasks.flatMap(({ name, isOnce }) => (isOnce ? name : []))),
    hasStopped: false,
    hasPassedCanary: false,
  };
  return continueRun(now, { job, verb: "roll", left, wasStartedSince: wasStartedSince(now, order) });
}
