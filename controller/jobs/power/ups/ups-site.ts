/** What the decisions and the screens of the UPS know about the site. */

import type { PlannedNode } from "../../../cluster/plan/plan-types.ts";
import type { Unfinished } from "../../../cluster/plan/unfinished/unfinished.ts";
import type { RunSummary } from "../../../cluster/run/earlier/summarize-run.ts";
import type { Job } from "../../../store/jobs/job.ts";
import type { UpsState } from "../../../store/ups-state.ts";
import type { Battery } from "./evaluate-battery.ts";

export interface ClusterView {
  readonly name: string;
  /** Empty if its file or definition is invalid. */
  readonly nodes: readonly (Pick<PlannedNode, "node" | "isNow"> & {
    readonly isDrained: boolean;
    /** A run or job of a person has taken it down, and means to bring it back. */
    readonly isDownForWork?: boolean;
    /** The unfinished change that forbids its start. */
    readonly startBlocker?: Unfinished;
    /** A start of the others without it could not finish, or could lose data. */
    readonly isNeeded?: boolean;
    /** Its host was powered on or has booted after the last run, and the node is not seen yet: it may have started at boot. */
    readonly isBooting?: boolean;
  })[];
  /** The requirements that a start relaxes for nodes that stay down. The definition limits how many may be missing. */
  readonly allowances?: readonly string[];
  /** The clusters that it needs, directly or not. */
  readonly needs?: readonly string[];
  /** Those of them that are stopped. */
  readonly missingNeeds?: readonly string[];
  /** Only if its definition can stop nodes that run without a leader. */
  readonly lastLeader?: string | undefined;
  /** Newest first. */
  readonly runs: readonly RunSummary[];
  /** Since the last event of the newest run. */
  readonly sinceRunMs: number;
  /** The verb of the job or run that a person has under way there. */
  readonly intent: string | null;
}

export interface Site extends Battery {
  readonly state: UpsState;
  /** Those that the UPS feeds. */
  readonly clusters: readonly ClusterView[];
  /** Newest first. */
  readonly jobs: readonly Job[];
  /** Since the power source last changed, or since this controller began to lead. */
  readonly unchangedMs: number;
}
