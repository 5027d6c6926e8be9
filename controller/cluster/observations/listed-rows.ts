/** What a node's own listing says, by the expressions of a binding. */
import type { Cluster, ClusterNode } from "../../../shared/cluster/cluster.ts";
import { evaluate, type Scope } from "../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../shared/definition/conditions/probe-variable.ts";
import { describeNode, type ScopeAt } from "../../../shared/definition/conditions/scope.ts";
import type { BindingDefinition } from "../../../shared/definition/schema.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { Row } from "./match-member.ts";

/** What `rows`, `identity` and `about` may read. A node that knows only its own role lists itself by its `node.name`. */
export const listingScope = (
  cluster: Cluster,
  { probe }: BindingDefinition,
  node: ClusterNode,
  value: unknown,
): ScopeAt<"listing"> => ({
  [variableOf(probe)]: value,
  node: describeNode(node),
  declared: cluster.nodes,
  option: cluster.options,
});

/** The rows of a node's own listing. Null if there are none, or more than a cluster has members: each row is looked at many times a second. */
export function listedRows(binding: BindingDefinition, scope: Scope): readonly Row[] | null {
  const rows = evaluate(binding.rows, scope);
  if (!rows.known || !Array.isArray(rows.value) || rows.value.length > LIMITS.listedRows) return null;
  return rows.value as Row[];
}
