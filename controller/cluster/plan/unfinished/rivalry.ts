/**
 * The record of a cluster with two leaders: which groups of nodes ("sides") have taken writes independently, and which one has gone on
 * alone. Pure.
 */

import { type Cluster, type ClusterNode, findNode, listNodesOn } from "../../../../shared/cluster/cluster.ts";

/** A node as the cluster file had it. Its place (host, port and roles) identifies it after a rename. */
export type RecordedNode = Pick<ClusterNode, "name" | "host" | "port" | "roles">;

export interface Sides<Node> {
  /** The groups whose start is blocked. Each may have writes that all other nodes lack. */
  readonly rivals: readonly (readonly Node[])[];
  /** The nodes that have taken the cluster's writes since the rivals stopped doing so. While this list is empty, every side is a rival. */
  readonly kept: readonly Node[];
}

export interface Rivalry extends Sides<RecordedNode> {
  /** The wall time at which the groups were first seen, for display. */
  readonly atMs: number;
}

export const recordNode = ({ name, host, port, roles }: RecordedNode): RecordedNode => ({ name, host, port, roles });

/** Whether the node has the host and port of the recorded node, and one of its roles. */
export const isInPlace = (node: ClusterNode, { host, port, roles }: RecordedNode): boolean =>
  node.host === host &&
  (node.port ?? port) === (port ?? node.port) &&
  (roles.length === 0 || node.roles.some((role) => roles.includes(role)));

/** Finds the node that has the recorded node's host, port and role. If several do, the one with the same name is preferred. */
export function findNodeInPlace(cluster: Cluster, recorded: RecordedNode): ClusterNode | undefined {
  const alike = listNodesOn(cluster, recorded.host).filter((node) => isInPlace(node, recorded));
  return alike.find((node) => node.name === recorded.name) ?? alike[0];
}

/**
 * Finds a recorded node in the cluster file: first by its place, because the data stay on the host, and then by its name. Undefined if it
 * has left the file.
 */
export const findRecordedNode = (cluster: Cluster, node: RecordedNode): ClusterNode | undefined =>
  findNodeInPlace(cluster, node) ?? findNode(cluster, node.name);

/** Lists the nodes of each side by their present names. A node that has left the cluster file keeps its last name. */
export function nameSides(cluster: Cluster, { rivals, kept }: Sides<RecordedNode>): Sides<string> {
  const name = (node: RecordedNode): string => (findRecordedNode(cluster, node) ?? node).name;
  return { rivals: rivals.map((side) => side.map(name)), kept: kept.map(name) };
}
