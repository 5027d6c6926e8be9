/** Everything that the model of health reads about one cluster. */
import type { Definition } from "../../shared/definition/schema.ts";
import type { AgentPresence } from "../cluster/observations/agent-presence.ts";
import type { ObservedBinding } from "../cluster/observations/bindings.ts";
import type { ObservationStore } from "../cluster/observations/observation-store.ts";
import type { RefusedLogin } from "../cluster/plan/checks/refused-logins.ts";
import type { ClusterSnapshot, ClusterState } from "../cluster/plan/node-states.ts";
import type { PendingRestart } from "../cluster/plan/pending-restart.ts";
import type { PlannedNode } from "../cluster/plan/plan-types.ts";
import type { RecordedCluster } from "../cluster/plan/unfinished/unfinished.ts";
import type { RunSummary } from "../cluster/run/earlier/summarize-run.ts";
import type { Run } from "../cluster/run/model/run.ts";
import type { DesiredState } from "../store/desired-state/desired-state.ts";
import type { Job } from "../store/jobs/job.ts";
import type { AutostartStatus } from "./autostart-status.ts";

/** The one view of a node, which the status, the list of nodes and the metrics all show. */
export interface CurrentNode extends PlannedNode {
  readonly restart: PendingRestart;
  readonly mayComeUp: boolean;
  /** Whether the node is stopped, but not cleanly. */
  readonly hasFailed: boolean;
  readonly refusedLogin: RefusedLogin | undefined;
}

/** A node that was seen starting, and has not been up since. */
export interface Starting {
  readonly forMs: number;
  /** After this long, the node needs a person. */
  readonly limitMs: number;
}

export const isOnItsWayUp = (starting: Starting | undefined): boolean =>
  starting !== undefined && starting.forMs < starting.limitMs;

/** Something that is down on purpose. */
export interface Shutdown {
  readonly who: string;
  /** Empty if the job is no longer remembered. */
  readonly job: string;
  readonly sinceMs: number;
}

export interface ClusterView extends RecordedCluster {
  readonly definition: Definition;
  readonly snapshot: ClusterSnapshot;
  /** In the order of the cluster file. */
  readonly nodes: readonly CurrentNode[];
  readonly state: ClusterState;
  readonly starting: ReadonlyMap<string, Starting>;
  /** How long two nodes have been seen to take writes apart from each other. Null if they are not. */
  readonly rivalsForMs: number | null;
  readonly leader: string | null;
  readonly bindings: Readonly<Record<string, ObservedBinding>>;
  readonly open: { readonly run: Run; readonly definition: Definition } | null;
  /** What continues on the hosts although the open run is paused, in sentences. */
  readonly ongoingWork: string;
  readonly autostart: AutostartStatus | null;
  readonly desiredState: DesiredState;
  /** The runs that are remembered, newest first. */
  readonly listRuns: () => readonly RunSummary[];
  readonly findJob: (id: string) => Job | undefined;
  /** The hosts of the cluster's nodes. */
  readonly hosts: ReadonlyMap<string, AgentPresence>;
  /** The cluster's hosts that Muster has switched off. */
  readonly hostsOff: ReadonlyMap<string, Shutdown>;
  readonly observations: ObservationStore;
  /** The present time, by the monotonic clock of the observations. */
  readonly now: number;
  readonly wallMs: number;
}

/** The most names that a message shows. More do not help, and the problem's command lists all. */
const NAMES_SHOWN = 5;

export function listSome(items: readonly string[], between = ", "): string {
  const shown = items.slice(0, NAMES_SHOWN).join(between);
  return items.length > NAMES_SHOWN ? `${shown}${between}and ${items.length - NAMES_SHOWN} more` : shown;
}
