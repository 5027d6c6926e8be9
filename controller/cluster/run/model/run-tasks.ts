/** Tells which nodes have had the tasks of a run, and what a person may do after a task has failed. Pure. */

import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { findTask } from "../../plan/phase-kinds.ts";
import { findHookPoint } from "../../plan/tasks/task-phases.ts";
import type { PlannedTask } from "../../plan/tasks/task-types.ts";
import { TASK_STARTED_NODE } from "../../plan/tasks/unit-holds.ts";
import { findLastAttempts, hasHadTask, isUnresolved, listApplied } from "../../plan/unfinished/changes.ts";
import { describeAttempt } from "../../plan/unfinished/describe-unfinished.ts";
import { nameRootJob } from "./evolve-changes.ts";
import type { PauseRule } from "./pause-reasons.ts";
import { currentPhase, type Run } from "./run.ts";
import { listRunTurns } from "./run-turns.ts";
import { shortList } from "./truncate-evidence.ts";

/** The rule of the pause before a last task for the whole cluster, if nodes were skipped. */
export const NODES_SKIPPED = "nodes-skipped";

export const isTaskOver = (run: Run, task: PlannedTask, node: string): boolean =>
  hasHadTask(run.changes, nameRootJob(run), task, node);

/**
 * Whether the current phase's task has ended on a node without succeeding, and no person has answered that yet. A new plan would run such a
 * task again unasked.
 */
export function hasUnansweredTask(run: Run): boolean {
  const phase = currentPhase(run)?.phase;
  const task = findTask(phase?.plan);
  return (
    task !== undefined &&
    [...(phase?.steps ?? [])].some(([node, { is }]) => is === "ended" && !isTaskOver(run, task, node))
  );
}

/** Whether accepting the run's job ends the run. It does if the run only waits for a person's answer to a task that has not succeeded. */
export function mayCloseByHand(run: Run): boolean {
  const steps = [...(currentPhase(run)?.phase.steps.values() ?? [])];
  const mayStillRun =
    run.open.size > 0 || steps.some((step) => step.is === "ended" && step.ended.outcome === "unknown");
  return run.status.is === "paused" && !run.parentJob && !mayStillRun && hasUnansweredTask(run);
}

/** Whether the rule of a pause in the phase of a task says that a node is running. */
export const isAboutRunningNode = (rule: PauseRule): boolean => rule === TASK_STARTED_NODE || rule === "changed";

/** Whether `retry` stops the node again. It does if the run has paused because the node runs while a task needs it down. */
export function mayStopAgain(run: Run, node: string): boolean {
  const { status } = run;
  const planned = currentPhase(run)?.phase.plan;
  if (status.is !== "paused" || status.node !== node || !isAboutRunningNode(status.rule)) return false;
  if (planned?.kind !== "task" || findHookPoint(planned.task) !== "whileDown") return false;
  if (run.open.size > 0 || hasUnansweredTask(run)) return false;
  const { turn } = planned;
  if (turn === undefined) return run.achieved.get(node)?.part === "stop";
  return listRunTurns(run).some(({ name, nodes }) => name === turn && nodes.includes(node));
}

/** Returns one sentence for each task of the run, such as "Task new-settings: done on a, b; not run on c". */
export function summarizeTasks(run: Run): string[] {
  return (run.plan.tasks ?? []).map(({ name, isOnce }) => {
    const last = findLastAttempts(run.changes, name);
    const describe = (node: string): string => {
      const found = last.get(node);
      if (!found) return "not run";
      const { attempt, change } = found;
      const warning = isUnresolved(attempt) ? ", and may be half done" : "";
      return `${describeAttempt(attempt)}${warning}${change.job === nameRootJob(run) ? "" : ` earlier (${change.job})`}`;
    };
    const nodes = run.cluster.nodes.flatMap((node) => (!isOnce || last.has(node.name) ? node.name : []));
    const parts = [...Map.groupBy(nodes, describe)].map(([result, same]) => `${result} on ${shortList(same)}`);
    return `Task ${name}${isOnce ? ", once for the cluster" : ""}: ${parts.join("; ") || "not run"}`;
  });
}

export interface LeftOutNode {
  readonly node: string;
  readonly host: string;
  readonly who: string;
  readonly reason: string;
  /** Whether the node's task may be half done, so that the node must not be started. */
  readonly isDown: boolean;
}

/** The nodes that a person has skipped before they had had their tasks. */
export function listSkippedAtTask(run: Run): LeftOutNode[] {
  const skips = new Map(run.phases.flatMap(({ plan, skips = [] }) => (plan.kind === "task" ? [...skips] : [])));
  const held = listApplied(run.changes, nameRootJob(run)).filter(
    ({ attempt }) => attempt.wasDown && isUnresolved(attempt),
  );
  return [...skips].map(([node, skip]) => ({
    ...skip,
    node,
    host: nodeNamed(run.cluster, node).host,
    isDown: held.some((one) => one.node === node),
  }));
}
