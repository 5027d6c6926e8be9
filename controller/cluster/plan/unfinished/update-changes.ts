/** Updates the record of a cluster's tasks. Only an observed success, an undo or a named person closes an entry. Pure. */

import type { TaskAction } from "../../../../shared/tasks.ts";
import { numberOf } from "../../../journal/chain.ts";
import {
  type Attempt,
  type ChangeResult,
  findAttempt,
  findLastAttempts,
  isUnresolved,
  listAttempts,
  type NodeChange,
  type TaskChange,
  type TaskChanges,
} from "./changes.ts";

/** How many of the newest changes are kept so that they can be undone. The last change of each task on each node is kept as well. */
const FINISHED_KEPT = 20;

export function mapAttempts(changes: TaskChanges, update: (found: NodeChange) => Attempt | undefined): TaskChanges {
  return changes.map((change) => {
    const entries = Object.entries(change.attempts).map(
      ([node, attempt]) => [node, update({ change, node, attempt })] as const,
    );
    if (entries.every(([node, attempt]) => attempt === change.attempts[node])) return change;
    return {
      ...change,
      attempts: Object.fromEntries(entries.flatMap(([node, attempt]) => (attempt ? [[node, attempt]] : []))),
    };
  });
}

/** Adds the entry. If one exists for the same job and task, replaces it but keeps its attempts. */
export function openChange(changes: TaskChanges, entry: Omit<TaskChange, "attempts">): TaskChanges {
  const known = changes.find(({ job, task }) => job === entry.job && task === entry.task);
  if (!known) return [...dropOldChanges(changes), { ...entry, attempts: {} }];
  return changes.map((change) => (change === known ? { ...entry, attempts: known.attempts } : change));
}

function dropOldChanges(changes: TaskChanges): TaskChanges {
  const tasks = new Set(changes.map(({ task }) => task));
  const kept = [
    ...changes.slice(-FINISHED_KEPT),
    ...changes.filter(({ pending, attempts }) => pending.length > 0 || Object.values(attempts).some(isUnresolved)),
    ...[...tasks].flatMap((task) => [...findLastAttempts(changes, task).values()].map(({ change }) => change)),
  ];
  const jobs = new Set(kept.map(({ job }) => job));
  return changes.filter(({ job }) => jobs.has(job));
}

export function beginAttempt(
  changes: TaskChanges,
  job: string,
  task: string,
  node: string,
  begun: Attempt,
): TaskChanges {
  return changes.map((change) => {
    if (change.job !== job || change.task !== task) return change;
    const previous = findAttempt(change, node);
    if (previous?.command === begun.command) return change;
    // An undo does not alter what is known about the change itself.
    const { place, digest, undoDigest } = previous && begun.isUndo ? previous : begun;
    const attempt: Attempt = {
      ...begun,
      place,
      digest,
      undoDigest,
      versionBefore: previous?.versionBefore || begun.versionBefore,
      wasDown: begun.wasDown || (previous?.wasDown === true && isUnresolved(previous)),
      ...(previous && { previous }),
    };
    return { ...change, attempts: { ...change.attempts, [node]: attempt } };
  });
}

export type ChangeEnding = Exclude<ChangeResult, "open"> | "never-began";

export function endAttempt(changes: TaskChanges, command: string, result: ChangeEnding): TaskChanges {
  const found = listAttempts(changes).find(({ attempt }) => attempt.command === command);
  if (!found) return changes;
  const { previous, ...resolved } = found.attempt;
  // The agent may still report that a command with an unknown result never began.
  const ended = result === "never-began" ? previous : { ...(result === "unknown" ? found.attempt : resolved), result };
  const updated = mapAttempts(changes, ({ attempt }) => (attempt === found.attempt ? ended : attempt));
  return result === "done" ? noteSuccess(updated, found) : updated;
}

/** Records a successful attempt, which also finishes what earlier jobs have left of the same task on that node or cluster. */
function noteSuccess(changes: TaskChanges, success: NodeChange): TaskChanges {
  const { job, task, scope } = success.change;
  const covers = (change: TaskChange, node: string): boolean =>
    change.task === task && (scope === "cluster" || node === success.node);
  const repaired = mapAttempts(changes, ({ change, node, attempt }) =>
    covers(change, node) && isUnresolved(attempt) && attempt.place <= success.attempt.place
      ? { ...attempt, repairedBy: job }
      : attempt,
  );
  return dropPending(repaired, (change, node) => covers(change, node) && (change.isUndo || !success.attempt.isUndo));
}

export function dropPending(
  changes: TaskChanges,
  isDropped: (change: TaskChange, node: string) => boolean,
): TaskChanges {
  return changes.map((change) => {
    const pending = change.pending.filter((node) => !isDropped(change, node));
    return pending.length === change.pending.length ? change : { ...change, pending };
  });
}

export function acceptAttempts(
  changes: TaskChanges,
  who: string,
  isAccepted: (found: NodeChange) => boolean,
): TaskChanges {
  const accepted = mapAttempts(changes, (found) =>
    isUnresolved(found.attempt) && isAccepted(found) ? { ...found.attempt, acceptedBy: who } : found.attempt,
  );
  return dropPending(accepted, (change, node) => {
    const attempt = findAttempt(change, node);
    return attempt?.acceptedBy !== undefined && attempt.isUndo === change.isUndo;
  });
}

/** Records that a person accepts the job's tasks as they are. */
export const acceptJob = (changes: TaskChanges, job: string, who: string): TaskChanges =>
  dropPending(
    acceptAttempts(changes, who, ({ change }) => change.job === job),
    (change) => change.job === job,
  ).map((change) => (change.job === job ? { ...change, doubt: "accepted" } : change));

/**
 * Marks all unfinished jobs as doubtful, for when the journal has lost runs of which the hosts remember no details. Those runs may have
 * continued or undone any of these jobs.
 */
export function doubtUnfinishedJobs(changes: TaskChanges): TaskChanges {
  const unfinished = changes.filter(
    ({ pending, attempts }) => pending.length > 0 || Object.values(attempts).some(isUnresolved),
  );
  const jobs = new Set(unfinished.map(({ job }) => job));
  return jobs.size === 0
    ? changes
    : changes.map((change) => (jobs.has(change.job) ? { ...change, doubt: "lost-runs" } : change));
}

/** A task that a host's ledger knows, and the journal does not. */
export interface LostTask extends TaskAction {
  readonly run: string;
  readonly node: string;
  readonly host: string;
  readonly atMs: number;
}

/**
 * Adds a lost task to the record. Without the run's plan in the journal, nobody knows at which point the task ran, so it counts as having
 * run on a stopped node.
 */
export function addLostTask(changes: TaskChanges, { run, name, isUndo, node, host, atMs }: LostTask): TaskChanges {
  const known = changes.find((change) => change.run === run && change.task === name);
  if (findAttempt(known, node)?.command.startsWith(`${run}/`)) return changes;
  const entry = known ?? { ...UNKNOWN_CHANGE, job: run, run, task: name, isUndo };
  const wasDown = entry.moment !== "after" && (entry.moment !== "before" || isUndo);
  const attempt = {
    ...UNKNOWN_ATTEMPT,
    command: `${run}/`,
    place: numberOf(run).number ?? 0,
    host,
    atMs,
    isUndo,
    wasDown,
  };
  return beginAttempt(openChange(changes, entry), entry.job, name, node, attempt);
}

export const UNKNOWN_CHANGE = {
  moment: "whileDown",
  scope: "node",
  pending: [],
  without: [],
  during: "turns",
  isUndo: false,
} as const;
export const UNKNOWN_ATTEMPT = {
  command: "",
  host: "",
  atMs: 0,
  place: 0,
  result: "unknown",
  wasDown: false,
  digest: "",
  hasUndo: true,
  undoDigest: "",
  versionBefore: "",
} as const;
