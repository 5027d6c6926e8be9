/** Finds the nodes that a start may leave out only as long as they stay detached from their cluster. Pure. */

import { type ClusterNode, findNode } from "../../../../shared/cluster/cluster.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import type { ClusterRecord } from "../plan-types.ts";
import { arrangeCluster, isNeededAtStart } from "../walk/members.ts";
import { listUnfinished } from "./unfinished.ts";

interface ReleasedNode {
  readonly node: ClusterNode;
  /** What the cluster is owed for this node. */
  readonly what: string;
  /** The action that has detached the node, and the condition that holds while it is detached. */
  readonly action: string;
  readonly goal: string;
}

export function listReleasedNodes(snapshot: ClusterSnapshot, clusterRecord: ClusterRecord): ReleasedNode[] {
  const { cluster, definition } = snapshot;
  return listUnfinished({ cluster, clusterRecord }, { kind: "debt" }).flatMap(({ debt }) => {
    const node = findNode(cluster, debt.node);
    if (!node || debt.unconfirmed || !isNeededAtStart(arrangeCluster(snapshot), node)) return [];
    const [action, cause] = Object.entries(definition.actions).find(([, { owes }]) => owes?.what === debt.what) ?? [];
    return action && cause?.goal ? { node, what: debt.what, action, goal: cause.goal } : [];
  });
}
