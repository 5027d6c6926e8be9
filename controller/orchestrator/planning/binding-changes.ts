/** Decides which changes of bindings to record outside a run, and when each was last observed. Pure. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { candidates, resolveBinding } from "../../observations/bindings.ts";
import type { ObservationReader } from "../../observations/observation-reader.ts";
import { evaluateState, goalOf, isSeenFalse } from "../../plan/node-states.ts";
import type { BindingFact, Facts } from "../../plan/plan-types.ts";
import type { FactEvent } from "../../run/model/facts.ts";

/**
 * Records a binding again after this time even if it did not change. One event a day per binding keeps the journal
 * short.
 */
const RECORDED_AGAIN_MS = 24 * 3_600_000;
/**
 * When a binding is no longer observed, records its last observation if it differs by this much, so that a flaky
 * listing writes little.
 */
const LAST_SEEN_WORTH_MS = 10 * 60_000;

/** `lastSeen`: by binding, when this controller last observed the recorded value. Updated here. */
export function bindingChanges(
  cluster: Cluster,
  definition: Definition,
  facts: Facts,
  readObservation: ObservationReader,
  atMs: number,
  lastSeen: Map<string, number> = new Map(),
): FactEvent[] {
  return Object.entries(definition.bindings).flatMap(([binding, declared]): FactEvent[] => {
    const known = facts.bindings[binding];
    const seen = resolveBinding(cluster, definition, binding, readObservation);
    if (seen.is === "seen") {
      const { node, identity, detail } = seen;
      // Another identity means another database. A plan refuses it, so the recorded value stays.
      if (known?.identity && identity && known.identity !== identity) return [];
      const seenMs = atMs - (seen.ageMs ?? 0);
      lastSeen.set(binding, seenMs);
      const same =
        known?.node === node && known.identity === identity && known.detail === detail && known.standing === "seen";
      const fresh = same && seenMs - known.atMs < RECORDED_AGAIN_MS;
      return fresh ? [] : [{ type: "fact-seen", atMs: seenMs, binding, node, identity, detail }];
    }
    const until = lastSeen.get(binding);
    if (known?.standing === "seen" && until !== undefined && until - known.atMs >= LAST_SEEN_WORTH_MS)
      return [stillSeenAt(known, until)];
    if (known?.standing !== "confirmed-at-stop") return [];
    const stopped = goalOf(definition, "stop");
    const up = candidates(cluster, declared).find((node) => {
      const snapshot = { cluster, definition, readObservation, baseline: facts.baseline };
      return isSeenFalse(evaluateState(snapshot, node, stopped));
    });
    return up ? [{ type: "fact-doubted", atMs, binding, node: up.name }] : [];
  });
}

const stillSeenAt = ({ binding, node, identity, detail }: BindingFact, atMs: number): FactEvent => ({
  type: "fact-seen",
  atMs,
  binding,
  node,
  identity,
  detail,
});
