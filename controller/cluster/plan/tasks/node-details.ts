/** Reads what a task is told of its node: its id, port and data folder. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { hasTasks, type NodeDetails, selectNodeDetails } from "../../../../shared/tasks.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { readValue } from "../phases/given-values.ts";
import type { Plan, PlanRequest } from "../plan-types.ts";

export function readNodeDetails(snapshot: ClusterSnapshot, node: ClusterNode): NodeDetails {
  const read = Object.entries(snapshot.definition.tellsTasks ?? {}).flatMap(([name, source]) => {
    const result = source === undefined ? null : readValue({ snapshot, scope: {} }, node, source);
    return result?.known ? [[name, String(result.value)]] : [];
  });
  return selectNodeDetails({ id: node.id, port: String(node.port), ...Object.fromEntries(read) });
}

/** Records each node's details for its tasks. They are read when the plan is made, because a stopped node may not report them. */
export function recordNodeDetails(snapshot: ClusterSnapshot, { options }: PlanRequest): Pick<Plan, "nodeDetails"> {
  if (!hasTasks(options)) return {};
  const details = snapshot.cluster.nodes.map((node) => [node.name, readNodeDetails(snapshot, node)]);
  return { nodeDetails: Object.fromEntries(details) };
}
