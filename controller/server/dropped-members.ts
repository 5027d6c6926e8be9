/** Finds the members that a new cluster file drops, and that must still count at the next start. */

import type { ClusterNode } from "../../shared/cluster/cluster.ts";
import type { ListedMember } from "../cluster/observations/layout/read-layout.ts";
import { latestObservations } from "../cluster/observations/observation-store.ts";
import { nodeStateNow } from "../cluster/plan/node-states.ts";
import { listDroppedMembers } from "../cluster/plan/walk/members.ts";
import type { KnownCluster } from "../store/cluster-registry.ts";
import type { OrchestratorParts } from "./orchestrator-parts.ts";

/**
 * Lists the members that the new cluster file `next` drops, except for nodes that were entered by mistake. A node
 * counts as a mistake if it was added to the file after the cluster was stopped and its state is unknown, because the
 * cluster has never relied on such a node.
 */
export async function listDroppedRealMembers(
  { store, clusters, runs, observations, clock }: OrchestratorParts,
  next: KnownCluster,
): Promise<ListedMember[]> {
  const earlier = clusters.known.get(next.cluster.name);
  const dropped = listDroppedMembers(earlier?.cluster, next);
  const { name } = next.cluster;
  if (!earlier || dropped.length === 0) return dropped;
  // A mistake can be recognised only in a stopped cluster, by comparing with the nodes that it had at its stop.
  if (!store.state.clusterRecords.get(name)?.isStoppedOnPurpose) return dropped;
  const lastStop = runs.all(name).find(({ verb }) => verb === "stop" || verb === "restart");
  if (!lastStop) return dropped;
  const { cluster: clusterAtStop, plan } = (await runs.get(lastStop.id)).run;
  // If the file lacked members at the stop, a node that was added later may be one of them.
  if (plan.undeclared?.length) return dropped;
  const { cluster, definition } = earlier;
  const readObservation = latestObservations(observations, cluster.name, clock.now(), definition);
  const wasMember = (node: ClusterNode): boolean =>
    clusterAtStop.nodes.some(({ host, port }) => host === node.host && port === node.port) ||
    nodeStateNow({ cluster, definition, readObservation, baseline: plan.baseline }, node).isNow !== "unknown";
  return listDroppedMembers({ ...cluster, nodes: cluster.nodes.filter(wasMember) }, next);
}
