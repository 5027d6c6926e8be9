/**
 * What reporting needs from the bus and the agent.
 */
import type { Bus } from "../../shared/bus/bus.ts";

export type ReportBus = Pick<Bus, "connected" | "unavailableSince" | "publish" | "onReconnect">;

/** The fence that this agent follows, for its heartbeat. */
export interface ControllerEpoch {
  readonly journal: string;
  readonly epoch: number;
}

/** One process lifetime of the agent. Sequence numbers are comparable only within it. */
export interface AgentInstance {
  /** The kernel's boot id. */
  readonly boot: string;
  /** Random, generated at agent start. */
  readonly start: string;
}
