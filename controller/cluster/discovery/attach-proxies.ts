/** Finds which of the proxies that were seen stand in front of a cluster. Pure. */

import { isAt } from "../observations/is-at.ts";
import { sameHost } from "../observations/match-member.ts";
import type { ListedServer } from "../plan/proxies/proxy-state.ts";
import type { DiscoveredProxy, SeenBackend, SeenProxy, SeenServer } from "./discovered-site.ts";

/** Returns the proxies that route to these nodes, each with its relevant backends. `hasLeader` is true if the product has a binding. */
export function attachProxies(
  nodes: readonly SeenServer[],
  proxies: readonly SeenProxy[],
  hasLeader: boolean,
): DiscoveredProxy[] {
  const findDirect = (from: SeenProxy, { address }: ListedServer): SeenServer | undefined =>
    nodes.find((node) => node.ports.length > 0 && isAt(node, address, from));
  const listNext = (from: SeenProxy, { address }: ListedServer): SeenProxy[] =>
    proxies.filter((to) => to !== from && to.ports.length > 0 && isAt(to, address, from));
  /** Finds the node that a proxy's server entry leads to, directly or through a pooler on the node's own host. */
  const findNode = (from: SeenProxy, server: ListedServer): SeenServer | undefined =>
    findDirect(from, server) ??
    listNext(from, server)
      .flatMap((next) => next.backends.flatMap(({ servers }) => servers.map((one) => findDirect(next, one))))
      .find((node) => node && isAt({ ...node, ports: [] }, server.address, from));
  const isOwn = (from: SeenProxy, { servers }: SeenBackend): boolean => servers.some((one) => findNode(from, one));
  /** Whether a backend is meant for the leader. If the configuration does not say, it is when only the leader passes its health check. */
  const isForLeader = (from: SeenProxy, { forLeader, servers }: SeenBackend): boolean => {
    const followsLead = (one: ListedServer): boolean =>
      (one.health !== "down") === (findNode(from, one)?.leads === true);
    const hasBoth =
      servers.some(({ health }) => health === "up") &&
      servers.some(({ health, excluded }) => health === "down" && !excluded);
    return forLeader ?? (hasLeader && hasBoth && servers.every(followsLead));
  };
  /** Whether a pooler's backend leads to the leader or to a node on its own host. Its only server may be a balancer. */
  const leadsToLeader = (from: SeenProxy, { servers: [server] }: SeenBackend): boolean => {
    if (!server) return false;
    const direct = findDirect(from, server);
    if (direct) return direct.leads === true || direct.host === from.host;
    return listNext(from, server).some((next) =>
      next.backends.some(
        (one) => isForLeader(next, one) && server.address.endsWith(`:${one.port}`) && isOwn(next, one),
      ),
    );
  };
  return proxies.flatMap((proxy): DiscoveredProxy[] => {
    const ofLeader = proxy.backends.filter(
      (one) =>
        hasLeader &&
        (one.forLeader === null && !proxy.drains
          ? leadsToLeader(proxy, one)
          : isForLeader(proxy, one) && isOwn(proxy, one)),
    );
    const balanced = proxy.backends.filter((one) => proxy.drains && !isForLeader(proxy, one) && isOwn(proxy, one));
    const seen = [...ofLeader, ...balanced].flatMap(({ servers }) => servers);
    if (seen.length === 0) return [];
    const named = seen.flatMap((server) => {
      const node = findNode(proxy, server);
      const isLocal = !proxy.drains && node?.host === proxy.host;
      const isPlain =
        node && sameHost(node.host, server.name) && nodes.every((one) => one === node || one.host !== node.host);
      return node && !isLocal && !isPlain ? [{ node: nodes.indexOf(node), name: server.name }] : [];
    });
    const { product, host, options } = proxy;
    const [backends, leaderBackends] = [balanced.map(({ name }) => name), ofLeader.map(({ name }) => name)];
    return [{ product, host, options, backends, leaderBackends, servers: named }];
  });
}
