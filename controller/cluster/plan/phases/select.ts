/** Selects the nodes of a phase from the resolved bindings. */
import type { Cluster, ClusterNode } from "../../../../shared/cluster/cluster.ts";
import type { SelectorDefinition } from "../../../../shared/definition/schema.ts";
import { type BoundNodes, isSelected } from "../../../../shared/definition/selectors.ts";

export type { BoundNodes };

export function select(cluster: Cluster, on: SelectorDefinition, boundNodes: BoundNodes): readonly ClusterNode[] {
  return on === "all" ? cluster.nodes : cluster.nodes.filter((node) => isSelected(node, on, boundNodes));
}

/** The binding a selector depends on. */
export function bindingOf(on: SelectorDefinition): string | null {
  return on === "all" ? null : (on.is ?? on.isNot ?? null);
}
