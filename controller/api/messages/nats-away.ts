/**
 * The message that NATS is away: since when, what still works, what to do. Agents report through NATS, so their silence
 * then says nothing.
 */
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";

/** Empty while NATS is connected. */
export function natsAway(orchestrator: Pick<OrchestratorApi, "natsAwaySince">): string {
  const since = orchestrator.natsAwaySince();
  if (since === null) return "";
  return [
    `NATS has not answered since ${new Date(since).toISOString().slice(11, 19)}Z.`,
    "Running commands continue; no new one is issued. The status shown may be out of date.",
    "Start it on its host: systemctl start muster-nats. Muster then continues automatically.",
  ].join(" ");
}
