/** The record of two leaders: the nodes that have taken writes apart from each other, and the side that has gone on alone. Pure. */

import { type Cluster, type ClusterNode, findNode, listNodesOn } from "../../../../shared/cluster/cluster.ts";

/** A node as the cluster file had it. Its place identifies it after a rename. */
export type RecordedNode = Pick<ClusterNode, "name" | "host" | "port" | "roles">;

export interface Sides<Node> {
  /** The groups whose start is blocked. Each may have writes that all other nodes lack. */
  readonly rivals: readonly (readonly Node[])[];
  /** The nodes that take the cluster's writes since the rivals have ceased to. While it is empty, every side is a rival. */
  readonly kept: readonly Node[];
}

export interface Rivalry extends Sides<RecordedNode> {
  /** The wall time at which the groups were first seen, for display. */
  readonly atMs: number;
}

export const recordNode = ({ name, host, port, roles }: RecordedNode): RecordedNode => ({ name, host, port, roles });

/** Whether it has the same host and port, and one of the roles. */
export const isInPlace = (node: ClusterNode, { host, port, roles }: RecordedNode): boolean =>
  node.host === host &&
  (node.port ?? port) === (port ?? node.port) &&
  (roles.length === 0 || node.roles.some((role) => roles.includes(role)));

/** Of several, that with the same name. */
export function findNodeInPlace(cluster: Cluster, recorded: RecordedNode): ClusterNode | undefined {
  const alike = listNodesOn(cluster, recorded.host).filter((node) => isInPlace(node, recorded));
  return alike.find((node) => node.name === recorded.name) ?? alike[0];
}

/** The data stay on the host, so the place counts before the name. Undefined for a node that has left the cluster file. */
export const findRecordedNode = (cluster: Cluster, node: RecordedNode): ClusterNode | undefined =>
  findNodeInPlace(cluster, node) ?? findNode(cluster, node.name);

/** By their present names. A node that has left the cluster file has its last one. */
export function nameSides(cluster: Cluster, { rivals, kept }: Sides<RecordedNode>): Sides<string> {
  const name = (node: RecordedNode): string => (findRecordedNode(cluster, node) ?? node).name;
  return { rivals: rivals.map((side) => side.map(name)), kept: kept.map(name) };
}
