/** Folds the record of changes, which says which nodes have had which task and with what result, from the events of a run. Pure. */

import { findNode, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { numberOf } from "../../../journal/chain.ts";
import { isStanding } from "../../approvals/approval.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { readStepOrigin } from "../../plan/origin.ts";
import { findTaskCommand, listTaskNodes } from "../../plan/tasks/requested-tasks.ts";
import { findHookPoint } from "../../plan/tasks/task-phases.ts";
import type { PlannedTask } from "../../plan/tasks/task-types.ts";
import {
  type ChangeResult,
  hasHadTask,
  listAttempts,
  type TaskChange,
  type TaskChanges,
} from "../../plan/unfinished/changes.ts";
import { TASK_UNFINISHED } from "../../plan/unfinished/evaluate-unfinished.ts";
import {
  acceptAttempts,
  beginAttempt,
  type ChangeEnding,
  dropPending,
  endAttempt,
  mapAttempts,
  openChange,
} from "../../plan/unfinished/update-changes.ts";
import type { Run } from "./run.ts";
import type { Ended, IssuedCommand, RunEvent } from "./run-events.ts";
import { skippedIn } from "./skipped-nodes.ts";

/** Returns the id of the run or job whose work this run does, continues or undoes. */
export const nameRootJob = ({ id, parentJob, options }: Pick<Run, "id" | "parentJob" | "options">): string =>
  options?.undo || options?.resumes || (parentJob?.id ?? id);

export function evaluateEnding(ended: Ended): ChangeEnding {
  if (ended.outcome === "void" || ended.outcome === "refused") return "never-began";
  if (ended.outcome === "unknown") return "unknown";
  return ended.outcome === "exited" && ended.code === 0 ? "done" : "failed";
}

/** Applies an event of a run to the record of changes. `run` is the state after the event. */
export function evolveChanges(changes: TaskChanges, run: Run, event: RunEvent): TaskChanges {
  if (event.type === "run-created") return applyAcceptances(changes, run);
  if (!run.plan.tasks) return changes;
  const jobId = nameRootJob(run);
  switch (event.type) {
    case "command-issued":
      return recordCommand(changes, run, event, "open");
    case "command-shown":
      return recordCommand(changes, run, event.command, "unknown");
    case "command-ended":
      return endAttempt(changes, event.id, evaluateEnding(event.ended));
    case "command-performed":
      return endAttempt(changes, event.id, "done");
    case "run-ended":
      return (event.lostCommands ?? []).reduce((known, lost) => recordCommand(known, run, lost, "open"), changes);
    case "host-dead":
      return mapAttempts(changes, ({ attempt }) =>
        attempt.host === event.host && attempt.result === "open" ? { ...attempt, result: "unknown" } : attempt,
      );
    case "skipped": {
      // A node that was down for its task stays held: the skip does not say that its data are intact.
      const isSkipped = (change: TaskChange, node: string): boolean => change.job === jobId && node === event.node;
      const accepted = acceptAttempts(
        changes,
        event.who,
        ({ change, node, attempt }) => isSkipped(change, node) && !attempt.wasDown,
      );
      return dropPending(accepted, isSkipped);
    }
    default:
      return changes;
  }
}

function applyAcceptances(changes: TaskChanges, run: Run): TaskChanges {
  const { plan, overrides, approval, who } = run;
  const accepted = acceptAttempts(changes, who, ({ change, node, attempt }) => {
    if (run.parentJob && !run.options?.undo && change.job === nameRootJob(run)) return false;
    if (attempt.wasDown && overrides.some((one) => one.rule === TASK_UNFINISHED && (one.node ?? node) === node))
      return true;
    return change.isUntracked === true && plan.nodes.some((one) => one.node === node && one.isNow === "up");
  });
  if (plan.verb !== "start" || isStanding(approval) || run.options?.whileDown) return accepted;
  return accepted.map((change) => (change.during === "outage" ? { ...change, during: "service" } : change));
}

function recordCommand(
  changes: TaskChanges,
  run: Run,
  { id, phase, node }: Pick<IssuedCommand, "id" | "phase" | "node">,
  result: ChangeResult,
): TaskChanges {
  const { plan, cluster } = run;
  const planned = run.phases[phase]?.plan;
  if (planned?.kind !== "task") return changes;
  const { task, part } = planned;
  const jobId = nameRootJob(run);
  const { digest = "", undoDigest = "", hasUndo = false } = findTaskCommand(task, node) ?? {};
  const opened = changes.some((change) => change.run === run.id) ? changes : openJob(changes, run);
  const isInOutage = part === "stop" && findHookPoint(task) === "whileDown";
  const placed = opened.map(
    (change): TaskChange =>
      isInOutage && change.job === jobId && change.task === task.name ? { ...change, during: "outage" } : change,
  );
  return beginAttempt(placed, jobId, task.name, node, {
    command: id,
    host: nodeNamed(cluster, node).host,
    atMs: run.lastAtMs,
    isUndo: task.isUndo,
    result,
    wasDown: runsWhileDown(run, task, node),
    place: numberOf(run.id).number ?? 0,
    digest,
    hasUndo,
    undoDigest,
    versionBefore: plan.versions?.[node] ?? plan.rollout?.releases?.[node]?.version ?? "",
  });
}

function runsWhileDown({ plan }: Run, task: PlannedTask, name: string): boolean {
  const hookPoint = findHookPoint(task);
  if (hookPoint !== "before") return hookPoint !== "after";
  const inScope = plan.nodes.filter(({ node }) => (task.isOnce ? !plan.without.includes(node) : node === name));
  return inScope.every(({ isNow }) => isNow === "stopped");
}

/** Records every task of the run's plan, with the nodes that it is to reach. This happens at the run's first task. */
function openJob(known: TaskChanges, run: Run): TaskChanges {
  const { plan, options } = run;
  const jobId = nameRootJob(run);
  const { nodes: ofJob, skipped = [] } = readStepOrigin(options)?.taskJob ?? {};
  const leftOut = [...skipped, ...skippedIn(run)];
  const isUntracked = plan.changes === undefined;
  let changes = options?.undo ? giveUpJob(known, jobId, run.who) : known;
  for (const task of plan.tasks ?? []) {
    const wanted = task.isOnce
      ? listTaskNodes(task)
      : (ofJob ?? listTaskNodes(task)).filter((node) => !leftOut.includes(node));
    // A start that resumes may reach only some of the nodes that the job still owes the task.
    const earlier =
      plan.verb === "start" && options?.resumes
        ? known.find((one) => one.job === jobId && one.task === task.name)
        : undefined;
    const owed = new Set([
      ...(earlier?.pending ?? []),
      ...listUndeclaredOwed(known, run, task),
      ...wanted.filter((node) => !hasHadTask(known, jobId, task, node)),
      ...listOutdatedNodes(run, task),
    ]);
    changes = openChange(changes, {
      job: jobId,
      task: task.name,
      moment: task.moment,
      scope: task.isOnce ? "cluster" : "node",
      run: run.id,
      isUndo: task.isUndo,
      pending: isUntracked ? [] : [...owed],
      without: earlier?.without ?? plan.without,
      during: earlier?.during ?? (halfOf(run) ? "drains" : "turns"),
      ...(isUntracked && { isUntracked }),
    });
  }
  return changes;
}

/** Lists the nodes that had the task with a different command from its present one. Only the plan knows that. */
function listOutdatedNodes(run: Run, task: PlannedTask): string[] {
  const own = run.plan.changes?.filter((one) => one.job === nameRootJob(run) && one.task === task.name && !task.isUndo);
  return listAttempts(own).flatMap(({ node, attempt }) => (attempt.outdated === "task-changed" ? node : []));
}

/**
 * Lists the nodes that the job still owes the task, or its undo, and that the cluster file lacks. They count again once the file has them.
 */
function listUndeclaredOwed(known: TaskChanges, run: Run, task: PlannedTask): string[] {
  const jobId = nameRootJob(run);
  const change = known.find((one) => one.job === jobId && one.task === task.name);
  const nodes = task.isUndo ? Object.keys(change?.attempts ?? {}) : (change?.pending ?? []);
  return nodes.filter((node) => !findNode(run.cluster, node) && !hasHadTask(known, jobId, task, node));
}

/**
 * Drops the pending tasks of a job that is being undone, and accepts its attempts on running nodes that have no undo. Whoever undoes a job
 * no longer wants the rest of it, and has read which tasks have no undo.
 */
function giveUpJob(changes: TaskChanges, jobId: string, who: string): TaskChanges {
  const accepted = acceptAttempts(
    changes,
    who,
    ({ change, attempt }) => change.job === jobId && !attempt.hasUndo && !attempt.wasDown,
  );
  return dropPending(accepted, (change) => change.job === jobId);
}
