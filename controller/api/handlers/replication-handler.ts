/** Answers the calls about the controllers' group. Every controller does, without NATS and without a leader. */
import { MusterError } from "../../../shared/errors.ts";
import { unary } from "../../../shared/grpc/handlers.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import type { Peers } from "../../runtime/replication/peers.ts";
import { replicate } from "../../runtime/replication/replicate.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

export function createReplicationCalls(
  peers: Peers | null,
  getOrchestrator: () => OrchestratorApi | null,
): Pick<FleetHandlers, "Replicate" | "ExchangeReports"> {
  const requirePeers = (): Peers => {
    if (peers) return peers;
    throw new MusterError("bad-input", "a rehearsal has no group of controllers");
  };
  const logError = (err: unknown): void => peers?.log.warn({ err }, "a call about the NATS group failed");
  return {
    Replicate: unary(
      (request) => replicate(requirePeers(), request, getOrchestrator()?.listMovingRuns() ?? []),
      logError,
    ),
    ExchangeReports: unary((request) => requirePeers().answer(request), logError),
  };
}
