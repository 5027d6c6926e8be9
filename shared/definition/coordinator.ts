/** Finds the node that runs a probe or command for another node, such as a master that detaches a leaf. Pure. */
import { type Cluster, type ClusterNode, nodeNamed } from "../cluster/cluster.ts";
import type { Definition } from "./schema.ts";

interface Site {
  readonly cluster: Cluster;
  readonly definition: Definition;
}

/** The node itself, unless the probe is `shared`. */
export function findProbedNode({ cluster, definition }: Site, node: string, probe: string): string {
  const declared = definition.probes[probe];
  return (declared?.shared && findByRole(cluster, declared.on?.[0])?.name) || node;
}

/** The node itself, unless the action has `via`. */
export const findActingNode = ({ cluster, definition }: Site, node: string, action: string): ClusterNode =>
  findByRole(cluster, definition.actions[action]?.via) ?? nodeNamed(cluster, node);

/** The nodes through which commands for other nodes run. */
export const listManagers = ({ cluster, definition }: Site): ClusterNode[] =>
  cluster.nodes.filter(({ roles }) => Object.values(definition.actions).some(({ via }) => via && roles.includes(via)));

/** Addresses each probe of a request to the node that runs it. */
export function routeProbes<T extends { readonly node: string; readonly probes: readonly string[] }>(
  site: Site,
  request: T,
): T[] {
  if (!request.probes.some((probe) => site.definition.probes[probe]?.shared)) return [request];
  const byNode = Map.groupBy(request.probes, (probe) => findProbedNode(site, request.node, probe));
  return [...byNode].map(([node, probes]) => ({ ...request, node, probes }));
}

const findByRole = ({ nodes }: Cluster, role: string | undefined): ClusterNode | undefined =>
  role === undefined ? undefined : nodes.find(({ roles }) => roles.includes(role));
