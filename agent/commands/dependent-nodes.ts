/** Finds the nodes of this host that systemd stops along with another one. Changes nothing. */
import { listStoppedUnits } from "../../shared/definition/boot-setup.ts";
import { tryOr } from "../../shared/errors.ts";
import { describeError } from "../../shared/text.ts";
import type { DependentNode } from "../../shared/wire/generated/muster/agent/v1/DependentNode.ts";
import type { DependentNodes } from "../../shared/wire/generated/muster/agent/v1/DependentNodes.ts";
import type { NodeRef } from "../node-ref.ts";
import type { UnitGraph, UnitLink } from "../systemd/read-dependents.ts";
import { definitionOf, type HostRules, listNodeUnits } from "./resolve-command.ts";

interface NodeUnits {
  readonly node: NodeRef;
  /** The node goes down with any of these. */
  readonly own: readonly string[];
  /** Muster's stop of the node stops these. */
  readonly stopped: readonly string[];
}

/** These bound the answer. A real host has a few such pairs, each a link or two apart. */
const MAX_FOUND = 256;
const MAX_LINKS = 8;

/** Never rejects. */
export async function findDependentNodes(
  nodes: readonly NodeRef[],
  rules: HostRules,
  readDependents: (units: readonly string[]) => Promise<UnitGraph>,
): Promise<DependentNodes> {
  // The probes of a node say what is wrong with its definition or options.
  const all = nodes.flatMap((node) => tryOr((): NodeUnits[] => [listUnits(node, rules)], []));
  try {
    const graph = await readDependents([...new Set(all.flatMap(({ own, stopped }) => [...own, ...stopped]))]);
    const found = all.flatMap((one) => listDependents(graph, one, all));
    const error = found.length > MAX_FOUND ? `more than ${MAX_FOUND} of its nodes depend on others` : "";
    return { found: found.slice(0, MAX_FOUND), error };
  } catch (error) {
    return { found: [], error: describeError(error) };
  }
}

function listUnits(node: NodeRef, rules: HostRules): NodeUnits {
  const definition = definitionOf(node, rules);
  const complete = (unit: string): string => (/\.(service|target)$/.test(unit) ? unit : `${unit}.service`);
  return {
    node,
    own: listNodeUnits(node, definition, rules).map(complete),
    stopped: listNodeUnits(node, definition, rules, listStoppedUnits).map(complete),
  };
}

function listDependents(graph: UnitGraph, { node, stopped }: NodeUnits, all: readonly NodeUnits[]): DependentNode[] {
  const findId = (unit: string): string => graph.get(unit)?.id ?? unit;
  const paths = new Map<string, readonly UnitLink[]>(stopped.map((unit) => [findId(unit), []]));
  for (const [id, path] of paths)
    for (const link of (graph.get(id) ?? graph.get(stopped.find((unit) => findId(unit) === id) ?? ""))?.links ?? [])
      if (!paths.has(link.dependent)) paths.set(link.dependent, [...path, link]);
  return all.flatMap(({ node: other, own }) => {
    const reached = other === node ? [] : own.filter((unit) => paths.get(findId(unit))?.length);
    const active = reached.find((unit) => graph.get(unit)?.isActive);
    const links = paths.get(findId(active ?? reached[0] ?? ""))?.slice(0, MAX_LINKS);
    if (!links) return [];
    const pair = { cluster: other.cluster, node: other.node, stoppedCluster: node.cluster, stoppedNode: node.node };
    return { ...pair, links, isActive: active !== undefined };
  });
}
