/** What autostart knows of a cluster when it decides. */

import type { PlannedNode, Refusal } from "../../../cluster/plan/plan-types.ts";
import type { Unfinished } from "../../../cluster/plan/unfinished/unfinished.ts";
import type { RunSummary } from "../../../cluster/run/earlier/summarize-run.ts";
import type { BootRecord, DesiredState } from "../../../store/desired-state/desired-state.ts";
import type { Job } from "../../../store/jobs/job.ts";

export interface NodeView extends Pick<PlannedNode, "node" | "host" | "isNow"> {
  /** The node's roles that every cluster of its product must have. */
  readonly roles: readonly string[];
  /** The host's boot id, or null unless its agent is heard. `isNow` is based only on observations of this boot. */
  readonly boot: string | null;
  /**
   * Whether the node's host is drained and no job has released the node, or the node is down and an unfinished change forbids its start.
   */
  readonly isDrained: boolean;
  /** Whether the return of the node's host has begun. */
  readonly isReturning: boolean;
  /** Whether its host is silent, and the cluster has run on without it. Never set where a silent host may have the newest data. */
  readonly isSpared?: boolean;
  /** The unfinished change that forbids its start. */
  readonly hold?: Unfinished;
  /** Whether `personsJob` could release the node, so that autostart may start it. */
  readonly isReleasable: boolean;
  /** How long the node has been in this state: `sinceMs` counts until now, and `seenForMs` until its newest observation. */
  readonly sinceMs: number;
  readonly seenForMs: number;
}

export interface AutostartView {
  readonly cluster: string;
  readonly intents: DesiredState;
  /** The part of `intents` that may be started. */
  readonly record: BootRecord;
  readonly nodes: readonly NodeView[];
  /** Whether the cluster is seen not to serve, although some of its nodes may be up. */
  readonly hasLostService: boolean;
  /** The nodes that the cluster is known to have run without. */
  readonly ranWithout: readonly string[];
  /** The open or last run. */
  readonly run: RunSummary | null;
  /** Whether `run` has switched something off, such as a leaf's attachment, and not restored it. */
  readonly hasDebts: boolean;
  /** Whether a server is still drained in a proxy whose host answers, so that a start could try to put it back. */
  readonly owesProxy: boolean;
  /** The open job that occupies the cluster. `isOwn` says that it is a running job of autostart. */
  readonly job: { readonly id: string; readonly isOwn: boolean } | null;
  /** A person's open job that would give way after a reboot. */
  readonly personsJob: Job | null;
  /** What the UPS makes a start wait for, or null if nothing. */
  readonly power: string | null;
  /** The UPS is stopping the site, or has stopped it. */
  readonly isPowerFailing: boolean;
  /** The last run that agents report but the journal lost. It may have been a stop. Null once the boot record has been reset. */
  readonly lostRun: number | null;
  /** The clusters that this one needs, and that a run or autostart is still bringing up. */
  readonly awaited: readonly string[];
  /** The refusals of the last plan to start these nodes. */
  readonly refused: readonly Refusal[];
  /** Whether autostart will stop the nodes that run without a leader if the refusal lasts, and so go on by itself. */
  readonly isStopAhead?: boolean;
  /** For how long the start has been refused, or has waited for silent hosts. */
  readonly stuckForMs: number;
  readonly wallMs: number;
}
