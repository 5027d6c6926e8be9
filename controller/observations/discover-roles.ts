/**
 * Derives a host's roles for a cluster file from what its probes show. Pure. Never guesses: a role whose expression
 * cannot be evaluated is reported with the reason and left out.
 */
import type { Cluster, ClusterNode } from "../../shared/cluster/cluster.ts";
import { evaluate, freeNames, type Scope } from "../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../shared/definition/conditions/probe-variable.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { memoizeLast } from "../../shared/memoize-last.ts";
import { matchRow, type Row } from "./match-member.ts";
import { nodeScope } from "./node-evaluation.ts";
import type { ObservationReader } from "./observation-reader.ts";

export interface DiscoveredHost {
  readonly host: string;
  /** In the definition's order, empty if none was observed. */
  readonly roles: readonly string[];
  /** The node's name in the product's listing, if it does not match the host by itself. */
  readonly member: string | null;
  /** What was observed and what was not, for display. */
  readonly says: readonly string[];
  /** The part of `says` that leaves a question open: the cluster file may be incomplete. */
  readonly unknown: readonly string[];
}

/** `hosts`: each host as a placeholder node with every role. */
export function discoverHost(
  hosts: Cluster,
  definition: Definition,
  host: ClusterNode,
  readObservation: ObservationReader,
): DiscoveredHost {
  const { readings, scope } = readHost(hosts, definition, host, readObservation);
  const roles: string[] = [];
  const unresolved: { role: string; reason: string }[] = [];
  for (const [role, expression] of Object.entries(definition.discover)) {
    const shown = evaluate(expression, scope);
    if (shown.known && shown.value === true) roles.push(role);
    else if (!shown.known || shown.value !== false) {
      const unseen = readings.find(
        ({ probe, reading }) => !reading.seen && freeNames(expression).has(variableOf(probe)),
      );
      const reason = unseen && !unseen.reading.seen ? `${unseen.probe}: ${unseen.reading.reason}` : whyNot(shown);
      unresolved.push({ role, reason });
    }
  }
  const unknown = [...Map.groupBy(unresolved, ({ reason }) => reason)].map(
    ([reason, about]) => `unknown whether it is ${about.map(({ role }) => role).join(", ")}: ${reason}`,
  );
  const nothing = roles.length === 0 && unknown.length === 0 ? [`nothing of ${definition.title} was seen`] : [];
  unknown.push(...unmatchedMembers(hosts, definition, scope, readObservation));
  const member = memberOf(scope, definition, host);
  return {
    host: host.host,
    roles: Object.keys(definition.roles).filter((role) => roles.includes(role)),
    member,
    says: [...nothing, ...unknown],
    unknown,
  };
}

function readHost(cluster: Cluster, definition: Definition, node: ClusterNode, readObservation: ObservationReader) {
  const readings = Object.keys(definition.probes).map((probe) => ({
    probe,
    reading: readObservation(node.name, probe),
  }));
  return { readings, scope: nodeScope({ cluster, definition, node, readObservation, baseline: {} }, readings) };
}

/** The hosts with the member names that each reports of itself: a listing may name the others only by those. */
const addMembers = memoizeLast(
  (hosts: Cluster, definition: Definition, readObservation: ObservationReader): Cluster => ({
    ...hosts,
    nodes: hosts.nodes.map((host) => ({
      ...host,
      member: memberOf(readHost(hosts, definition, host, readObservation).scope, definition, host),
    })),
  }),
);

/**
 * The first key of the match is the name in the listing. It is declared only if it does not match the host by itself.
 */
function memberOf(scope: Scope, definition: Definition, host: ClusterNode): string | null {
  const row = scope.row as Row | undefined;
  if (!row) return null;
  for (const { match } of Object.values(definition.bindings)) {
    const name = row[match[0] ?? ""];
    if (typeof name !== "string" || name === "") continue;
    const alone = { name: "", product: "", nodes: [host], needs: [], options: {}, fileDigest: "" };
    return matchRow(alone, { name }, ["name"]).node ? null : name;
  }
  return null;
}

/** Rows of the listing that match none of the hosts: members whose agents did not report. */
function unmatchedMembers(
  hosts: Cluster,
  definition: Definition,
  scope: Scope,
  readObservation: ObservationReader,
): string[] {
  return Object.values(definition.bindings).flatMap(({ probe, rows: expression, match }) => {
    const rows = evaluate(expression, scope);
    if (!rows.known || !Array.isArray(rows.value)) return [];
    const unknown = (rows.value as Row[]).filter(
      (row) =>
        !matchRow(hosts, row, match).node && !matchRow(addMembers(hosts, definition, readObservation), row, match).node,
    );
    return unknown.map((row) => {
      const names = [...new Set(match.map((key) => String(row[key] ?? "")))].filter((name) => name !== "");
      return `${probe} lists ${names.join(", ")}, which is not one of the checked hosts`;
    });
  });
}

const whyNot = (shown: ReturnType<typeof evaluate>) => (shown.known ? "it is not true or false" : shown.reason);
