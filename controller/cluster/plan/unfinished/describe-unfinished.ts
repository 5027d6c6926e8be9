/** Puts what is unfinished into words, for refusals, alarms and verdicts. Pure. */

import { listNames } from "../../../../shared/document/nearest.ts";
import { nameTask, parseTaskAction } from "../../../../shared/tasks.ts";
import { describeDrain } from "../drain/drained-nodes.ts";
import { describeTrial } from "../rollout/trials.ts";
import { type Attempt, type ChangeResult, findAttempt, type RunningCommand, type TaskChange } from "./changes.ts";
import type { Unfinished } from "./unfinished.ts";

export function describeUnfinished(one: Unfinished): string {
  switch (one.kind) {
    case "open-work":
      return `the ${one.work.verb} ${one.work.id} is still open`;
    case "command":
      return `${nameCommand(one.command)} has no result yet on ${one.command.host}`;
    case "half-changed":
      return `${nameChange(one.change, one.attempt.isUndo)} may be half done on ${one.change.scope === "cluster" ? "every node" : one.node}`;
    case "half-patched":
      return `the patch of ${one.job} may be half done on ${one.patch.host}`;
    case "failed-check":
      return `after the change of ${one.job}, ${one.finding.message}`;
    case "mixed-outage":
    case "incomplete":
      return `${nameChange(one.change)} is unfinished: ${describeProgress(one.change)}`;
    case "drain":
      return describeDrain(one.drain);
    case "trial":
      return describeTrial(one.node, one.trial);
    case "debt":
      return `${one.debt.node}: ${one.debt.what} (run ${one.job})`;
    case "two-leaders":
      return describeSides(one);
  }
}

function describeSides({ rivals, kept }: Unfinished<"two-leaders">): string {
  const names = rivals.map((side) => listNames(side)).join(" and ");
  if (kept.length === 0) return `${names} have taken writes apart from each other, and no side was seen to go on alone`;
  return `${names} ${rivals.flat().length === 1 ? "has" : "have"} taken writes apart from the side that ${listNames(kept)} continued`;
}

/** Names a command for people, such as "the task backup of db.7". */
export function nameCommand({ action, job }: Pick<RunningCommand, "action" | "job">): string {
  const task = parseTaskAction(action);
  return `the ${task ? nameTask(task) : action} of ${job}`;
}

const nameChange = (change: TaskChange, isUndo = change.isUndo): string =>
  `the ${isUndo ? "undo of the " : ""}task ${change.task} of ${change.job}`;

const RESULTS: Readonly<Record<ChangeResult, readonly [ofTask: string, ofUndo: string]>> = {
  done: ["done", "undone"],
  failed: ["failed", "its undo failed"],
  open: ["no result yet", "its undo has no result yet"],
  unknown: ["result unknown", "the result of its undo is unknown"],
};

export const describeAttempt = ({ result, isUndo, acceptedBy }: Attempt): string =>
  `${RESULTS[result][isUndo ? 1 : 0]}${acceptedBy && result !== "done" ? ` (accepted by ${acceptedBy})` : ""}`;

function describeProgress(change: TaskChange): string {
  const byResult = Map.groupBy(new Set([...Object.keys(change.attempts), ...change.pending]), (node) => {
    const attempt = findAttempt(change, node);
    if (attempt?.repairedBy) return `repeated by ${attempt.repairedBy}`;
    if (attempt?.outdated === "task-changed") return "done with another command";
    if (attempt?.isUndo === change.isUndo) return describeAttempt(attempt);
    return change.isUndo ? "not undone" : "not run";
  });
  return [...byResult].map(([result, nodes]) => `${result} on ${listNames(nodes)}`).join("; ");
}
