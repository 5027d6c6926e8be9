/** What the history is told about the fleet at one moment. */
import type { Attention } from "../../../shared/wire/generated/muster/controller/v1/Attention.ts";

export interface FleetView {
  /** Milliseconds since 1970. */
  readonly wallMs: number;
  /** For how long this controller has led and listened to the agents without a break, by a monotonic clock. */
  readonly watchedMs: number;
  /** All present problems, including muted ones. */
  readonly problems: readonly ViewedProblem[];
  readonly clusters: ReadonlyMap<string, ViewedCluster>;
  /** The boot id of each host that has an agent. Empty if it is not known now. */
  readonly boots: ReadonlyMap<string, string>;
  /** The open jobs and the last that have ended, without their runs. It is the same array until one of them changes. */
  readonly jobs: readonly ViewedJob[];
  isRemoved(cluster: string): boolean;
}

export type ViewedProblem = Readonly<
  Pick<Attention, "cluster" | "reason" | "name" | "severity" | "subjects" | "message" | "sinceMs" | "mute">
>;

export interface ViewedCluster {
  /** The node that leads. Empty if none is seen. */
  readonly leader: string;
  /** Whether the cluster serves: "yes", "no" or "unknown". */
  readonly serving: string;
  /** Whether a job is working on the cluster. */
  readonly isInJob: boolean;
  readonly nodes: readonly ViewedNode[];
}

export interface ViewedNode {
  readonly name: string;
  readonly host: string;
  readonly isUnknown: boolean;
  /** Whether the node's agent does not report, or was not heard yet. */
  readonly isSilent: boolean;
  /** Empty if the version is not known now. */
  readonly version: string;
}

export interface ViewedJob {
  readonly id: string;
  readonly verb: string;
  readonly clusters: readonly string[];
  readonly who: string;
  readonly reason: string;
  readonly ticket: string;
  readonly state: string;
  /** Empty until the job has ended. */
  readonly verdict: string;
  readonly startedMs: number;
  /** Null while the job is open. */
  readonly endedMs: number | null;
}
