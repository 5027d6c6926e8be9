/**
 * Finds the probes that a condition needs on a node. Pure. Memoized, because every decision needs them and definitions
 * do not change.
 */
import type { ClusterNode } from "../../../shared/cluster/cluster.ts";
import { probesRead } from "../../../shared/definition/conditions/condition.ts";
import { freeNames } from "../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../shared/definition/conditions/probe-variable.ts";
import { FOR_DISCOVERY } from "../../../shared/definition/schema/probe-schema.ts";
import type { ConditionDefinition, Definition } from "../../../shared/definition/schema.ts";
import { fieldsRead, listExpressions } from "../../../shared/definition/validation/expressions.ts";
import { ROLL_CALL_PROBE } from "../observations/node-evaluation.ts";

type Roles = Pick<ClusterNode, "roles">;

/**
 * The probes that a condition reads on this node. If it reads `row`, includes those that identify the node's own row.
 */
export function probesOn(definition: Definition, node: Roles, condition: ConditionDefinition): readonly string[] {
  const known = within(within(kept, definition, newWeakMap), condition, newMap);
  const key = node.roles.join(" ");
  const before = known.get(key);
  if (before) return before;
  const probes = read(definition, node, condition);
  known.set(key, probes);
  return probes;
}

/** Lists a node's probes, except those that read its errors, which only explain a command, and those that are meant for a discovery. */
export function probesOf(definition: Definition, node: Roles): string[] {
  const known = within(keptLists, definition, newMap);
  const key = node.roles.join(" ");
  const probes = known.get(key) ?? listProbes(definition, node, false);
  known.set(key, probes);
  return [...probes];
}

export const listErrorProbes = (definition: Definition, node: Roles): string[] => listProbes(definition, node, true);

const listProbes = (definition: Definition, node: Roles, ofErrors: boolean): string[] =>
  Object.entries(definition.probes)
    .filter(([name, probe]) => "errors" in probe === ofErrors && appliesTo(definition, name, node))
    .flatMap(([name, { verbs }]) => (verbs?.includes(FOR_DISCOVERY) ? [] : [name]));

/**
 * Lists the probes that a discovery runs on a node. If the definition has no `servers`, every host is probed, so the list is limited to
 * probes whose value or failure a discovery reads.
 */
export function listDiscoveryProbes(definition: Definition, node: Roles): string[] {
  const { servers, probes } = definition;
  const sources = [...listExpressions(definition)].flatMap(({ path: [section], source }) =>
    section === "discover" || section === "discovery" ? [source] : [],
  );
  const read = probesReadBy(definition, node, ["row", ...sources]);
  const isRead = (name: string): boolean =>
    read.includes(name) ||
    sources.some((source) => ["failed", "failureCode"].some((of) => fieldsRead(source, of).has(variableOf(name))));
  return [
    ...probesOf(definition, node).filter((name) => !probes[name]?.verbs && (servers || isRead(name))),
    ...Object.keys(probes).filter(
      (name) => probes[name]?.verbs?.includes(FOR_DISCOVERY) && appliesTo(definition, name, node),
    ),
  ];
}

/** The probes that these expressions read on this node. If they read `row`, includes the listings that contain the node's row. */
export function probesReadBy(definition: Definition, node: Roles, sources: readonly string[]): string[] {
  const names = new Set(sources.flatMap((source) => [...freeNames(source)]));
  const listings = names.has("row") ? Object.values(definition.bindings).map(({ probe }) => probe) : [];
  return listReadableProbes(definition, node).filter(
    (probe) => names.has(variableOf(probe)) || listings.includes(probe),
  );
}

/** Lists the probes that these expressions read on other nodes: through `peers`, or through `bearer`, which is the leader. */
export function probesReadOnOthers(definition: Definition, sources: readonly string[]): string[] {
  const ofOthers = sources.filter((source) => freeNames(source).has("peers") || freeNames(source).has("bearer"));
  return Object.keys(definition.probes).filter((probe) =>
    ofOthers.some((source) => new RegExp(`\\.${variableOf(probe)}\\b`).test(source)),
  );
}

function read(definition: Definition, node: Roles, condition: ConditionDefinition): string[] {
  const names = [...Object.keys(definition.probes), ROLL_CALL_PROBE];
  const variables = new Map(names.map((name) => [variableOf(name), name]));
  const found = probesRead(condition, node.roles, [...variables.keys(), "row"]);
  const listings = found.includes("row") ? Object.values(definition.bindings).map((b) => b.probe) : [];
  const wanted = new Set([...found.filter((v) => v !== "row").map((v) => variables.get(v) ?? v), ...listings]);
  return [...wanted].filter((name) => isReadable(definition, name, node));
}

/** A node's own probes, and shared ones. */
export const listReadableProbes = (definition: Definition, node: Roles): string[] =>
  Object.keys(definition.probes).filter((name) => isReadable(definition, name, node));

const isReadable = (definition: Definition, probe: string, node: Roles): boolean =>
  definition.probes[probe]?.shared === true || appliesTo(definition, probe, node);

function appliesTo(definition: Definition, probe: string, node: Roles): boolean {
  const on = definition.probes[probe]?.on;
  return !on || on.some((role) => node.roles.includes(role));
}

type ByRoles = Map<string, readonly string[]>;
const kept = new WeakMap<Definition, WeakMap<ConditionDefinition, ByRoles>>();
const keptLists = new WeakMap<Definition, ByRoles>();
const newWeakMap = () => new WeakMap<ConditionDefinition, ByRoles>();
const newMap = (): ByRoles => new Map();

function within<K extends object, V>(map: WeakMap<K, V>, key: K, make: () => V): V {
  const before = map.get(key);
  if (before !== undefined) return before;
  const made = make();
  map.set(key, made);
  return made;
}
