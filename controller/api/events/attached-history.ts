/** Lets the API find the history of an orchestrator, which itself knows nothing of it. */
import type { History } from "../../runtime/history/history.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

const histories = new WeakMap<OrchestratorApi, History>();

export function attachHistory(orchestrator: OrchestratorApi, history: History): void {
  histories.set(orchestrator, history);
}

export const findHistory = (orchestrator: OrchestratorApi): History | undefined => histories.get(orchestrator);

/**
 * When a problem began according to the history, in milliseconds since 1970. Undefined unless it is open there. It outlasts restarts and
 * takeovers, works on a standby, and costs one lookup in memory.
 */
export const findProblemStart = (
  orchestrator: OrchestratorApi,
  { cluster, reason, name }: Readonly<Record<"cluster" | "reason" | "name", string>>,
): number | undefined => findHistory(orchestrator)?.findProblemStart(cluster, reason, name);
