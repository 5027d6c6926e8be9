/**
 * Matches a row of a product's listing to a declared node: ignores case and ports, accepts short and full host names.
 */
import type { Cluster, ClusterNode } from "../../../shared/cluster/cluster.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";

export type Row = Readonly<Record<string, unknown>>;
export type Matched = { readonly node: ClusterNode } | { readonly node: null; readonly reason: string };

/** Finds the node that a row describes. `keys` are the fields that may name it, in the order to try (such as member, then host). */
export const matchRow = (cluster: Cluster, row: Row, keys: readonly string[]): Matched => match(row, cluster, keys);

/** Memoized because every evaluation of a node searches for its row. */
const match = memoizeLast((row: Row, cluster: Cluster, keys: readonly string[]): Matched => {
  for (const key of keys) {
    const name = row[key];
    if (typeof name !== "string" || name === "") continue;
    const nodes = (indexNodes(cluster.nodes).get(findLabel(name)) ?? []).filter((node) =>
      names(node).some((known) => sameHost(known, name)),
    );
    if (nodes.length === 1 && nodes[0]) return { node: nodes[0] };
    if (nodes.length > 1) {
      return {
        node: null,
        reason: `"${name}" could be ${nodes.map((n) => n.name).join(" or ")}: give the right one \`member: ${name}\``,
      };
    }
  }
  const shown = keys.map((key) => String(row[key] ?? "")).filter((text) => text !== "");
  return {
    node: null,
    reason: `"${shown.join(", ")}" is not a declared node: add it, or give its node \`member: ${shown[0] ?? "?"}\``,
  };
});

/** Indexes the nodes by the first label of each of their names. A listing has a row for every node, so each look-up must be fast. */
const indexNodes = memoizeLast((nodes: readonly ClusterNode[]): ReadonlyMap<string, readonly ClusterNode[]> => {
  const index = new Map<string, ClusterNode[]>();
  for (const node of nodes)
    for (const label of new Set(names(node).map(findLabel))) {
      const known = index.get(label);
      if (known) known.push(node);
      else index.set(label, [node]);
    }
  return index;
});

const findLabel = (name: string): string => bare(name).split(".", 1)[0] ?? "";

/** The names by which a listing may refer to a node. A declared member name replaces the node's name and host. */
const names = (node: ClusterNode) => (node.member ? [node.member] : [node.name, node.host]);

export function sameHost(left: string, right: string): boolean {
  const [a, b] = [bare(left), bare(right)];
  if (a === b) return true;
  const oneIsShort = !a.includes(".") || !b.includes(".");
  return oneIsShort && a.split(".", 1)[0] === b.split(".", 1)[0];
}

/** Returns a name in lower case and without its port. The last group of an IPv6 address is not taken for a port. */
function bare(name: string): string {
  const text = name.trim().toLowerCase();
  return /^[\da-f]*(:[\da-f]*){2,7}$/.test(text) ? text : text.replace(/:\d+$/, "");
}
