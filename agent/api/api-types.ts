/**
 * What the gRPC service needs from the rest of the agent.
 */
import type { FenceToken } from "../commands/fence.ts";
import type { NodeRef } from "../node-ref.ts";

/** Requests probes and returns once the token is recorded; observations travel over the bus. */
export interface ProbeService {
  request(request: ProbeRequest): ProbeReceipt;
}

export interface ProbeRequest {
  /** Observations of probes that start from now on carry at least this token. */
  readonly token: number;
  /** The fence of the call. */
  readonly asker: Pick<FenceToken, "journal" | "controller">;
  readonly looks: readonly {
    readonly node: NodeRef /** Empty: all that apply to its roles. */;
    readonly probes: readonly string[];
  }[];
  /** Heartbeat interval for these nodes from now on, in milliseconds; 0 keeps the current one. */
  readonly beatMs: number;
  /** Also publish raw outputs. */
  readonly raw: boolean;
  /** The nodes are provisional: they are not stored and not probed periodically. */
  readonly once: boolean;
  /** Probe these nodes as at a heartbeat: probes that load the product do not run, and resting ones rest. */
  readonly light?: boolean;
  /** Intrusive probes may run. */
  readonly forStart?: boolean;
  /** Removed clusters, whose nodes are no longer probed. */
  readonly forget?: string[];
  readonly watch?: WatchRequest | null;
}

/** Replaces the probes that are repeated for a cluster. */
export interface WatchRequest {
  readonly cluster: string;
  readonly looks: readonly { readonly node: NodeRef; readonly probes: readonly string[] }[];
  /** The watch ends after this time. */
  readonly forMs: number;
  /** The shortest interval. */
  readonly atLeastMs: number;
}

/** The agent's instance, so that the caller knows whose observations to wait for. */
export interface ProbeReceipt {
  readonly boot: string;
  readonly start: string;
  readonly token: number;
}

/** How this agent identifies itself to controllers. */
export interface AgentIdentity {
  readonly host: string;
  readonly version: string;
  readonly boot: string;
  readonly start: string;
  /** Digest of each definition, by product. */
  readonly digests: Readonly<Record<string, string>>;
  readonly runner: "systemd" | "detached";
}
