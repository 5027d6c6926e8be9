/**
 * Serves the standard health check: the server is healthy unless it waits for something, such as NATS; the Fleet service
 * only while this controller also leads.
 */
import type { Clock } from "../../shared/clock.ts";
import type { Served } from "../../shared/grpc/server.ts";
import { FLEET_SERVICE } from "../../shared/wire/fleet-client.ts";
import type { OrchestratorApi } from "../orchestrator/orchestrator-api.ts";

/** A lost lease shows within this time, well under the 3 s after which a standby takes over. */
const HEALTH_EVERY_MS = 500;

/** Updates health now and until `signal` aborts. Never rejects. */
export async function keepHealth(
  orchestrator: OrchestratorApi,
  health: Served["health"],
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const report = () => {
    const works = orchestrator.degraded() === "";
    health.setStatus("", works ? "SERVING" : "NOT_SERVING");
    health.setStatus(FLEET_SERVICE, works && orchestrator.leading().leads ? "SERVING" : "NOT_SERVING");
  };
  const stop = orchestrator.onChange(report);
  try {
    while (!signal.aborted) {
      report();
      await clock.sleep(HEALTH_EVERY_MS, signal).catch(() => {});
    }
  } finally {
    stop();
  }
}
