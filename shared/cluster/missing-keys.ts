/**
 * Finds nodes of a cluster file that lack a key which their product's probes or commands read: an agent could run neither. Only for a file
 * that somebody writes now; one that is stored already keeps its cluster. Pure.
 */
import type { Definition } from "../definition/schema.ts";
import { placeholders } from "../definition/template.ts";
import { templatesOf } from "../definition/validation/templates.ts";
import type { Problem } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import type { Cluster, ClusterNode } from "./cluster.ts";
import { inspectClusterFile } from "./inspect-cluster-file.ts";

const FIXES = {
  member: "write its name in the product's own listing: `member: NAME`",
  id: "write the product's own id: `id: ID`",
  port: "write its port: `port: NUMBER`",
};
type Key = keyof typeof FIXES;

/** `definition`: with only the parts that apply under the file's options. */
export function missingKeys(file: string, text: string, cluster: Cluster, definition: Definition): Problem[] {
  const byRoles = new Map<string, Map<Key, string>>();
  const missing = cluster.nodes.flatMap((node) => {
    const read = byRoles.get(String(node.roles)) ?? keysRead(definition, node);
    byRoles.set(String(node.roles), read);
    return [...read].flatMap(([key, by]) => (node[key] === null ? [{ node: node.name, key, by }] : []));
  });
  if (missing.length === 0) return [];
  const { lineOf } = inspectClusterFile(file, text);
  return missing.slice(0, LIMITS.problems).map(({ node, key, by }) => ({
    file,
    line: lineOf(["nodes", node]),
    message: `node ${node} has no ${key}, and the ${by} of ${definition.product} reads {${key}}`,
    fix: FIXES[key],
  }));
}

/** By key, the first probe or action that reads it on this node. */
function keysRead(definition: Definition, node: ClusterNode): Map<Key, string> {
  const keys = new Map<Key, string>();
  const add = (by: string, templates: unknown, filled: object) => {
    for (const name of placeholdersIn(templates))
      if (isKey(name) && !Object.hasOwn(filled, name) && !keys.has(name)) keys.set(name, by);
  };
  for (const [name, probe] of Object.entries(definition.probes))
    if (!probe.on || probe.on.some((role) => node.roles.includes(role)))
      add(`probe ${name}`, templatesOf(probe), { ...definition.options, ...probe.given });
  // The roll call fills in every action on every node.
  for (const [name, { run, user, env, parameters }] of Object.entries(definition.actions))
    add(`action ${name}`, [run, user, env], { ...definition.options, ...parameters });
  return keys;
}

const isKey = (name: string): name is Key => Object.hasOwn(FIXES, name);

function placeholdersIn(part: unknown): string[] {
  if (typeof part === "string") return placeholders(part);
  return typeof part === "object" && part !== null ? Object.values(part).flatMap(placeholdersIn) : [];
}
