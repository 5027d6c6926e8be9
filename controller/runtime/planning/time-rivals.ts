/**
 * Tracks since when two groups of a cluster's nodes have both taken writes. The alarm and the cluster record count from the same moment, so
 * no alarm goes unrecorded.
 */

import { listRivalWriters } from "../../cluster/plan/checks/two-leaders.ts";
import type { ClusterSnapshot } from "../../cluster/plan/node-states.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";

/** By cluster: when two writing groups were first seen. A new controller or cluster file restarts the timer. */
const firstSeen = new WeakMap<KnownCluster, number>();

/** Updates the timer from the newest observations, and returns since when two groups have taken writes. Undefined if they do not. */
export function timeRivals(known: KnownCluster, snapshot: ClusterSnapshot, nowMs: number): number | undefined {
  if (listRivalWriters(snapshot).length === 0) firstSeen.delete(known);
  else if (!firstSeen.has(known)) firstSeen.set(known, nowMs);
  return firstSeen.get(known);
}
