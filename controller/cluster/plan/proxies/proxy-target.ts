/** Represents a proxy for its agent: as the only node of a cluster of its own, with the proxy's definition. Pure. */
import { type Cluster, type ClusterNode, type ClusterProxy, findNode } from "../../../../shared/cluster/cluster.ts";
import { timeMs } from "../../../../shared/definition/duration.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { probesReadBy } from "../required-probes.ts";

export interface ProxyTarget {
  readonly proxy: ClusterProxy;
  readonly definition: Definition;
  readonly cluster: Cluster;
  readonly node: ClusterNode;
  /** The probes that show the proxy's servers. */
  readonly probes: readonly string[];
  readonly blockerProbes: readonly string[];
  readonly drainWithinMs: number;
  readonly pauseLimitMs: number;
}

/** Names a proxy's own cluster. The name cannot collide, because no real cluster's name has an underscore. */
const nameProxyCluster = (cluster: string, proxy: string): string => `${cluster}_${proxy}`;
/** Maps the name of a proxy's own cluster to the cluster that the proxy serves. Returns the name of a real cluster unchanged. */
export const getServedCluster = (name: string): string => name.split("_", 1)[0] ?? name;

/** The address that the proxy is given in order to route clients to this node. */
export const findRouteAddress = (served: Cluster, { servers }: ClusterProxy, node: string): string =>
  servers[node]?.[0] ?? findNode(served, node)?.host ?? node;

function createProxyTarget(served: Cluster, proxy: ClusterProxy, definition: Definition): ProxyTarget {
  const { name, host, product } = proxy;
  const node = { name, host, roles: Object.keys(definition.roles), id: null, port: null, member: null };
  const defaults = Object.entries(definition.options).map(([option, { default: value }]) => [option, value]);
  // A probe has no parameters, so a definition that declares these options learns from them what the cluster file says.
  const given = Object.entries({
    leaderBackends: proxy.leaderBackends.join(),
    nodeAddresses: served.nodes.map((one) => findRouteAddress(served, proxy, one.name)).join(),
  }).filter(([option]) => option in definition.options);
  const options = { ...Object.fromEntries([...defaults, ...given]), ...proxy.options };
  const stated = Object.keys(proxy.options);
  const { servers = "[]", obstacles: blockers = "[]", drainWithin = 0, pauseLimit = 0 } = definition.proxy ?? {};
  return {
    ...{ proxy, definition, node },
    cluster: {
      name: nameProxyCluster(served.name, name),
      product,
      nodes: [node],
      needs: [],
      options,
      stated,
      fileDigest: "",
    },
    probes: probesReadBy(definition, node, [servers]),
    blockerProbes: probesReadBy(definition, node, [blockers]),
    drainWithinMs: timeMs(drainWithin, options),
    pauseLimitMs: timeMs(pauseLimit, options),
  };
}

/** Creates a target for each of the cluster's proxies, except those for which `findDefinition` finds no definition. */
export function listProxyTargets(
  served: Cluster,
  findDefinition: (proxy: ClusterProxy) => Definition | null | undefined,
): ProxyTarget[] {
  return (served.proxies ?? []).flatMap((proxy) => {
    const definition = findDefinition(proxy);
    return definition ? [createProxyTarget(served, proxy, definition)] : [];
  });
}
