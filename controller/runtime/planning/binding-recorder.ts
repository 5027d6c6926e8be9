/** Writes to the journal which node has each binding, such as that of the leader, when observations outside a run show a change. */

import type { Clock } from "../../../shared/clock.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { candidates, resolveBinding } from "../../cluster/observations/bindings.ts";
import type { ObservationReader } from "../../cluster/observations/observation-reader.ts";
import { latestObservations, type ObservationStore } from "../../cluster/observations/observation-store.ts";
import { evaluateState, goalOf, isSeenFalse } from "../../cluster/plan/node-states.ts";
import type { ClusterRecord, RecordedBinding } from "../../cluster/plan/plan-types.ts";
import type { ClusterRecordEvent } from "../../cluster/run/model/cluster-record.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import type { EventStore } from "../../store/event-store.ts";
import { clusterRecordLog } from "../../store/projection.ts";
import type { RunRegistry } from "../run-registry.ts";

export interface BindingRecorderDependencies {
  readonly store: EventStore;
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly observations: ObservationStore;
  readonly readClusterRecord: (cluster: string) => ClusterRecord;
  readonly clock: Clock;
}

export class BindingRecorder {
  readonly #dependencies: BindingRecorderDependencies;
  /** By cluster and binding: when the bound node was last observed. */
  readonly #lastSeen = new Map<string, Map<string, number>>();

  constructor(dependencies: BindingRecorderDependencies) {
    this.#dependencies = dependencies;
  }

  /** Records the bindings that have changed. Leaves out clusters with an open run, which records its own bindings. */
  async record(): Promise<void> {
    const { store, clusters, runs, observations, readClusterRecord, clock } = this.#dependencies;
    for (const { cluster, definition } of clusters.known.values()) {
      const { name } = cluster;
      if (runs.openOf(name)) continue;
      // Observations from before the end of the last run say nothing about now.
      const watermark = runs.last(name)?.watermark ?? 0;
      const readObservation = latestObservations(observations, name, clock.now(), {
        watermark,
        digest: definition.digest,
      });
      const lastSeen = this.#lastSeen.get(name) ?? new Map<string, number>();
      this.#lastSeen.set(name, lastSeen);
      const changes = bindingChanges(
        cluster,
        definition,
        readClusterRecord(name),
        readObservation,
        clock.wall(),
        lastSeen,
      );
      for (const event of changes) await store.write(clusterRecordLog(name), event);
    }
  }
}

/**
 * Records a binding again after this time even if it did not change. One event a day per binding keeps the journal
 * short.
 */
const RECORDED_AGAIN_MS = 24 * 3_600_000;
/**
 * When a binding is no longer observed, its last observation is recorded only if it is this much newer than the recorded one, so that a
 * flaky listing writes little.
 */
const LAST_SEEN_WORTH_MS = 10 * 60_000;

/**
 * Decides which changes of bindings to record outside a run, and when each was last observed. Pure.
 * `lastSeen`: by binding, when this controller last observed the recorded value. Updated here.
 */
export function bindingChanges(
  cluster: Cluster,
  definition: Definition,
  clusterRecord: ClusterRecord,
  readObservation: ObservationReader,
  atMs: number,
  lastSeen: Map<string, number> = new Map(),
): ClusterRecordEvent[] {
  return Object.entries(definition.bindings).flatMap(([binding, declared]): ClusterRecordEvent[] => {
    const known = clusterRecord.bindings[binding];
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
      const snapshot = { cluster, definition, readObservation, baseline: clusterRecord.baseline };
      return isSeenFalse(evaluateState(snapshot, node, stopped));
    });
    return up ? [{ type: "fact-doubted", atMs, binding, node: up.name }] : [];
  });
}

const stillSeenAt = ({ binding, node, identity, detail }: RecordedBinding, atMs: number): ClusterRecordEvent => ({
  type: "fact-seen",
  atMs,
  binding,
  node,
  identity,
  detail,
});
