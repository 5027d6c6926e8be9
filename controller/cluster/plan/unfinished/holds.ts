/** The record of holds: the units that must not start, by host. A hold belongs to a server's place, whatever the cluster file calls it. Pure. */

import { type Cluster, type ClusterNode, findNode } from "../../../../shared/cluster/cluster.ts";
import { readNodeCommand } from "../../../../shared/node-command.ts";
import { findNodeInPlace, type RecordedNode } from "./rivalry.ts";

export interface Hold {
  /** The agent files it under this id, which has the form of a node's command. */
  readonly id: string;
  /** Empty, like the roles of the node, if no cluster file had the node when the hold was first reported. */
  readonly product: string;
  readonly node: RecordedNode;
  /** It has ended, and stays on record until its host no longer reports it. */
  readonly isEnded?: true;
}

export type HoldsByHost = Map<string, readonly Hold[]>;

/** What becomes of the holds of a cluster that is removed. Empty: the person has not chosen. */
export type HoldsChoice = "keep" | "lift" | "";

export interface HoldChanges {
  /** Those that are on record already stay as they are. */
  readonly added?: readonly Hold[];
  readonly ended?: readonly Hold[];
  /** These leave the record. */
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

/** The node whose unit it holds. A node of the same name on another host has another unit. */
export function findHeldNode(cluster: Cluster, { node }: Hold): ClusterNode | undefined {
  const named = findNode(cluster, node.name);
  return findNodeInPlace(cluster, node) ?? (named?.host === node.host ? named : undefined);
}

/** An agent accepts a hold only under the present names of its cluster and node. */
export function renameHold(id: string, cluster: string, node: string): string {
  const [run, phase, , action, attempt] = id.split("/");
  return [readNodeCommand(id).cluster === cluster ? run : `${cluster}.0`, phase, node, action, attempt].join("/");
}
