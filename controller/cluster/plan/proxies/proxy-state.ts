/** What a proxy's probes show: its servers, each with the node that it stands for. Pure. */
import { z } from "zod";
import type { Cluster, ClusterProxy } from "../../../../shared/cluster/cluster.ts";
import { type Evaluated, evaluate } from "../../../../shared/definition/conditions/expression.ts";
import { obstacleSchema, type ProxyObstacle } from "../../../../shared/definition/schema/proxy-schema.ts";
import { LIMITS } from "../../../../shared/limits.ts";
import { sameHost } from "../../observations/match-member.ts";
import { nodeScope } from "../../observations/node-evaluation.ts";
import type { ObservationReader } from "../../observations/observation-reader.ts";
import type { ProxyTarget } from "./proxy-target.ts";

const text = z.string().max(LIMITS.nameCharacters * 4);
export const listedServersSchema = z
  .array(
    z.object({
      backend: text,
      name: text,
      /** HOST or HOST:PORT. */
      address: text.default(""),
      /** The name that the proxy has resolved to the address. */
      hostName: text.optional(),
      /** `changing` means that the proxy's last health checks disagree with the server's state. */
      health: z.enum(["up", "down", "changing"]),
      drained: z.boolean().optional(),
      /** The server is drained in only some of the proxy's processes. */
      partlyDrained: z.boolean().optional(),
      /** Why the server gets no connections even while it is up and not drained. */
      excluded: text.optional(),
      connections: z.number().optional(),
      paused: z.boolean().optional(),
      /** Why the backend cannot be paused. Empty if it can. */
      cannotPause: text.default(""),
    }),
  )
  .max(LIMITS.listedRows);

export type ListedServer = z.infer<typeof listedServersSchema>[number];

export interface ProxyServer extends ListedServer {
  /** Has the form BACKEND/NAME. */
  readonly id: string;
  /** The node that the server stands for. Null if it is anything else, such as another proxy. */
  readonly node: string | null;
  readonly forLeader: boolean;
}

export type ProxyState =
  /** `servers` has only the servers of the backends that the cluster file names. */
  | { readonly known: true; readonly servers: readonly ProxyServer[] }
  | { readonly known: false; readonly reason: string };

export type ProxyBlockers =
  | { readonly known: true; readonly listed: readonly ProxyObstacle[] }
  /** `wasAsked` is false if the proxy's definition has no check for blockers. */
  | { readonly known: false; readonly reason: string; readonly wasAsked: boolean };

export const NO_BLOCKERS: ProxyBlockers = { known: true, listed: [] };

export interface ObservedProxy extends ProxyTarget {
  /** Null if the proxy was not probed. */
  readonly state: ProxyState | null;
  readonly obstacles?: ProxyBlockers;
}

function evaluateProbes(
  { cluster, definition, node }: ProxyTarget,
  source: string,
  probes: readonly string[],
  read: ObservationReader,
): Evaluated {
  const readings = probes.map((probe) => ({ probe, reading: read(node.name, probe) }));
  for (const { reading } of readings) if (!reading.seen) return { known: false, reason: reading.reason };
  return evaluate(source, nodeScope({ cluster, definition, node, readObservation: read, baseline: {} }, readings));
}

const blockersSchema = z.array(obstacleSchema).max(LIMITS.listedRows);

export function readBlockers(target: ProxyTarget, read: ObservationReader): ProxyBlockers {
  const source = target.definition.proxy?.obstacles;
  const title = `the definition of ${target.proxy.product} that the agent on ${target.proxy.host} has`;
  if (source === undefined) return { known: false, wasAsked: false, reason: `${title} has no such check` };
  const result = evaluateProbes(target, source, target.blockerProbes, read);
  const listed = result.known && blockersSchema.safeParse(result.value).data;
  if (listed) return { known: true, listed };
  return {
    known: false,
    wasAsked: true,
    reason: result.known ? `${title} yields no list of obstacles` : result.reason,
  };
}

/** Lists the proxy's servers, and matches them to the nodes of `served`. `read` gives the observations of the proxy's own cluster. */
export function readProxyState(target: ProxyTarget, served: Cluster, read: ObservationReader): ProxyState {
  const { definition, proxy } = target;
  const result = evaluateProbes(target, definition.proxy?.servers ?? "", target.probes, read);
  if (!result.known) return { known: false, reason: result.reason };
  const { data } = listedServersSchema.safeParse(result.value);
  if (!data) return { known: false, reason: `the definition of ${proxy.product} yields no list of servers` };
  const servers = data.flatMap((server): ProxyServer[] => {
    const forLeader = proxy.leaderBackends.includes(server.backend);
    if (!forLeader && !proxy.backends.includes(server.backend)) return [];
    return [{ ...server, forLeader, id: `${server.backend}/${server.name}`, node: matchServer(served, proxy, server) }];
  });
  return { known: true, servers };
}

/** Finds the node that a proxy's server stands for. Null unless the cluster file declares it, or exactly one node fits. */
function matchServer(
  { nodes }: Pick<Cluster, "nodes">,
  { servers }: Pick<ClusterProxy, "servers">,
  { name, address, hostName = "" }: ListedServer,
): string | null {
  const declared = Object.keys(servers).find((node) => servers[node]?.includes(name));
  if (declared !== undefined) return declared;
  const isNamed = (known: string | null): boolean =>
    known !== null && [name, address, hostName].some((one) => one !== "" && sameHost(known, one));
  const [first, second] = nodes.filter((node) => [node.name, node.host, node.member].some(isNamed));
  return first && !second ? first.name : null;
}

/** Whether the server is a pooler's. A pooler's backend has only one server. */
export const isPooled = ({ paused }: ProxyServer): boolean => paused !== undefined;

/** Whether the server is a pooler's, and points to one node until Muster changes that. */
export const isFixedRoute = (server: ProxyServer): boolean => isPooled(server) && server.node !== null;

/** The backends that a pause would block. */
export const listPausable = (servers: readonly ProxyServer[]): ProxyServer[] =>
  servers.filter(({ forLeader, paused, cannotPause }) => forLeader && paused !== undefined && cannotPause === "");

export const joinIds = (servers: readonly ProxyServer[]): string => servers.map(({ id }) => id).join(",");
export const joinBackends = (servers: readonly ProxyServer[]): string =>
  [...new Set(servers.map(({ backend }) => backend))].join(",");
