/**
 * Finds layouts that a product cannot have, by its definition's rules with `ofFile`. Only for a file that somebody writes now: one that is
 * stored still opens, and the same rules refuse its plans. Pure.
 */

import { evaluate } from "../definition/conditions/expression.ts";
import { describeNode } from "../definition/conditions/scope.ts";
import type { Definition } from "../definition/schema.ts";
import type { Problem } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import { memoizeLast } from "../memoize-last.ts";
import type { Cluster, ClusterNode } from "./cluster.ts";
import { nodeOptions } from "./cluster.ts";
import { inspectClusterFile } from "./inspect-cluster-file.ts";

const indexNodes = memoizeLast((nodes: Cluster["nodes"], roles: Definition["roles"]) => ({
  byHost: Map.groupBy(nodes, ({ host }) => host.toLowerCase()),
  roleCounts: Object.fromEntries(
    Object.keys(roles).map((role) => [role, nodes.filter((node) => node.roles.includes(role)).length]),
  ),
}));

interface NodePlace {
  /** The other nodes of its host. */
  readonly neighbours: readonly ClusterNode[];
  readonly roleCounts: Readonly<Record<string, number>>;
}

export function describeSurroundings(cluster: Cluster, definition: Definition, node: ClusterNode): NodePlace {
  const { byHost, roleCounts } = indexNodes(cluster.nodes, definition.roles);
  return {
    neighbours: (byHost.get(node.host.toLowerCase()) ?? []).filter(({ name }) => name !== node.name),
    roleCounts,
  };
}

interface BrokenRule {
  readonly passes: string;
  readonly name: string;
  readonly says: string;
  readonly passesWhen: string;
}

/** Remembered for each node, so that a controller can go through a large cluster in slices beforehand. */
export const listBrokenRules = memoizeLast(
  (node: ClusterNode, cluster: Cluster, definition: Definition): BrokenRule[] =>
    Object.values(definition.rules).flatMap(({ ofFile, on, passes = "true", says, passesWhen }) => {
      if (!ofFile || (on !== "all" && on.roles && !on.roles.some((role) => node.roles.includes(role)))) return [];
      const scope = {
        node: { ...describeNode(node), ...describeSurroundings(cluster, definition, node) },
        option: nodeOptions(cluster, node),
      };
      const result = evaluate(passes, scope);
      if (!result.known || result.value === true) return [];
      const said = evaluate(says, scope);
      return { passes, name: node.name, says: said.known ? String(said.value) : said.reason, passesWhen };
    }),
);

export function findLayoutProblems(file: string, text: string, cluster: Cluster, definition: Definition): Problem[] {
  const order = Object.values(definition.rules).map(({ passes = "true" }) => passes);
  const broken = cluster.nodes
    .flatMap((node) => listBrokenRules(node, cluster, definition))
    .toSorted((a, b) => order.indexOf(a.passes) - order.indexOf(b.passes));
  if (broken.length === 0) return [];
  const { lineOf } = inspectClusterFile(file, text);
  return broken.slice(0, LIMITS.problems).map(({ name, says, passesWhen }) => ({
    file,
    line: lineOf(["nodes", name]),
    message: `node ${name} ${says}`,
    fix: `it is valid when ${passesWhen}`,
  }));
}
