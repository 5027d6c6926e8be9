/** What autostart knows of a cluster when it decides. */

import type { PlannedNode, Refusal } from "../../../cluster/plan/plan-types.ts";
import type { Unfinished } from "../../../cluster/plan/unfinished/unfinished.ts";
import type { RunSummary } from "../../../cluster/run/earlier/summarize-run.ts";
import type { BootRecord, DesiredState } from "../../../store/desired-state/desired-state.ts";
import type { Job } from "../../../store/jobs/job.ts";

export interface NodeView extends Pick<PlannedNode, "node" | "host" | "isNow"> {
  /** Those of its roles that every cluster must have. */
  readonly roles: readonly string[];
  /** Null unless its agent is heard. `isNow` rests on observations of this boot alone. */
  readonly boot: string | null;
  /** Its host is drained, and no job has released it; or it is down and has a `hold`. `isReturning`: the host's return has begun. */
  readonly isDrained: boolean;
  readonly isReturning: boolean;
  /** Its host is silent, and the cluster has run on without it. Never set where a silent host may have the newest data. */
  readonly isSpared?: boolean;
  /** The unfinished change that forbids its start. */
  readonly hold?: Unfinished;
  /** `personsJob` could give it up. */
  readonly isReleasable: boolean;
  /** Since it was first seen in this state: until now, and until its newest observation. */
  readonly sinceMs: number;
  readonly seenForMs: number;
}

export interface AutostartView {
  readonly cluster: string;
  readonly intents: DesiredState;
  /** The part of `intents` that may be started. */
  readonly record: BootRecord;
  readonly nodes: readonly NodeView[];
  /** The nodes that the cluster is known to have run without. */
  readonly ranWithout: readonly string[];
  /** The open or last run. */
  readonly run: RunSummary | null;
  /** That run has switched something off, such as a leaf's attachment, and not restored it. */
  readonly hasDebts: boolean;
  /** A server is still drained in a proxy whose host answers, and a start could try to put it back. */
  readonly owesProxy: boolean;
  /** The open job that has the cluster. */
  readonly job: { readonly id: string; readonly isOwn: boolean } | null;
  /** A person's open job that would give way after a reboot. */
  readonly personsJob: Job | null;
  /** What the UPS makes a start wait for. */
  readonly power: string | null;
  /** The UPS is stopping the site, or has stopped it. */
  readonly isPowerFailing: boolean;
  /** The last run that agents report but the journal lost. It may have been a stop. Null once the boot record has been reset. */
  readonly lostRun: number | null;
  /** The clusters that it needs, and that a run or autostart is still bringing up. */
  readonly awaited: readonly string[];
  /** Of the last plan for these nodes. */
  readonly refused: readonly Refusal[];
  /** If that refusal lasts, autostart goes on by itself, with a stop of the nodes that run without a leader. */
  readonly isStopAhead?: boolean;
  /** For how long the start has been refused, or has waited for silent hosts. */
  readonly stuckForMs: number;
  readonly wallMs: number;
}
