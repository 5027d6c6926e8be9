/** Moves what the cluster record says about a node to its new name when a cluster file renames that server. Pure. */

import { type Cluster, type ClusterNode, findNode, listNodesOn } from "../../../../shared/cluster/cluster.ts";
import type { ClusterRecord } from "../plan-types.ts";
import type { FormerNodes, Renaming } from "./changes.ts";
import { isInPlace, type RecordedNode, recordNode } from "./rivalry.ts";

/** How many former nodes are remembered: as many as the largest cluster file has. */
const MAX_FORMER = 5_000;

/**
 * Matches the known nodes with those of the `next` cluster file, and returns the renames and the nodes that have left. A node's place
 * (host, port and role) counts before its name. `earlier` is the previous file, and is undefined for a new or a removed cluster.
 */
export function matchNodes(
  earlier: Cluster | undefined,
  former: FormerNodes | undefined,
  next: Cluster,
): { readonly renamed: Renaming; readonly former: FormerNodes } {
  const known = [earlier, former].flatMap((one) => (one?.product === next.product ? one.nodes.map(recordNode) : []));
  const matches = new Map<RecordedNode, ClusterNode>();
  const taken = new Set<ClusterNode>();
  const match = (listCandidates: (node: RecordedNode) => readonly (ClusterNode | undefined)[]): void => {
    for (const node of known.filter((one) => !matches.has(one))) {
      const found = listCandidates(node).find((one) => one && !taken.has(one));
      if (found) matches.set(node, found);
      if (found) taken.add(found);
    }
  };
  match((node) => [findNode(next, node.name)].filter((one) => one && isInPlace(one, node)));
  match((node) => listNodesOn(next, node.host).filter((one) => isInPlace(one, node)));
  match((node) => [findNode(next, node.name)]);
  // The record of a node that has left must make way for the server that has its name now.
  const nameNow = (node: RecordedNode): string =>
    matches.get(node)?.name ?? (findNode(next, node.name) ? `${node.name}@${node.host}` : node.name);
  const left = known.filter((node) => !matches.has(node)).map((node) => ({ ...node, name: nameNow(node) }));
  return {
    renamed: Object.fromEntries(
      known.flatMap((node) => (nameNow(node) === node.name ? [] : [[node.name, nameNow(node)]])),
    ),
    former: { product: next.product, nodes: left.slice(0, MAX_FORMER) },
  };
}

export const listRemovedNodes = ({ product, nodes }: Cluster, former: FormerNodes | undefined): FormerNodes => ({
  product,
  nodes: [...nodes.map(recordNode), ...(former?.product === product ? former.nodes : [])].slice(0, MAX_FORMER),
});

export const readNewName = (renaming: Renaming, node: string): string =>
  (Object.hasOwn(renaming, node) && renaming[node]) || node;

/** Applies the renames that are waiting for the end of a run. */
export function applyRenames(clusterRecord: ClusterRecord): ClusterRecord {
  const { renames, ...rest } = clusterRecord;
  return renames ? renames.reduce(renameNodes, rest) : clusterRecord;
}

function renameNodes(clusterRecord: ClusterRecord, renaming: Renaming): ClusterRecord {
  const { bindings, baseline, debts, limits, trials, changes, versionChanges, changedNodes, ranWithout } =
    clusterRecord;
  const name = (node: string): string => readNewName(renaming, node);
  const rename = <Entry extends { readonly node: string }>(entry: Entry): Entry => ({
    ...entry,
    node: name(entry.node),
  });
  const renameKeys = <Value>(byNode: Readonly<Record<string, Value>>): Record<string, Value> => {
    // The entry of a renamed node replaces any leftover entry that already has its new name.
    const { kept = [], moved = [] } = Object.groupBy(Object.entries(byNode), ([node]) =>
      name(node) === node ? "kept" : "moved",
    );
    return Object.fromEntries([...kept, ...moved].map(([node, value]) => [name(node), value]));
  };
  const bound = Object.entries(bindings).map(([binding, recordedBinding]) => [
    binding,
    { ...rename(recordedBinding), ...(recordedBinding.copies && { copies: recordedBinding.copies.map(rename) }) },
  ]);
  const renamedChanges = changes?.map((change) => ({
    ...change,
    pending: change.pending.map(name),
    without: change.without.map(name),
    attempts: renameKeys(change.attempts),
  }));
  return {
    ...clusterRecord,
    bindings: Object.fromEntries(bound),
    baseline: renameKeys(baseline),
    debts: debts.map(rename),
    ...(limits && { limits: renameKeys(limits) }),
    ...(trials && { trials: renameKeys(trials) }),
    ...(renamedChanges && { changes: renamedChanges }),
    ...(versionChanges && { versionChanges: versionChanges.map(rename) }),
    ...(changedNodes && { changedNodes: renameKeys(changedNodes) }),
    ...(ranWithout && { ranWithout: ranWithout.map(name) }),
  };
}
