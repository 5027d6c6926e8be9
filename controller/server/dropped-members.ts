/** Finds the members that a new cluster file drops, and that must still count at the next start. */

import type { ClusterNode } from "../../shared/cluster/cluster.ts";
import type { ListedMember } from "../cluster/observations/layout/read-layout.ts";
import { latestObservations } from "../cluster/observations/observation-store.ts";
import { nodeStateNow } from "../cluster/plan/node-states.ts";
import { listDroppedMembers } from "../cluster/plan/walk/members.ts";
import type { KnownCluster } from "../store/cluster-registry.ts";
import type { OrchestratorParts } from "./orchestrator-parts.ts";

/** A node that entered the file after the stop, and that no agent has found, was a slip: the cluster has never counted on it. */
export async function listDroppedRealMembers(
  { store, clusters, runs, observations, clock }: OrchestratorParts,
  next: KnownCluster,
): Promise<ListedMember[]> {
  const earlier = clusters.known.get(next.cluster.name);
  const dropped = listDroppedMembers(earlier?.cluster, next);
  const { name } = next.cluster;
  if (!earlier || dropped.length === 0 || !store.state.clusterRecords.get(name)?.isStoppedOnPurpose) return dropped;
  const last = runs.all(name).find(({ verb }) => verb === "stop" || verb === "restart");
  if (!last) return dropped;
  const { cluster: atStop, plan } = (await runs.get(last.id)).run;
  if (plan.undeclared?.length) return dropped;
  const { cluster, definition } = earlier;
  const readObservation = latestObservations(observations, cluster.name, clock.now(), definition);
  const wasMember = (node: ClusterNode): boolean =>
    atStop.nodes.some(({ host, port }) => host === node.host && port === node.port) ||
    nodeStateNow({ cluster, definition, readObservation, baseline: plan.baseline }, node).isNow !== "unknown";
  return listDroppedMembers({ ...cluster, nodes: cluster.nodes.filter(wasMember) }, next);
}
