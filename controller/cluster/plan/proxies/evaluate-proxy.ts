/**
 * Evaluates which steps a proxy's set-up rules out, and what its clients will notice. Used for a plan, and again by its run before a
 * switchover. Pure.
 */
import { type Cluster, findNode } from "../../../../shared/cluster/cluster.ts";
import type { ProxyObstacle } from "../../../../shared/definition/schema/proxy-schema.ts";
import { sameHost } from "../../observations/match-member.ts";
import { isFixedRoute, isPooled, type ProxyBlockers, type ProxyServer } from "./proxy-state.ts";
import { findRouteAddress, type ProxyTarget } from "./proxy-target.ts";

export interface Assessment {
  readonly backend: string;
  /** A sentence without its full stop. */
  readonly message: string;
  /** What would solve the problem. Set only if writes would fail from the switchover on. */
  readonly passesWhen?: string;
  /** The run leaves this backend alone. */
  readonly isSkipped?: boolean;
  /** The message only says what could not be checked. */
  readonly isUnchecked?: boolean;
}

export interface Switchover {
  readonly cluster: Cluster;
  readonly leader: string;
  /** The nodes that may lead next; none if the leader only restarts. */
  readonly successors: readonly string[];
}

export interface SeenProxy extends Pick<ProxyTarget, "proxy"> {
  readonly servers: readonly ProxyServer[];
  readonly obstacles: ProxyBlockers;
}

const LOCAL = /^([/@]|127\.|localhost$|::1$)/;

/** Lists the nodes that may lead next: those that the parameters of the leader's command name, or else all of `able` but the leader. */
export function listSuccessors(
  { nodes }: Cluster,
  able: readonly string[],
  leader: string,
  parameters: Readonly<Record<string, string>> = {},
): string[] {
  const values: readonly unknown[] = Object.values(parameters);
  const others = nodes.filter(({ name }) => name !== leader);
  const named = others.filter(({ name, host, member }) => [name, host, member].some((one) => values.includes(one)));
  return (named.length > 0 ? named : others.filter(({ name }) => able.includes(name))).map(({ name }) => name);
}

function listBlockers(
  { obstacles: blockers }: SeenProxy,
  backend: string,
  step: ProxyObstacle["step"],
): ProxyObstacle[] {
  if (!blockers.known) return [{ backend, step, kind: "unchecked", why: blockers.reason }];
  return blockers.listed.filter((one) => one.backend === backend && one.step === step);
}

export function evaluateDrains(seen: SeenProxy): Assessment[] {
  const { name, backends } = seen.proxy;
  return backends.flatMap((backend) =>
    listBlockers(seen, backend, "drain").map(({ kind, why }): Assessment => {
      if (kind === "unchecked")
        return {
          backend,
          isUnchecked: true,
          message: `Not checked: whether ${name} can drain ${backend}, because ${why}`,
        };
      if (kind === "caveat") return { backend, message: `When ${name} drains ${backend}: ${why}` };
      const noticed = "Its clients will lose their connections when a node stops";
      return { backend, isSkipped: true, message: `${name} will not drain ${backend}: ${why}. ${noticed}` };
    }),
  );
}

export function evaluateRoutes(seen: SeenProxy, switchover: Switchover): Assessment[] {
  return seen.proxy.leaderBackends.flatMap((backend) => {
    const servers = seen.servers.filter((one) => one.backend === backend);
    if (servers.every(({ node }) => node === null))
      return servers.filter(isPooled).flatMap((server) => evaluateUnmatched(seen, server, switchover));
    const missing = switchover.successors.flatMap((address): ProxyObstacle[] => {
      const why = explainNoServer(servers, address);
      const passesWhen = `${backend} has a server for ${address} that takes connections`;
      return why === "" ? [] : [{ backend, step: "route", kind: "impossible", address, why, passesWhen }];
    });
    const listed = listBlockers(seen, backend, "route").filter((one) => applies(one, seen, switchover));
    // Only Muster moves a fixed route, so it must be proved that the proxy can move it.
    if (
      !seen.obstacles.known &&
      seen.obstacles.wasAsked &&
      servers.some(isFixedRoute) &&
      switchover.successors.length > 0
    ) {
      const message = `whether ${seen.proxy.name} can point ${backend} at the next leader is unknown: ${seen.obstacles.reason}`;
      return [{ backend, message, passesWhen: "the proxy and its agent answer" }];
    }
    return [...missing, ...listed].map((one) => evaluateRoute(seen.proxy.name, one, switchover));
  });
}

/** Says why a balancer's backend with these servers cannot send clients to the node. Returns "" if nothing is known to prevent it. */
export function explainNoServer(servers: readonly ProxyServer[], node: string): string {
  const own = servers.filter((one) => one.node === node);
  if (servers.some(isPooled) || own.some(({ drained, excluded }) => !drained && !excluded)) return "";
  const [server] = own;
  if (server) return `${server.id} takes no connections, since ${server.excluded || "it is drained"}`;
  // A server that matches no node may be this node's, and is then found by the balancer's own check.
  return servers.some((one) => one.node === null && !one.excluded) ? "" : `it has no server for ${node}`;
}

function applies(blocker: ProxyObstacle, { proxy }: SeenProxy, { cluster, successors }: Switchover): boolean {
  const { kind, backend, address, processes } = blocker;
  if (kind === "alias" || (successors.length === 0 && (kind === "caveat" || kind === "unchecked"))) return false;
  if (address !== undefined) return successors.some((node) => findRouteAddress(cluster, proxy, node) === address);
  const siblings = (cluster.proxies ?? []).filter(
    (one) => one.host === proxy.host && one.product === proxy.product && one.leaderBackends.includes(backend),
  );
  return processes === undefined || siblings.length < processes;
}

function evaluateRoute(name: string, blocker: ProxyObstacle, { successors }: Switchover): Assessment {
  const { backend, kind, why, address, passesWhen = "the proxy's set-up is changed" } = blocker;
  if (kind === "unchecked")
    return {
      backend,
      isUnchecked: true,
      message: `Not checked: whether ${name} can point ${backend} at the next leader, because ${why}`,
    };
  if (kind === "caveat") return { backend, message: `When ${name} points ${backend} at the next leader: ${why}` };
  const check = (noticed: string): Assessment => ({
    backend,
    isSkipped: address === undefined,
    message: `${name} cannot be told to send ${backend} to the next leader: ${why}. ${noticed}`,
  });
  if (kind === "by-itself") return check("Writes through it may fail until its own checks have found the leader");
  if (successors.length === 0) return check("If another node takes the lead, writes through it will fail");
  return { ...check("Writes through it would fail from the switchover on"), passesWhen };
}

/**
 * Evaluates a pooler's database whose address matches no node. It may point to a balancer, to an address that follows the leader, or to the
 * leader by another name.
 */
function evaluateUnmatched(
  seen: SeenProxy,
  server: ProxyServer,
  { cluster, leader, successors }: Switchover,
): Assessment[] {
  const { proxy } = seen;
  const { backend, name, address } = server;
  const balancers = (cluster.proxies ?? []).filter((one) => one.product !== proxy.product && one.leaderBackends.length);
  if (successors.length === 0 || balancers.some(({ host }) => LOCAL.test(name) || sameHost(host, name))) return [];
  const alias = listBlockers(seen, backend, "route").find(
    (one) => one.kind === "alias" && one.address === findRouteAddress(cluster, proxy, leader),
  );
  if (alias && ![proxy, ...balancers].some(({ host }) => host === findNode(cluster, leader)?.host)) {
    const message = `${proxy.name} would go on sending ${backend} to ${leader}: ${alias.why}, which the cluster file does not say. Writes through it would fail from the switchover on`;
    const passesWhen = `the proxy has \`servers: { ${leader}: ${name} }\` in the cluster file, and likewise for the other nodes`;
    return [{ backend, message, passesWhen }];
  }
  const message = `${proxy.name} sends ${backend} to ${address}, which matches no node, so Muster will not change it. Unless that address follows the leader, writes through it will fail from the switchover on. If it is a node's, name it under the proxy's \`servers\``;
  return [{ backend, message }];
}
