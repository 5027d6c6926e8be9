/**
 * Reads a node's listing: the output of a probe that lists the members of the cluster as that node sees them. A
 * binding, such as "leader", names the probe and has the expressions that read its output.
 */
import type { Cluster, ClusterNode } from "../../../shared/cluster/cluster.ts";
import { evaluate, type Scope } from "../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../shared/definition/conditions/probe-variable.ts";
import { describeNode, type ScopeAt } from "../../../shared/definition/conditions/scope.ts";
import type { BindingDefinition } from "../../../shared/definition/schema.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { Row } from "./match-member.ts";

/**
 * Builds the variables that a binding's `rows`, `identity` and `about` expressions may read; `value` is the probe's
 * result. `node` is included so that a node that knows only its own role can list itself by `node.name`.
 */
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

/**
 * Returns the rows of a node's listing, or null if the expression yields no list or more rows than a cluster can have
 * members. The limit exists because each row is examined many times a second.
 */
export function listedRows(binding: BindingDefinition, scope: Scope): readonly Row[] | null {
  const rows = evaluate(binding.rows, scope);
  if (!rows.known || !Array.isArray(rows.value) || rows.value.length > LIMITS.listedRows) return null;
  return rows.value as Row[];
}
