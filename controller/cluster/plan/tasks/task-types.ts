/** What plans, runs and the cluster record store about tasks. */

import type { HookPoint, TaskAction } from "../../../../shared/tasks.ts";
import type { HostTask } from "../../../../shared/wire/generated/muster/agent/v1/HostTask.ts";

export interface RequestedTask extends TaskAction {
  /** When the task runs. An undo has the moment of the task that it undoes. */
  readonly moment: HookPoint;
}

export interface PlannedTask extends RequestedTask {
  /** Set for an undo that runs beside the undo of a vendor's tool (`--by-task`). Muster then keeps no node stopped. */
  readonly precedesTool?: true;
  readonly isOnce: boolean;
  /** Nodes whose hosts have the same command share an entry. */
  readonly commands: readonly TaskCommand[];
}

export interface TaskCommand {
  readonly nodes: readonly string[];
  readonly argv: readonly string[];
  readonly user: string;
  readonly digest: string;
  readonly withinMs: number;
  readonly hasUndo: boolean;
  /** The digest of the task's undo. Missing if it has none, or if the digest is not known. */
  readonly undoDigest?: string;
  /** The task starts its node's server itself. */
  readonly startsServer?: true;
  /** The task runs in a login shell of its user. */
  readonly login?: true;
}

/** What a job tells each of its runs. */
export interface TaskJob {
  readonly job: string;
  /** The tasks as the job's plan has shown them. */
  readonly approved: readonly PlannedTask[];
  /** No other run of this cluster follows. */
  readonly isLast: boolean;
  /** The nodes that the whole job takes down, and those of them on hosts that a person has skipped. */
  readonly nodes?: readonly string[];
  readonly skipped?: readonly string[];
}

export type TaskAnswer = Partial<HostTask> & Pick<HostTask, "problem">;
export type AskHost = (host: string, action: string) => TaskAnswer;
