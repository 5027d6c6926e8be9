/** The requests that start work, and a run as callers see it. */
import type { Definition } from "../../shared/definition/schema.ts";
import type { Verb } from "../../shared/verbs.ts";
import type { GivenApproval } from "../cluster/approvals/approval.ts";
import type { ClusterRecord, PlanOptions } from "../cluster/plan/plan-types.ts";
import type { Run } from "../cluster/run/model/run.ts";
import type { ParentJob } from "../cluster/run/model/run-events.ts";

export interface RunRecord {
  readonly run: Run;
  /** The sentence of the newest decision: what is being done or waited for. */
  readonly sentence: string;
  readonly definition: Definition;
  /** In a rehearsal, how many times faster than real time the hosts run. Default 1. */
  readonly speed?: number;
  /** When a node that the run waits for last showed progress, by the clock of the observations. Missing if no node reports progress. */
  readonly movedAt?: number | undefined;
  /** The version changes of the run's cluster. They decide whether an undo is offered. */
  readonly versionChanges?: ClusterRecord["versionChanges"];
}

export interface StartRunRequest {
  readonly cluster: string;
  readonly verb: Verb;
  readonly options: PlanOptions;
  /** Refuses to start unless the plan still has this id. Empty: any plan. */
  readonly pin: string;
  readonly who: string;
  readonly reason: string;
  readonly ticket: string;
  readonly onPause: "ask" | "abort";
  /** Chosen by the caller. A repeated request with the same key returns what the first request started. */
  readonly key?: string;
  /** The job that this run is a step of, if any. Its approval counts for the run. */
  readonly parentJob?: ParentJob;
  /** The second person's approval as the caller states it, if the cluster needs one. It is checked when the run starts. */
  readonly approval?: GivenApproval;
}

export interface StartJobRequest extends Omit<StartRunRequest, "cluster" | "parentJob"> {
  readonly clusters: readonly string[];
}

/** An operator's declaration that a host is dead for good. */
export interface HostDeadRequest {
  readonly host: string;
  readonly who: string;
  readonly reason: string;
}
