/** The record of changes: what tasks and patches have begun, and how each ended. An entry is written before its command is sent. Pure. */

import type { IdentityPart } from "../../../../shared/definition/schema/identity-schema.ts";
import type { HookPoint, TaskAction } from "../../../../shared/tasks.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { numberOf } from "../../../journal/chain.ts";
import type { RecordedNode } from "./rivalry.ts";

/** One task of one job in one cluster. */
export interface TaskChange {
  /** The run or job that asked for the task. */
  readonly job: string;
  readonly task: string;
  readonly moment: HookPoint;
  /** `cluster` means that the task runs on one node, and may change all nodes. */
  readonly scope: "node" | "cluster";
  /** The last run that has worked on the job, and whether that was its undo. */
  readonly run: string;
  readonly isUndo: boolean;
  /** The nodes on which the task, or its undo, has yet to succeed. */
  readonly pending: readonly string[];
  /** The nodes that the job was told to leave out. */
  readonly without: readonly string[];
  /** The part of the job in which the task runs. An `outage` ends when a person starts the cluster. */
  readonly during: "turns" | "drains" | "outage" | "service";
  /** By node, the last command of the task or its undo there. */
  readonly attempts: Readonly<Record<string, Attempt>>;
  /** Why nodes may have had the task without a record of it: a person has closed the job, or the journal has lost later runs. */
  readonly doubt?: "accepted" | "lost-runs";
  /** The run that began this change had no record of changes in its plan. A failure is then forgotten once its node is seen up. */
  readonly isUntracked?: true;
}

/** How a command ended. `open` means sent or shown, without a result yet. Only `done` says what the command has left behind. */
export type ChangeResult = "open" | "unknown" | "failed" | "done";

export interface Attempt {
  readonly command: string;
  readonly host: string;
  readonly atMs: number;
  readonly isUndo: boolean;
  readonly result: ChangeResult;
  /** The servers in the task's scope were down, or the task restarts them itself. */
  readonly wasDown: boolean;
  /** The number of the run that made the change. A change with a higher number was made on top of this one. */
  readonly place: number;
  readonly digest: string;
  readonly hasUndo: boolean;
  /** `undoDigest` and `versionBefore` are empty if unknown. */
  readonly undoDigest: string;
  readonly versionBefore: string;
  /** Who has accepted the attempt although it is not done. */
  readonly acceptedBy?: string;
  /** The later job that has run the same task, or its undo, with success. */
  readonly repairedBy?: string;
  /** A later job that has patched the attempt's host. */
  readonly patchedBy?: string;
  /**
   * Why a resume of the job repeats this attempt although it is done. The value is also the name of the override. It is determined when the
   * record is read, and stored only in plans.
   */
  readonly outdated?: "task-changed" | "task-too-old";
  /** The attempt that counts again if this command never began. Kept only while this one has no result. */
  readonly previous?: Attempt | undefined;
}

/** A patch that was not seen to succeed. Its scope is the host. */
export interface PatchChange {
  readonly job: string;
  readonly host: string;
  readonly command: string;
  readonly argv: readonly string[];
  readonly atMs: number;
  readonly result: Exclude<ChangeResult, "done">;
  /** The versions before the patch, by CLUSTER/NODE. */
  readonly versionsBefore: Readonly<Record<string, string>>;
  readonly previous?: PatchChange | undefined;
}

export type Identity = Readonly<Partial<Record<IdentityPart, string>>>;

/** A node that a task or a patch may have changed, and that has not been seen back since. */
export interface ChangedNode {
  readonly job: string;
  readonly run: string;
  /** The node's identity before the change. */
  readonly identity: Identity;
  /** What the node's last check has found. */
  readonly finding?: {
    readonly rule: string;
    readonly message: string;
    readonly passesWhen: string;
    readonly override: string | null;
  };
  /** A person has closed the finding. A start still checks the node, but a server that runs is taken as it is. */
  readonly isAccepted?: true;
}

export type ChangedNodes = Readonly<Record<string, ChangedNode>>;

/** Maps each old name to its new one. */
export type Renaming = Readonly<Record<string, string>>;

/** The nodes that have left a cluster's file, newest first. They may come back under other names. */
export interface FormerNodes {
  readonly product: string;
  readonly nodes: readonly RecordedNode[];
}

/** A host's command without a result, or a node's command that its run has left running. */
export interface RunningCommand {
  readonly id: string;
  /** The run or job that sent it. */
  readonly job: string;
  readonly host: string;
  readonly action: string;
  /** Missing for a command on the whole host. */
  readonly target?: { readonly cluster: string; readonly node: string };
  /** Set for a reboot or power-off. The command is over once the host has left this boot. */
  readonly boot?: string;
}

/** An open run or job. */
export interface OpenJob {
  readonly id: string;
  readonly verb: Verb;
  /** The job whose tasks this one runs or undoes. */
  readonly job: string;
  /** True for a job that is paused, or waits for a window. It leaves its clusters to others. */
  readonly isIdle: boolean;
  readonly startedAtMs?: number;
  /** The number of the cluster's newest run before this run or job began. */
  readonly runsBefore?: number;
}

export type TaskChanges = readonly TaskChange[];

export interface NodeChange {
  readonly change: TaskChange;
  readonly node: string;
  readonly attempt: Attempt;
}

export const listAttempts = (changes: TaskChanges = []): NodeChange[] =>
  changes.flatMap((change) => Object.entries(change.attempts).map(([node, attempt]) => ({ change, node, attempt })));

export const findAttempt = (change: TaskChange | undefined, node: string): Attempt | undefined =>
  change && Object.hasOwn(change.attempts, node) ? change.attempts[node] : undefined;

/** The number of the attempt's run, by which attempts are sorted. Their times would not do: they come from several controllers' clocks. */
export const readRunNumber = ({ command }: Attempt): number => numberOf(command.split("/")[0] ?? "").number ?? 0;

export const isUnresolved = ({ result, acceptedBy, repairedBy }: Attempt): boolean =>
  result !== "done" && acceptedBy === undefined && repairedBy === undefined;

/** Whether the journal has lost the attempt's command, so that only the number of its run is known. */
export const isKnownOnlyToHost = ({ command }: Attempt): boolean => command.endsWith("/");

/** Whether the node may have some of the change from this attempt's job. */
export const isApplied = ({ isUndo, result, repairedBy }: Attempt): boolean =>
  !(isUndo && result === "done") && repairedBy === undefined;

/** Lists the attempts of a job that may have left some of its change on a node. */
export const listApplied = (changes: TaskChanges = [], jobId = ""): NodeChange[] =>
  listAttempts(changes.filter((change) => change.job === jobId)).filter(({ attempt }) => isApplied(attempt));

export const listUndoable = (changes: TaskChanges = [], jobId = ""): NodeChange[] =>
  listApplied(changes, jobId).filter(({ attempt }) => attempt.hasUndo);

/** Whether the job needs no further command for this task, or its undo, on the node. */
export function hasHadTask(
  changes: TaskChanges | undefined,
  jobId: string | undefined,
  { name, isUndo }: TaskAction,
  node: string,
): boolean {
  const change = changes?.find((one) => one.job === jobId && one.task === name);
  const own = findAttempt(change, node);
  if (isUndo) return !own?.hasUndo || !isApplied(own);
  const attempts = change?.scope === "cluster" ? Object.values(change.attempts) : [own];
  return attempts.some(
    (attempt) => attempt !== undefined && !attempt.isUndo && !isUnresolved(attempt) && !attempt.outdated,
  );
}

/** By node: the last time that the task or its undo ran, in any job. */
export function findLastAttempts(changes: TaskChanges = [], task = ""): Map<string, NodeChange> {
  const attempts = listAttempts(changes.filter((change) => change.task === task));
  return new Map(
    attempts.sort((a, b) => readRunNumber(a.attempt) - readRunNumber(b.attempt)).map((one) => [one.node, one]),
  );
}

/** The changes of other jobs that were made on top of this one. */
export function listNewerChanges(changes: TaskChanges, { change, node, attempt }: NodeChange): TaskChange[] {
  return changes.filter((other) => {
    if (other.job === change.job) return false;
    const isOfOneNode = other.scope === "node" && change.scope === "node";
    const overlapping = isOfOneNode ? [findAttempt(other, node)] : Object.values(other.attempts);
    return overlapping.some((one) => one && one.place > attempt.place && isApplied(one));
  });
}
