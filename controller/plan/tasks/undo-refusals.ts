/** An undo fits the state that its task has left, and no other. Pure. */

import { listNames } from "../../../shared/document/nearest.ts";
import { groupNodes } from "../pending-restart.ts";
import type { Plan, Refusal } from "../plan-types.ts";
import { listNewerChanges, listUndoable } from "../unfinished/changes.ts";
import { listSeriesChanges } from "../unfinished/version-changes.ts";
import type { PlannedTask } from "./task-types.ts";
import { findTaskCommand, type TaskRequest } from "./wanted-tasks.ts";

/** `tasks`: null if no host was asked. Each then counts as having the undo that it had. */
export function refuseUnfitUndo(
  { options, facts: { changes = [], versionChanges } }: TaskRequest,
  tasks: readonly PlannedTask[] | null,
  { rollout }: Plan,
): Refusal[] {
  const planned = listUndoable(changes, options.undo).flatMap((one) => {
    if (!tasks) return options.without.includes(one.node) ? [] : { ...one, digest: one.attempt.undoDigest };
    const command = findTaskCommand(
      tasks.find(({ name }) => name === one.change.task),
      one.node,
    );
    return command ? { ...one, digest: command.digest } : [];
  });
  const newer = new Set(
    planned.flatMap((one) => [
      ...listNewerChanges(changes, one).map(({ task, job }) => `the task ${task} of ${job}`),
      ...(one.attempt.patchedBy ? [`the patch of ${one.attempt.patchedBy}`] : []),
    ]),
  );
  const edited = planned.filter(({ attempt, digest }) => attempt.undoDigest !== "" && attempt.undoDigest !== digest);
  const refused: Refusal[] = [];
  if (newer.size > 0)
    refused.push({
      rule: "newer-change",
      message: `these nodes have been changed again since ${options.undo}, by ${listNames([...newer])}`,
      passesWhen: "the newer changes are undone, if they have an undo",
      override: "newer-change",
      risk: "runs the undo on a state that it was not written for",
    });
  for (const [task, same] of Map.groupBy(edited, ({ change }) => change.task))
    refused.push({
      rule: "undo-changed",
      message: `agent.yaml on ${listNames([...new Set(same.map(({ attempt }) => attempt.host))])} has another undo for the task ${task} than when it ran`,
      passesWhen: "agent.yaml has the earlier undo again",
      override: "undo-changed",
      risk: "runs an undo that may belong to another version of the task",
    });
  const upgraded = planned.length > 0 ? listSeriesChanges(versionChanges, options.undo, rollout?.releases) : [];
  const steps = groupNodes(upgraded.map(({ node, was, now }) => [node, `from ${was.version} to ${now.version}`]));
  if (steps.length > 0)
    refused.push({
      rule: "series-changed",
      message: `${options.undo} has changed the release series: ${steps.map(([nodes, step]) => `${listNames(nodes)} ${step}`).join("; ")}`,
      passesWhen: "the upgrade is kept, or the data are restored from a backup of the earlier release",
      override: "series-changed",
      risk: "starts the earlier release on data that the later one has written, which it may refuse or damage",
    });
  return refused;
}
