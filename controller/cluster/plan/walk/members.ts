/** The members of a cluster as the interlock sees them: who they are, their observed state, and who is proven to have left. Pure. */

import { type Cluster, findNode } from "../../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import type { MemberState } from "../../interlock/interlock.ts";
import { arrangeMembers, type ClusterOrder, findRelease, findTier, type Member } from "../../interlock/order.ts";
import { listRisksOfOvertaking } from "../../interlock/risks.ts";
import type { ListedMember } from "../../observations/layout/read-layout.ts";
import { type Debt, isDebtOf } from "../debt.ts";
import { type ClusterSnapshot, evaluateState, goalOf, isSeenFalse, moving } from "../node-states.ts";
import type { BoundNodes } from "../phases/select.ts";
import type { PlannedNode } from "../plan-types.ts";
import { findHostDrain, listUnfinished, type RecordedCluster } from "../unfinished/unfinished.ts";

interface Described {
  readonly cluster: Cluster;
  readonly definition: Definition;
}

/**
 * Arranges the members of a cluster in their stop and start order. `undeclared` lists the members that the cluster file lacks, but that the
 * product has listed or an earlier file had.
 */
export function arrangeCluster(
  { cluster, definition }: Described,
  boundNodes: BoundNodes = {},
  undeclared: readonly ListedMember[] = [],
): ClusterOrder {
  const others = undeclared.flatMap(({ name, roles = [] }) => (findNode(cluster, name) ? [] : { name, roles }));
  return arrangeMembers(definition, [...cluster.nodes, ...others], boundNodes);
}

/**
 * Reads a member's state for the interlock. A node that is neither up nor stopped may still have passed its gate, such as a leaf that has
 * recovered while its master is down.
 */
export function readMemberState(
  snapshot: ClusterSnapshot,
  order: ClusterOrder,
  { node: name, isNow }: Pick<PlannedNode, "node" | "isNow">,
): MemberState {
  const node = findNode(snapshot.cluster, name);
  if (!node) return "unknown";
  if (isNow === "up") return "up";
  if (isNow === "stopped") return "down";
  const shows = (gate: string | undefined): boolean =>
    gate !== undefined && evaluateState(snapshot, node, gate).verdict.holds === "yes";
  if (shows(findTier(order, name, "stop")?.gate)) return "down";
  if (shows(findTier(order, name, "start")?.gate) && !moving(snapshot, node, "stop")) return "up";
  const isSeen = isNow !== "unknown" || isSeenFalse(evaluateState(snapshot, node, goalOf(snapshot.definition, "stop")));
  return isSeen ? "running" : "unknown";
}

/** Whether a drain, or the node's turn in a roll, has told the cluster not to count on the node. */
export function wasReleased(known: RecordedCluster, order: ClusterOrder, name: string): boolean {
  const node = findNode(known.cluster, name);
  const release = node && findRelease(order, node);
  if (!node || !release) return false;
  const drain = findHostDrain(known, node.host);
  // The host's return may have attached the node again, although the debt is paid only at the end of that return.
  if (drain?.verb === "return") return false;
  // A debt proves nothing if it is only assumed because the journal could lack a command, or if its command may have failed.
  const isProven = ({ was, run, unconfirmed }: Debt): boolean =>
    was !== "" && !unconfirmed && run === (drain?.clusters[known.cluster.name]?.run ?? run);
  const owed = order.definition.actions[release]?.owes?.what;
  return listUnfinished(known, { kind: "debt", node: name }).some(({ debt }) => isProven(debt) && isDebtOf(debt, owed));
}

/** Whether the cluster is proven not to count on the node: it was released, or the cluster was seen to run without it. */
export const hasLeftCluster = (known: RecordedCluster, order: ClusterOrder, name: string): boolean =>
  known.clusterRecord.ranWithout?.includes(name) === true || wasReleased(known, order, name);

/** Whether a start of the others can lose data while this member stays down. */
export function isNeededAtStart(order: ClusterOrder, member: Member): boolean {
  const place = order.places.start.get(member.name);
  const later = place === undefined ? [] : order.tiers.start.slice(place + 1);
  return later.some(({ members: [next] }) =>
    Boolean(next && listRisksOfOvertaking(order, member, next, "start").some(({ losesData }) => losesData)),
  );
}

/** The nodes that a new cluster file drops, and that a start needs. They count as members until the product lists its members again. */
export function listDroppedMembers(earlier: Cluster | undefined, next: Described): ListedMember[] {
  if (earlier?.product !== next.cluster.product || next.definition.layout?.members === undefined) return [];
  const dropped = earlier.nodes.filter(({ name }) => !findNode(next.cluster, name));
  const order = arrangeMembers(next.definition, [...next.cluster.nodes, ...dropped], {});
  return dropped
    .filter((node) => isNeededAtStart(order, node))
    .map(({ host, port, roles }) => ({ name: port ? `${host}:${port}` : host, roles: [...roles], isDropped: true }));
}
