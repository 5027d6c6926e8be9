/** Finds the finished tasks in the cluster record that no longer count for their job, and those that have gained an undo. Pure. */

import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { formatTaskAction, type TaskAction } from "../../../../shared/tasks.ts";
import type { ClusterRecord } from "../plan-types.ts";
import { type Attempt, findAttempt, isUnresolved, type NodeChange, readRunNumber, type TaskChange } from "./changes.ts";
import { dropPending, mapAttempts } from "./update-changes.ts";

/** How long a finished task that prepares a change, such as a backup, stays valid. */
const PREPARES_FOR_MS = 12 * 3_600_000;
/** Stands in for the digest of an undo that did not exist when its task ran. */
const NO_UNDO_THEN = "none";

/**
 * The digest of a task's command on a host. Undefined if the agent does not report digests, and empty if its agent.yaml lacks that task or
 * undo.
 */
export function findTaskDigest({ taskDigests }: ClusterRecord, host: string, task: TaskAction): string | undefined {
  const digests = taskDigests?.get(host);
  return digests && (digests[formatTaskAction(task)] ?? "");
}

/**
 * Marks the attempts that a resume must repeat, in the last job and in the unfinished ones. If the task's command has changed on a node,
 * the task becomes pending there again.
 */
export function reviseChanges(clusterRecord: ClusterRecord, wallMs: number): ClusterRecord {
  const { changes = [], openJobs = [] } = clusterRecord;
  const unfinished = new Set(changes.flatMap((change) => (isUnfinished(change) ? change.job : [])));
  const revised = changes.flatMap((change) => {
    if (!unfinished.has(change.job) && change.job !== changes.at(-1)?.job) return change;
    // An attempt does not become outdated while its job is running.
    const open = openJobs.filter(({ job }) => job === change.job);
    const atMs = Math.min(wallMs, ...open.map(({ startedAtMs = 0 }) => startedAtMs));
    const marked = mapAttempts([change], (found) => {
      const isCurrent = open.some(({ runsBefore = 0 }) => readRunNumber(found.attempt) > runsBefore);
      const outdated = isCurrent ? undefined : evaluateAttempt(clusterRecord, found, atMs, unfinished.has(change.job));
      const attempt = addLateUndo(clusterRecord, found);
      return outdated ? { ...attempt, outdated } : attempt;
    });
    return marked.map((one) => (one === change ? one : addOwedNodes(one)));
  });
  return revised.every((change, i) => change === changes[i]) ? clusterRecord : { ...clusterRecord, changes: revised };
}

const isUnfinished = memoizeLast(
  ({ pending, attempts, isUndo }: TaskChange): boolean =>
    !isUndo && (pending.length > 0 || Object.values(attempts).some(isUnresolved)),
);

function addOwedNodes(change: TaskChange): TaskChange {
  const owed = Object.keys(change.attempts).filter((node) => change.attempts[node]?.outdated === "task-changed");
  return { ...change, pending: [...new Set([...change.pending, ...owed])] };
}

function evaluateAttempt(
  clusterRecord: ClusterRecord,
  { change, node, attempt }: NodeChange,
  atMs: number,
  isJobUnfinished: boolean,
): Attempt["outdated"] {
  const ageMs = atMs - attempt.atMs;
  if (attempt.result !== "done" || attempt.isUndo || attempt.digest === "") return undefined;
  const digest = findTaskDigest(clusterRecord, attempt.host, { name: change.task, isUndo: false });
  if (isJobUnfinished && digest && digest !== attempt.digest && change.moment !== "before") return "task-changed";
  if (change.moment !== "before" || ageMs < PREPARES_FOR_MS) return undefined;
  const isUsed = clusterRecord.changes?.some(
    (other) => other.job === change.job && other !== change && findAttempt(other, node),
  );
  return change.scope === "cluster" || !isUsed ? "task-too-old" : undefined;
}

function addLateUndo(clusterRecord: ClusterRecord, { change, attempt }: NodeChange): Attempt {
  if (attempt.hasUndo || !findTaskDigest(clusterRecord, attempt.host, { name: change.task, isUndo: true }))
    return attempt;
  return { ...attempt, hasUndo: true, undoDigest: NO_UNDO_THEN };
}

/** Lets outdated attempts count again if a person has given the override for their reason, `task-changed` or `task-too-old`. */
export function waiveOutdated(clusterRecord: ClusterRecord, overrides: readonly string[]): ClusterRecord {
  const isWaived = (attempt: Attempt | undefined): boolean => overrides.includes(attempt?.outdated ?? "");
  if (!clusterRecord.changes?.some(({ attempts }) => Object.values(attempts).some(isWaived))) return clusterRecord;
  const withoutPending = dropPending(clusterRecord.changes, (change, node) => isWaived(findAttempt(change, node)));
  const changes = mapAttempts(withoutPending, ({ attempt }) => {
    const { outdated: _, ...counted } = attempt;
    return isWaived(attempt) ? counted : attempt;
  });
  return { ...clusterRecord, changes };
}
