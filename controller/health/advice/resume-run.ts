/** The requests that could continue an ended run of one cluster, best first. Pure. */

import { listNames } from "../../../shared/document/nearest.ts";
import { dropUnset } from "../../../shared/plan-options.ts";
import { type HookPoint, hasTasks } from "../../../shared/tasks.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { goalOf } from "../../cluster/plan/node-states.ts";
import { partsOf } from "../../cluster/plan/phases/phases.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { LEADERLESS } from "../../cluster/plan/run-options.ts";
import { hasHadTask, listApplied, listAttempts } from "../../cluster/plan/unfinished/changes.ts";
import { listTrials, listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import type { WorkLeft } from "../../cluster/run/earlier/work-left.ts";
import { isBack, keepRestrictions, listStarts } from "./bring-back.ts";
import { type ClusterNow, NO_OPTIONS, readState } from "./fleet-state.ts";
import type { Stage } from "./next-step.ts";

export interface EndedWork {
  readonly job: string;
  readonly verb: Verb;
  readonly left: WorkLeft;
  /** Whether a start has finished since this work began, whoever asked for it. */
  readonly wasStartedSince: boolean;
}

/** Returns the options for a resume of the root job whose id is `job`. Only options that a person could have given are inherited. */
export function inheritOptions(options: PlanOptions, job: string): PlanOptions {
  const { withinMs } = options;
  // The lack of a leader, and the node that was named instead, applied only to the earlier run.
  const { [LEADERLESS]: wasLeaderless, ...set } = options.set ?? {};
  const typed = dropUnset({
    ...options,
    taskNodes: [],
    ...(wasLeaderless === true && { leader: null }),
  }) as Partial<PlanOptions>;
  return { ...NO_OPTIONS, ...typed, set, ...(withinMs && { withinMs }), overrides: [], resumes: job };
}

/**
 * Returns the `parallel` option for a start that catches up on these tasks. A start has no canary, so an untried task runs node by node.
 */
export const keepParallel = (
  { parallel, canary }: PlanOptions,
  tasks: Partial<PlanOptions>,
  isTried = false,
): Partial<PlanOptions> => {
  const needsNoTrial = isTried || !canary;
  return parallel && hasTasks(tasks) && needsNoTrial ? { parallel } : {};
};

export const addAfterwards = (stages: readonly Stage[], afterwards: string): Stage[] =>
  stages.map((stage) => ({ afterwards, ...stage }));

/** Lists the requests that could continue the run, best first, or none if nothing is left. */
export function continueRun(now: ClusterNow, work: EndedWork): Stage[] {
  const { verb, left, job, wasStartedSince } = work;
  if (verb === "roll") return continueRoll(now, work);
  if (verb === "restart") return continueRestart(now, work);
  if (verb === "start" && (wasStartedSince || isWhole(now))) return [];
  const options = inheritOptions(left.options, job);
  if (verb === "start") return [{ verb, clusters: [now.cluster.name], options }, ...listPartialStarts(now, options)];
  const nodes = left.hasFinishedTurn && { nodes: left.turns };
  return [{ verb, clusters: [now.cluster.name], options: { ...options, ...nodes } }];
}

/** Whether the whole cluster is back. A stop that has begun is over only when a start has finished, with its last checks. */
const isWhole = (now: ClusterNow): boolean =>
  !now.clusterRecord.isStoppedOnPurpose && now.nodes.every(({ node }) => isBack(now, node));

/** Lists the starts that leave out the nodes which something else blocks. */
function listPartialStarts(now: ClusterNow, options: PlanOptions): Stage[] {
  const partial = listStarts(now, options).filter((one) =>
    one.options.without.some((node) => !options.without.includes(node)),
  );
  return addAfterwards(partial, "the start of the other nodes");
}

function lacksTask(
  { clusterRecord }: ClusterNow,
  { job, left }: EndedWork,
  hookPoint: HookPoint,
  node: string,
): boolean {
  const name = left.options[hookPoint];
  return Boolean(name) && !hasHadTask(clusterRecord.changes, job, { name: name ?? "", isUndo: false }, node);
}

function continueRoll(now: ClusterNow, work: EndedWork): Stage[] {
  const { left, job, wasStartedSince } = work;
  const hasOnceAfter = left.onceTasks.includes(left.options.after ?? "");
  const lacksAfter = (node: string): boolean => !hasOnceAfter && lacksTask(now, work, "after", node);
  const lacksChange = (node: string): boolean => lacksTask(now, work, "whileDown", node);
  const trials = listTrials(now);
  const owed = listUnfinished(now, { kind: "incomplete" }).flatMap((one) => (one.job === job ? one.change : []));
  const repeated = listAttempts(owed).flatMap(({ node, attempt }) => (attempt.outdated ? node : []));
  const unfinished = [...new Set([...left.turns, ...repeated, ...Object.keys(trials)])].filter((node) =>
    now.nodes.some((one) => one.node === node && !left.options.without.includes(node)),
  );
  // These nodes need no second stop: a start, with the tasks that they lack, completes their turn.
  const halfway = unfinished.filter(
    (node) => wasStoppedOnPurpose(now, left, node) && (!lacksChange(node) || readState(now, node) === "stopped"),
  );
  const lacksAnyTask = (node: string): boolean => lacksChange(node) || lacksAfter(node);
  const isComplete = (node: string): boolean => !lacksAnyTask(node) && (isBack(now, node) || wasStartedSince);
  // Only a whole turn ends an open trial.
  const needsNoStop = (node: string): boolean => halfway.includes(node) && !Object.hasOwn(trials, node);
  const rolled = unfinished.filter((node) => !(needsNoStop(node) && isComplete(node)));
  const later = rolled.filter((node) => !needsNoStop(node));

  const taskNodes = halfway.filter((node) => lacksChange(node) || lacksAfter(node));
  const isOnceDue = hasOnceAfter && later.length === 0 && lacksTask(now, work, "after", "");
  const tasks = dropUnset({
    whileDown: taskNodes.some(lacksChange) ? left.options.whileDown : "",
    after: isOnceDue || taskNodes.some(lacksAfter) ? left.options.after : "",
    taskNodes,
  }) as Partial<PlanOptions>;
  const starts = listStarts(now, { ...keepRestrictions(left.options), ...tasks, resumes: job });
  if (rolled.length === 0) return isOnceDue ? starts : [];

  // A node that another job has restarted since no longer needs a restart, but still lacks the task. A stopped node needs none either, but
  // must come back. `ifNeeded` would skip both.
  const { ifNeeded, ...unconditional } = inheritOptions(left.options, job);
  const isOwedTurn = Boolean(ifNeeded) && rolled.some((node) => lacksAnyTask(node) || !isBack(now, node));
  const isUntouched = !left.hasFinishedTurn && rolled.length === left.turns.length && !isOwedTurn;
  const options = {
    ...unconditional,
    ...(ifNeeded && !isOwedTurn && { ifNeeded }),
    ...(!isUntouched && { nodes: rolled }),
  };
  const roll: Stage = { verb: "roll", clusters: [now.cluster.name], options };
  const stages = later.length > 0 ? addAfterwards(starts, `the roll of ${listNames(later)}`) : starts;
  const wouldStopAgain = rolled.some((node) => needsNoStop(node) && readState(now, node) !== "stopped");
  const isOtherDown = now.nodes.some(({ node, isNow }) => isNow === "stopped" && !halfway.includes(node));
  return wouldStopAgain || isOtherDown ? [...stages, roll] : [roll, ...stages];
}

function wasStoppedOnPurpose({ definition }: ClusterNow, { progress, options }: WorkLeft, node: string): boolean {
  const { done = [], isBack: hasReturned = false } = Object.hasOwn(progress, node) ? (progress[node] ?? {}) : {};
  const stopped = goalOf(definition, "stop");
  const hasReached = done.some(({ action, until }) => {
    const { goal, ends } = definition.actions[action] ?? {};
    return options.set?.withReboot ? ends === "reboot" : until === stopped || goal === stopped;
  });
  return hasReturned || hasReached;
}

function continueRestart(now: ClusterNow, work: EndedWork): Stage[] {
  const { left, job, wasStartedSince } = work;
  const nodes = now.nodes.flatMap(({ node }) => (left.options.without.includes(node) ? [] : node));
  const isOwed = (hookPoint: HookPoint): boolean => nodes.some((node) => lacksTask(now, work, hookPoint, node));
  const restrictions = { ...keepRestrictions(left.options), resumes: job };
  const isChangeable = nodes.every(
    (node) => !lacksTask(now, work, "whileDown", node) || readState(now, node) === "stopped",
  );
  const options = {
    ...inheritOptions(left.options, job),
    // A node that a start has brought back since would run on while the others stop.
    without: left.options.without.filter((node) => !wasStartedSince || readState(now, node) !== "up"),
    ...(left.hasPassedCanary && { canary: false, noCanary: true }),
  };
  const restart: Stage = { verb: "restart", clusters: [now.cluster.name], options };
  const needsStop = left.options.byTask ? isOwed("byTask") : !left.hasStopped || !isChangeable;
  if (needsStop) {
    const starts = listStarts(now, { ...restrictions, ...listHalfDoneTasks(now, job) });
    const down = nodes.filter((node) => readState(now, node) !== "up");
    // A canary comes back only among nodes that run, and a tool need not start what it finds stopped.
    const isToolUntried = options.byTask && listFailedTasks(now, job).length === 0;
    const isTooFew = isToolUntried ? down.length > 0 : options.canary && down.length > 1;
    const needsOthers = isTooFew && nodes.some((node) => readState(now, node) !== "stopped");
    const first = addAfterwards(starts, "the restart");
    return [...(needsOthers ? [...first, restart] : [restart, ...first]), ...listNewTrials(now, restrictions)];
  }
  const tasks = dropUnset({
    whileDown: isOwed("whileDown") ? left.options.whileDown : "",
    after: isOwed("after") ? left.options.after : "",
    taskNodes: nodes.filter((node) => lacksTask(now, work, "whileDown", node) || lacksTask(now, work, "after", node)),
  }) as Partial<PlanOptions>;
  if (wasStartedSince && Object.keys(tasks).length === 0) return [];
  const isTried = tasks.taskNodes?.length !== nodes.length;
  const leader = wasStartedSince ? null : options.leader;
  // Another restart would stop what has just come back.
  const start: Stage = {
    verb: "start",
    clusters: [now.cluster.name],
    options: { ...restrictions, ...tasks, ...keepParallel(left.options, tasks, isTried), leader },
  };
  return [start, ...listPartialStarts(now, start.options)];
}

/**
 * Lists a roll that gives the nodes on trial a new trial. A restart can try only one node again as its canary, and never the leader. A roll
 * can try any node.
 */
function listNewTrials(now: ClusterNow, options: PlanOptions): Stage[] {
  const nodes = Object.keys(listTrials(now));
  if (nodes.length === 0 || partsOf(now.definition, "roll")[0] !== "roll") return [];
  return [{ verb: "roll", clusters: [now.cluster.name], options: { ...options, nodes }, afterwards: "the restart" }];
}

/** The options with which a start first repeats the root job's task on the stopped nodes where it is half done. */
export function listHalfDoneTasks(now: ClusterNow, job: string): Partial<PlanOptions> {
  const halfDone = listUnfinished(now, { kind: "half-changed" }).filter(({ change, attempt, nodes }) => {
    const isOwnWhileDown = change.job === job && change.moment === "whileDown";
    // If only a host's ledger knows a task, its hook point is a guess.
    const isRepeatable = !attempt.isUndo && attempt.digest !== "";
    return isOwnWhileDown && isRepeatable && nodes.every((node) => readState(now, node) === "stopped");
  });
  const [first] = halfDone;
  return first ? { whileDown: first.change.task, taskNodes: halfDone.map(({ node }) => node) } : {};
}

/** The starts that first repeat the root job's half done task. Empty if it has none. */
export function listRepairStarts(now: ClusterNow, options: PlanOptions, job: string): Stage[] {
  const tasks = listHalfDoneTasks(now, job);
  return tasks.whileDown ? listStarts(now, { ...keepRestrictions(options), ...tasks, resumes: job }) : [];
}

/** Describes each task of the root job that has failed or was interrupted, with its nodes. */
export const listFailedTasks = ({ clusterRecord }: ClusterNow, job: string): string[] => {
  const failed = listApplied(clusterRecord.changes, job).filter(
    ({ attempt }) => attempt.result !== "done" && !attempt.acceptedBy,
  );
  return [...Map.groupBy(failed, ({ change }) => change.task)].map(
    ([task, same]) => `the task ${task} on ${listNames(same.map(({ node }) => node))}`,
  );
};
