/** Since when two groups take writes. The alarm and the record count from the same moment, so no alarm goes unrecorded. */

import { listRivalWriters } from "../../cluster/plan/checks/two-leaders.ts";
import type { ClusterSnapshot } from "../../cluster/plan/node-states.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";

/** A new controller, or a new file, begins to count again. */
const firstSeen = new WeakMap<KnownCluster, number>();

/** Notes what the newest observations show. Undefined unless two groups take writes. */
export function timeRivals(known: KnownCluster, snapshot: ClusterSnapshot, nowMs: number): number | undefined {
  if (listRivalWriters(snapshot).length === 0) firstSeen.delete(known);
  else if (!firstSeen.has(known)) firstSeen.set(known, nowMs);
  return firstSeen.get(known);
}
