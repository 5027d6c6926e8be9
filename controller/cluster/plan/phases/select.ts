/** Selects the nodes of a phase from the resolved bindings. */
import { type Cluster, type ClusterNode, findNode } from "../../../../shared/cluster/cluster.ts";
import type { SelectorDefinition } from "../../../../shared/definition/schema.ts";
import { type BoundNodes, isSelected } from "../../../../shared/definition/selectors.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";

export type { BoundNodes };

export function select(cluster: Cluster, on: SelectorDefinition, boundNodes: BoundNodes): readonly ClusterNode[] {
  if (on === "all") return cluster.nodes;
  return findSelector(cluster.nodes)(on, boundNodes[on.is ?? ""], boundNodes[on.isNot ?? ""]);
}

/** Keeps the nodes of each selector, because every turn of a roll asks for them. `is` and `isNot` are the nodes of its bindings. */
const findSelector = memoizeLast((nodes: readonly ClusterNode[]) =>
  memoizeLast((on: Exclude<SelectorDefinition, "all">, is: string | undefined, isNot: string | undefined) => {
    const boundNodes = {
      ...(is !== undefined && { [on.is ?? ""]: is }),
      ...(isNot !== undefined && { [on.isNot ?? ""]: isNot }),
    };
    return nodes.filter((node) => isSelected(node, on, boundNodes));
  }),
);

/** The binding a selector depends on. */
export function bindingOf(on: SelectorDefinition): string | null {
  return on === "all" ? null : (on.is ?? on.isNot ?? null);
}

/** Lists the named nodes in the order of the cluster file. The single node of a turn is found without a walk. */
export function listNamedNodes(cluster: Cluster, names: readonly string[]): ClusterNode[] {
  if (names.length <= 1) return names.flatMap((name) => findNode(cluster, name) ?? []);
  const named = new Set(names);
  return cluster.nodes.filter(({ name }) => named.has(name));
}
