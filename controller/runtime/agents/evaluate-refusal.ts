/**
 * Evaluates whether an agent's refusal of an epoch means that another controller has led since. Then this controller must stop, and starts
 * again with a higher epoch. One agent with an impossible epoch, or one that has not reported its epoch, must not stop the controller of
 * all the others, so it counts as unavailable.
 */
import { MusterError } from "../../../shared/errors.ts";
import { ignoredEpoch } from "../../cluster/observations/highest-epoch.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";

export function evaluateRefusal(
  observations: ObservationStore,
  host: string,
  refusal: MusterError,
  controller: { readonly name: string; readonly epoch: number },
): MusterError {
  if (refusal.code !== "stale-epoch") return refusal;
  const received = observations.agents.get(host);
  // The next leader could not start above an epoch that nobody has reported.
  if (!received || received.retained)
    return new MusterError("agent-away", `${host} obeys a later epoch and has not reported it: ${refusal.message}`);
  const ignored = ignoredEpoch(observations, host, controller);
  return ignored ? new MusterError("agent-away", `${host} ${ignored}`) : refusal;
}
