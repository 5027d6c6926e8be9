/** The observations that a run may act on: requested after the last result in its journal, and recent. */
import type { ObservationReader } from "../../observations/observation-reader.ts";
import { freshObservations } from "../../observations/observation-store.ts";
import type { Run } from "../model/run.ts";
import { maxObservationAge } from "./deadlines.ts";
import type { DecisionInput } from "./decision.ts";

/**
 * Returns a reader of the observations whose token is at least `watermark`. With 0, it accepts any live observation that is recent enough.
 */
export function currentObservations(run: Run, input: DecisionInput, watermark = run.watermark): ObservationReader {
  const maxAgeMs = maxObservationAge(input.speed);
  return freshObservations(input.observations, run.cluster.name, {
    watermark,
    maxAgeMs,
    now: input.now,
    digest: input.definition.digest,
  });
}
