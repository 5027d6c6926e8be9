/** Writes to the journal which groups of nodes (rivals) have taken writes independently of each other, and what becomes of them. */

import { isDeepStrictEqual } from "node:util";
import { latestObservations } from "../../cluster/observations/observation-store.ts";
import type { ClusterSnapshot } from "../../cluster/plan/node-states.ts";
import type { RecordedNode, Sides } from "../../cluster/plan/unfinished/rivalry.ts";
import { sightRivals } from "../../cluster/plan/unfinished/update-rivalry.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";
import { clusterRecordLog } from "../../store/projection.ts";
import type { BindingRecorderDependencies } from "./binding-recorder.ts";
import { timeRivals } from "./time-rivals.ts";

/** By cluster: the rivals that are seen but not yet recorded, and since when. A new controller or cluster file restarts the timer. */
const pending = new WeakMap<KnownCluster, { readonly sides: Sides<RecordedNode>; readonly sinceMs: number }>();

export async function recordRivalry(
  { store, runs, observations, clock }: BindingRecorderDependencies,
  known: KnownCluster,
  snapshot: ClusterSnapshot,
): Promise<void> {
  const { name } = known.cluster;
  const { rivalry } = store.state.clusterRecords.get(name) ?? {};
  const open = runs.openOf(name);
  const isStopping = open?.status.is === "running" && open.plan.phases.some(({ part }) => part === "stop");
  const readObservation = latestObservations(observations, name, clock.now(), known.definition);
  const rivalsSinceMs = timeRivals(known, { ...snapshot, readObservation }, clock.now());
  const seen = sightRivals(snapshot, rivalry, isStopping);
  if (!seen || isDeepStrictEqual(seen.sides, { rivals: rivalry?.rivals, kept: rivalry?.kept })) {
    pending.delete(known);
    return;
  }
  const { sides, isLive, hasLasted } = seen;
  const earlier = pending.get(known);
  const sinceMs = earlier && isDeepStrictEqual(earlier.sides, sides) ? earlier.sinceMs : clock.now();
  pending.set(known, { sides, sinceMs });
  // The alarm's timer does not restart when a side gains or loses a node.
  const isNewAlarm = isLive && rivalry?.kept.length !== 0;
  if (!hasLasted(clock.now() - (isNewAlarm ? (rivalsSinceMs ?? sinceMs) : sinceMs))) return;
  const type = isLive ? "rivals-seen" : "rivals-changed";
  await store.write(clusterRecordLog(name), { type, atMs: clock.wall(), ignorable: true, ...sides });
}
