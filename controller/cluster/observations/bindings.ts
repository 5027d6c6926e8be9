/** Resolves a binding (such as the leader) from the listings of all nodes that can report it. */

import { type Cluster, type ClusterNode, findNode } from "../../../shared/cluster/cluster.ts";
import { evaluate } from "../../../shared/definition/conditions/expression.ts";
import type { BindingDefinition, Definition } from "../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { listedRows, listingScope } from "./listed-rows.ts";
import { matchRow, type Row } from "./match-member.ts";
import type { ObservationReader } from "./observation-reader.ts";

export type ObservedBinding =
  /** All observed listings agree. */
  | {
      readonly is: "seen";
      readonly node: string;
      readonly identity: string | null;
      readonly detail: string;
      readonly by: readonly string[];
      readonly ageMs: number | null;
      /** How the first listing describes each candidate, by node. For display. */
      readonly rows: Readonly<Record<string, string>>;
      /** What else that listing says, for display. */
      readonly about: string;
    }
  /** A listing was observed and names no bound node. */
  | { readonly is: "absent"; readonly reason: string; readonly about: string }
  | { readonly is: "disagreed"; readonly reason: string; readonly about: string }
  /** The listing names a member that is not a declared node. */
  | { readonly is: "unmatched"; readonly reason: string; readonly about: string }
  | { readonly is: "unknown"; readonly reason: string };

/** The candidates of the binding: the nodes of the first role of `among` that the cluster has. */
export const candidates = memoizeLast((cluster: Cluster, binding: BindingDefinition): readonly ClusterNode[] => {
  for (const role of binding.among) {
    const nodes = cluster.nodes.filter((node) => node.roles.includes(role));
    if (nodes.length > 0) return nodes;
  }
  return [];
});

export function resolveBinding(
  cluster: Cluster,
  definition: Definition,
  name: string,
  readObservation: ObservationReader,
): ObservedBinding {
  const binding = definition.bindings[name];
  if (!binding) throw new TypeError(`unknown binding ${name}`);
  const answers = candidates(cluster, binding).map((node) => readListing(cluster, binding, node, readObservation));
  const listings = answers.filter((t) => t.is !== "unseen");
  if (listings.length === 0)
    return { is: "unknown", reason: [...new Set(answers.map((t) => (t.is === "unseen" ? t.reason : "")))].join("; ") };
  // The result includes `about` even without a leader, because maintenance mode may be the reason why there is none.
  const nobody = (is: "absent" | "disagreed" | "unmatched", reason: string): ObservedBinding => {
    return { is, reason, about: spokenListing(cluster, binding, listings[0]?.by ?? "", readObservation).about };
  };
  const unmatched = listings.find((t) => t.is === "unmatched");
  if (unmatched?.is === "unmatched") return nobody("unmatched", `${unmatched.by}: ${unmatched.reason}`);
  const boundNodes = listings.filter((t) => t.is === "bound");
  const [first, ...others] = boundNodes;
  const verb = listings.length === 1 ? "lists" : "list";
  if (!first) return nobody("absent", `${listings.map((t) => t.by).join(", ")} ${verb} no ${binding.title}`);
  const denies = listings.find((t) => t.is === "none");
  if (denies) return nobody("disagreed", `${first.by} says ${describe(first)}, ${denies.by} lists no ${binding.title}`);
  const differs = others.find((o) => o.node !== first.node || o.identity !== first.identity);
  if (differs)
    return nobody("disagreed", `${first.by} says ${describe(first)}, ${differs.by} says ${describe(differs)}`);
  const ages = boundNodes.flatMap((b) => (b.ageMs === null ? [] : [b.ageMs]));
  return {
    is: "seen",
    node: first.node,
    identity: first.identity,
    detail: first.detail,
    by: boundNodes.map((b) => b.by),
    ageMs: ages.length > 0 ? Math.max(...ages) : null,
    ...spokenListing(cluster, binding, first.by, readObservation),
  };
}

/** How one node's listing describes every member, and what else it says. */
function spokenListing(cluster: Cluster, binding: BindingDefinition, by: string, readObservation: ObservationReader) {
  const reading = readObservation(by, binding.probe);
  const node = findNode(cluster, by);
  const scope = reading.seen && node ? listingScope(cluster, binding, node, reading.value) : {};
  const rows: Record<string, string> = {};
  for (const row of (node && rowsOf(cluster, binding, node, readObservation)) ?? []) {
    const matched = matchRow(cluster, row, binding.match).node;
    const says = text(binding.row, { ...scope, row });
    if (matched && says !== null) rows[matched.name] = says;
  }
  return { rows, about: text(binding.about, scope) ?? "" };
}

/** The rows of any binding's listing that match no declared node. Null if no listing was read. */
export function listUnmatchedMembers(
  cluster: Cluster,
  definition: Definition,
  readObservation: ObservationReader,
): { readonly name: string }[] | null {
  const listed = Object.values(definition.bindings).flatMap((binding) =>
    candidates(cluster, binding)
      .flatMap((node) => rowsOf(cluster, binding, node, readObservation) ?? [])
      .map((row) => ({ row, keys: binding.match })),
  );
  const names = listed
    .filter(({ row, keys }) => !matchRow(cluster, row, keys).node)
    .map(({ row, keys }) => String(keys.map((key) => row[key]).find(Boolean) ?? "?"));
  return listed.length > 0 ? [...new Set(names)].map((name) => ({ name })) : null;
}

type Listing =
  | { is: "unseen"; by: string; reason: string }
  | { is: "none"; by: string }
  | { is: "unmatched"; by: string; reason: string }
  | { is: "bound"; by: string; node: string; identity: string | null; detail: string; ageMs: number | null };

function readListing(
  cluster: Cluster,
  binding: BindingDefinition,
  by: ClusterNode,
  readObservation: ObservationReader,
): Listing {
  const reading = readObservation(by.name, binding.probe);
  if (!reading.seen) return { is: "unseen", by: by.name, reason: reading.reason };
  const scope = listingScope(cluster, binding, by, reading.value);
  const rows = rowsOf(cluster, binding, by, readObservation);
  if (!rows) {
    const failed = evaluate(binding.rows, scope);
    const reason = failed.known ? `the listing of ${by.name} has no rows, or too many` : `${by.name}: ${failed.reason}`;
    return { is: "unseen", by: by.name, reason };
  }
  const bearing = rows.filter((row) => truth(binding.is, { ...scope, row }));
  const [row] = bearing;
  if (!row) return { is: "none", by: by.name };
  const matched = matchRow(cluster, row, binding.match);
  if (!matched.node) return { is: "unmatched", by: by.name, reason: matched.reason };
  return {
    is: "bound",
    by: by.name,
    node: matched.node.name,
    identity: text(binding.identity, scope),
    detail: text(binding.detail, { ...scope, row }) ?? "",
    ageMs: reading.ageMs,
  };
}

function rowsOf(
  cluster: Cluster,
  binding: BindingDefinition,
  by: ClusterNode,
  readObservation: ObservationReader,
): readonly Row[] | null {
  const reading = readObservation(by.name, binding.probe);
  if (!reading.seen) return null;
  return listedRows(binding, listingScope(cluster, binding, by, reading.value));
}

function truth(expression: string, scope: Record<string, unknown>): boolean {
  const result = evaluate(expression, scope);
  return result.known && result.value === true;
}

function text(expression: string | undefined, scope: Record<string, unknown>): string | null {
  if (!expression) return null;
  const result = evaluate(expression, scope);
  return result.known && result.value !== null ? String(result.value) : null;
}

const describe = (listings: { node: string; identity: string | null }) =>
  listings.identity ? `${listings.node} of ${listings.identity}` : listings.node;
