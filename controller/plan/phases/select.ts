/** Selects the nodes of a phase from the resolved bindings. */
import type { Cluster, ClusterNode } from "../../../shared/cluster/cluster.ts";
import type { SelectorDefinition } from "../../../shared/definition/schema.ts";

/** The bound node of each binding. Undefined if unknown. */
export type BoundNodes = Readonly<Record<string, string | undefined>>;

export function select(cluster: Cluster, on: SelectorDefinition, boundNodes: BoundNodes): readonly ClusterNode[] {
  return on === "all" ? cluster.nodes : cluster.nodes.filter((node) => isSelected(node, on, boundNodes));
}

export function isSelected(
  node: Pick<ClusterNode, "name" | "roles">,
  on: SelectorDefinition,
  boundNodes: BoundNodes,
): boolean {
  if (on === "all") return true;
  if (on.roles && !on.roles.some((role) => node.roles.includes(role))) return false;
  if (on.except?.some((role) => node.roles.includes(role))) return false;
  if (on.is !== undefined && boundNodes[on.is] !== node.name) return false;
  return !(on.isNot !== undefined && boundNodes[on.isNot] === node.name);
}

/** The binding a selector depends on. */
export function bindingOf(on: SelectorDefinition): string | null {
  return on === "all" ? null : (on.is ?? on.isNot ?? null);
}
