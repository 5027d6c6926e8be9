/** Lets a person close a rivalry: the entry in a cluster record that says that two nodes were leaders at the same time. */

import type { Clock } from "../../shared/clock.ts";
import { MusterError } from "../../shared/errors.ts";
import { latestObservations, type ObservationStore } from "../cluster/observations/observation-store.ts";
import { listRivalWriters } from "../cluster/plan/checks/two-leaders.ts";
import { describeUnfinished } from "../cluster/plan/unfinished/describe-unfinished.ts";
import { type ClosedChange, findRivalry } from "../cluster/plan/unfinished/unfinished.ts";
import type { ClusterRegistry } from "../store/cluster-registry.ts";
import type { EventStore } from "../store/event-store.ts";
import { clusterRecordLog } from "../store/projection.ts";

interface RivalryDependencies {
  readonly store: EventStore;
  readonly clusters: ClusterRegistry;
  readonly observations: ObservationStore;
  readonly clock: Clock;
  readonly announce: () => void;
}

/** Closes the cluster's rivalry. Throws not-found if it has none, and wrong-run-state while two nodes still take writes. */
export async function acceptRivalry(
  { store, clusters, observations, clock, announce }: RivalryDependencies,
  name: string,
  who: string,
  reason: string,
): Promise<ClosedChange> {
  const { cluster, definition } = clusters.get(name);
  const clusterRecord = store.state.clusterRecords.get(name);
  const one = clusterRecord && findRivalry({ cluster, clusterRecord });
  const readObservation = latestObservations(observations, name, clock.now(), definition);
  if (listRivalWriters({ cluster, definition, readObservation, baseline: clusterRecord?.baseline ?? {} }).length > 0)
    throw new MusterError("wrong-run-state", `two nodes of ${name} still take writes; stop one of them first`);
  if (!one) throw new MusterError("not-found", `${name} has no two leaders on record`);
  await store.write(clusterRecordLog(name), {
    type: "rivals-accepted",
    atMs: clock.wall(),
    ignorable: true,
    who,
    reason,
  });
  announce();
  return { job: one.job, kind: one.kind, nodes: one.nodes, message: describeUnfinished(one) };
}
