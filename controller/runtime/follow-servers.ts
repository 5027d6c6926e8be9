/** Finds out which servers a new cluster file has under other names than before. */

import type { Cluster } from "../../shared/cluster/cluster.ts";
import { listNames } from "../../shared/document/nearest.ts";
import type { Problem } from "../../shared/errors.ts";
import { sameValue } from "../../shared/state/same-value.ts";
import { describeUnfinished } from "../cluster/plan/unfinished/describe-unfinished.ts";
import { matchNodes } from "../cluster/plan/unfinished/renamed-nodes.ts";
import { findNodeInPlace } from "../cluster/plan/unfinished/rivalry.ts";
import { listUnfinished } from "../cluster/plan/unfinished/unfinished.ts";
import type { NodeEdits } from "../store/file-edits.ts";
import type { StoredState } from "../store/projection.ts";

export function listNodeEdits({ clusterRecords }: StoredState, earlier: Cluster | undefined, next: Cluster): NodeEdits {
  const before = clusterRecords.get(next.name)?.former;
  const { renamed, former } = matchNodes(earlier, before, next);
  return {
    ...(Object.keys(renamed).length > 0 && { renamed }),
    ...(!sameValue(former.nodes, before?.nodes ?? []) && { former }),
  };
}

/**
 * Lists as problems the unfinished changes that removed clusters have left on the servers of `next`. The record of a removed cluster stays
 * under its name, so in a cluster of another name its half-changed servers would start unchecked.
 */
export function findForeignChanges({ clusterRecords, removed }: StoredState, file: string, next: Cluster): Problem[] {
  return [...removed.keys()].flatMap((name) => {
    const known = clusterRecords.get(name);
    if (name === next.name || known?.former?.product !== next.product) return [];
    const nodes = known.former.nodes.flatMap((node) => {
      const found = findNodeInPlace(next, node);
      return found ? { ...found, name: node.name } : [];
    });
    const [first] = listUnfinished(
      { cluster: { ...next, name, nodes }, clusterRecord: known },
      { effect: "blocksStart" },
    ).filter((one) => one.nodes.length > 0);
    if (!first) return [];
    const message = `it has ${listNames(first.nodes)} of the removed cluster ${name}, where ${describeUnfinished(first)}`;
    return { file, line: 0, message, fix: `apply it with "cluster: ${name}" first, and finish, undo or accept that` };
  });
}
