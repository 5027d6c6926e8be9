/** A proxy as agents are asked about it: the only node of a cluster of its own, with the proxy's definition. Pure. */
import type { Cluster, ClusterNode, ClusterProxy } from "../../../shared/cluster/cluster.ts";
import { timeMs } from "../../../shared/definition/duration.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { probesReadBy } from "../required-probes.ts";

export interface ProxyTarget {
  readonly proxy: ClusterProxy;
  readonly definition: Definition;
  readonly cluster: Cluster;
  readonly node: ClusterNode;
  /** Those that show its servers. */
  readonly probes: readonly string[];
  readonly drainWithinMs: number;
  readonly pauseLimitMs: number;
}

/** No cluster's name has an underscore. */
const nameProxyCluster = (cluster: string, proxy: string): string => `${cluster}_${proxy}`;
/** The cluster that an observation is for, whether it is of a node or of a proxy. */
export const getServedCluster = (name: string): string => name.split("_", 1)[0] ?? name;

function createProxyTarget(served: string, proxy: ClusterProxy, definition: Definition): ProxyTarget {
  const { name, host, product } = proxy;
  const node = { name, host, roles: Object.keys(definition.roles), id: null, port: null, member: null };
  const defaults = Object.entries(definition.options).map(([option, { default: value }]) => [option, value]);
  const options = { ...Object.fromEntries(defaults), ...proxy.options };
  const stated = Object.keys(proxy.options);
  const { servers = "[]", drainWithin = 0, pauseLimit = 0 } = definition.proxy ?? {};
  return {
    ...{ proxy, definition, node },
    cluster: {
      name: nameProxyCluster(served, name),
      product,
      nodes: [node],
      needs: [],
      options,
      stated,
      fileDigest: "",
    },
    probes: probesReadBy(definition, node, [servers]),
    drainWithinMs: timeMs(drainWithin, options),
    pauseLimitMs: timeMs(pauseLimit, options),
  };
}

/** Leaves out a proxy for which `findDefinition` has none. */
export function listProxyTargets(
  { name, proxies = [] }: Pick<Cluster, "name" | "proxies">,
  findDefinition: (proxy: ClusterProxy) => Definition | null | undefined,
): ProxyTarget[] {
  return proxies.flatMap((proxy) => {
    const definition = findDefinition(proxy);
    return definition ? [createProxyTarget(name, proxy, definition)] : [];
  });
}
