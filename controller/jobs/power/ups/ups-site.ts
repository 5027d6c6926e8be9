/** Types for what the decisions and reports about the UPS know of the site: its power, clusters and jobs. */

import type { PlannedNode } from "../../../cluster/plan/plan-types.ts";
import type { Unfinished } from "../../../cluster/plan/unfinished/unfinished.ts";
import type { RunSummary } from "../../../cluster/run/earlier/summarize-run.ts";
import type { Job } from "../../../store/jobs/job.ts";
import type { UpsState } from "../../../store/ups-state.ts";
import type { Battery } from "./evaluate-battery.ts";

export interface ClusterView {
  readonly name: string;
  /** Empty if the cluster's file or definition is invalid. */
  readonly nodes: readonly (Pick<PlannedNode, "node" | "isNow"> & {
    readonly isDrained: boolean;
    /** A person's run or job has taken the node down, and means to bring it back. */
    readonly isDownForWork?: boolean;
    /** The unfinished change that forbids the node's start. */
    readonly startBlocker?: Unfinished;
    /** A start of the other nodes without this one could not finish, or could lose data. */
    readonly isNeeded?: boolean;
    /** Its host was powered on or has booted after the last run, and the node is not seen yet: it may have started at boot. */
    readonly isBooting?: boolean;
  })[];
  /** The requirements that a start relaxes for nodes that stay down. The definition limits how many may be missing. */
  readonly allowances?: readonly string[];
  /** The clusters that this one needs, directly or not. */
  readonly needs?: readonly string[];
  /** The clusters in `needs` that are stopped. */
  readonly missingNeeds?: readonly string[];
  /** The node last seen as leader. Set only if the definition can stop nodes that run without a leader. */
  readonly lastLeader?: string | undefined;
  /** Newest first. */
  readonly runs: readonly RunSummary[];
  /** The time since the last event of the newest run. */
  readonly sinceRunMs: number;
  /** The verb of the job or run that a person has under way in this cluster. Null if there is none. */
  readonly intent: string | null;
}

export interface Site extends Battery {
  readonly state: UpsState;
  /** The clusters that the UPS feeds. */
  readonly clusters: readonly ClusterView[];
  /** Newest first. */
  readonly jobs: readonly Job[];
  /** The time since the power source last changed, or since this controller began to lead. */
  readonly unchangedMs: number;
}
