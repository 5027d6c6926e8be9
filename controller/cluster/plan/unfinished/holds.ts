/**
 * The record of holds: the systemd units that must not start, by host. A hold belongs to a server's place on its host, whatever the
 * cluster file calls that server. Pure.
 */

import { type Cluster, type ClusterNode, findNode } from "../../../../shared/cluster/cluster.ts";
import { readNodeCommand } from "../../../../shared/node-command.ts";
import { findNodeInPlace, type RecordedNode } from "./rivalry.ts";

export interface Hold {
  /** The id under which the agent stores the hold. It has the form of the id of a node's command. */
  readonly id: string;
  /** The node's product. This and the node's roles are empty if no cluster file had the node when the hold was first reported. */
  readonly product: string;
  readonly node: RecordedNode;
  /** The hold has ended, and stays on record until its host no longer reports it. */
  readonly isEnded?: true;
}

export type HoldsByHost = Map<string, readonly Hold[]>;

/** What becomes of the holds of a cluster that is removed. Empty means that the person has not chosen. */
export type HoldsChoice = "keep" | "lift" | "";

export interface HoldChanges {
  /** New holds. Any that are already on record stay as they are. */
  readonly added?: readonly Hold[];
  readonly ended?: readonly Hold[];
  /** The holds to remove from the record. */
  readonly gone?: readonly Hold[];
}

export function applyHoldChanges(record: HoldsByHost, { added = [], ended = [], gone = [] }: HoldChanges): void {
  const replace = ({ id, node: { host } }: Hold, by: readonly Hold[]): void => {
    const holds = [...(record.get(host) ?? []).filter((one) => one.id !== id), ...by];
    if (holds.length > 0) record.set(host, holds);
    else record.delete(host);
  };
  for (const hold of added) if (!record.get(hold.node.host)?.some(({ id }) => id === hold.id)) replace(hold, [hold]);
  for (const hold of ended) replace(hold, [{ ...hold, isEnded: true }]);
  for (const hold of gone) replace(hold, []);
}

/** Finds the node whose unit the hold locks. A node of the same name on another host has another unit. */
export function findHeldNode(cluster: Cluster, { node }: Hold): ClusterNode | undefined {
  const named = findNode(cluster, node.name);
  return findNodeInPlace(cluster, node) ?? (named?.host === node.host ? named : undefined);
}

/** Rewrites a hold's id with the present names of its cluster and node, because an agent accepts it only under those. */
export function renameHold(id: string, cluster: string, node: string): string {
  const [run, phase, , action, attempt] = id.split("/");
  return [readNodeCommand(id).cluster === cluster ? run : `${cluster}.0`, phase, node, action, attempt].join("/");
}
