/** Has the agents look for the servers of each product and probe them as provisional nodes. Changes nothing. */

import type { Cluster, ClusterNode } from "../../../shared/cluster/cluster.ts";
import { readOptionValues, resolveOptions } from "../../../shared/definition/options.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { MusterError } from "../../../shared/errors.ts";
import { DISCOVERY, readSite, type Site, type UnmatchedServer } from "../../../shared/state/found-server.ts";
import type { DiscoveredHost, DiscoveredSite, SeenProxy } from "../../cluster/discovery/discovered-site.ts";
import { groupClusters, markUnsupported, type SeenProduct } from "../../cluster/discovery/group-clusters.ts";
import { readSeenProxies, readSeenServers } from "../../cluster/discovery/read-seen-servers.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import { hasDefinition } from "../../cluster/observations/definitions-of-host.ts";
import { ROLL_CALL_PROBE } from "../../cluster/observations/node-evaluation.ts";
import type { ObservationReader } from "../../cluster/observations/observation-reader.ts";
import { readingOf } from "../../cluster/observations/observation-store.ts";
import { listDiscoveryProbes } from "../../cluster/plan/required-probes.ts";
import { type ProbeAllDependencies, probeAll } from "./probe-all.ts";

export interface DiscoveryDependencies extends ProbeAllDependencies {
  /** The clusters that have a file. */
  readonly managed: readonly Cluster[];
  /** The definitions of proxies, which are looked for in front of any product. */
  readonly proxies?: readonly Definition[];
}

interface ProductFindings extends SeenProduct {
  /** The server processes that could not be matched to a unit of systemd. */
  readonly strays: readonly (UnmatchedServer & { readonly host: string })[];
  /** The hosts that could not be asked, with the reason. */
  readonly unasked: ReadonlyMap<string, string>;
  /** For each host that answered, this says whether its agent has searched for servers. */
  readonly searched: ReadonlyMap<string, boolean>;
  readonly proxies: readonly SeenProxy[];
}

/**
 * Discovers the clusters on the requested hosts. `definitions` holds the definition of the requested product, or all
 * definitions if the request names none. Throws MusterError("bad-input").
 */
export async function liveDiscovery(
  dependencies: DiscoveryDependencies,
  definitions: readonly Definition[],
  request: DiscoveryRequest,
): Promise<DiscoveredSite> {
  const isForAllProducts = request.product === "";
  if (isForAllProducts && Object.keys(request.options).length > 0)
    throw new MusterError("bad-input", "an option belongs to a product: muster discover PRODUCT --option NAME=VALUE");
  const wanted = request.hosts.length > 0 ? request.hosts : [...dependencies.observations.agents.keys()];
  const hosts = [...new Set(wanted)].toSorted();
  const products: ProductFindings[] = [];
  const silent = new Map<string, string>();
  // Products are surveyed one at a time, because provisional nodes are named after their hosts and would collide.
  for (const definition of definitions) {
    if (definition.discovery?.nodes || Object.keys(definition.discover).length > 0)
      products.push(await surveyProduct(dependencies, definition, request, hosts, silent));
    else if (!isForAllProducts)
      throw new MusterError(
        "bad-input",
        `the definition of ${definition.product} does not say how to detect its roles`,
      );
  }
  const unsearched = listUnsearched(products);
  const proxyHosts = hosts.filter((host) => !unsearched.has(host));
  const proxies: SeenProxy[] = [];
  for (const definition of dependencies.proxies ?? []) {
    const proxyRequest = { ...request, product: "", options: {} };
    proxies.push(...(await surveyProduct(dependencies, definition, proxyRequest, proxyHosts, silent)).proxies);
  }
  const seenProducts = products.map((product) => selectSeenServers(product, products, unsearched, isForAllProducts));
  const clusters = groupClusters(seenProducts, dependencies.managed, proxies);
  const unmanaged = listUnmanagedServers(products, proxies);
  const inClusters = new Set(clusters.flatMap((one) => [...one.nodes, ...(one.proxies ?? [])].map(({ host }) => host)));
  // A host is also listed by itself if it is in no cluster, or could not be asked about some product.
  const others = hosts.flatMap((host): DiscoveredHost[] => {
    const unknown = [...new Set(products.flatMap(({ unasked }) => unasked.get(host) ?? []))];
    if (inClusters.has(host) && unknown.length === 0) return [];
    const noDatabase = unsearched.has(host)
      ? "no database was seen; its agent cannot search for servers in a rehearsal or without systemd"
      : "no database runs there";
    const nothing = isForAllProducts ? noDatabase : `nothing of ${definitions[0]?.title} was seen running`;
    const seen = unmanaged.flatMap((one) => (one.host === host ? [one.says] : []));
    const says = unknown.length + seen.length > 0 ? [...unknown, ...seen] : [nothing];
    return [{ host, roles: [], member: null, says, unknown }];
  });
  return { clusters, unmanaged, others };
}

/** Whether `product` runs on the host as a component of another product, and so is no cluster of its own there. */
function isComponent(products: readonly ProductFindings[], product: string, host: string): boolean {
  return products.some(
    ({ definition, seenServers }) =>
      definition.discovery?.includes.includes(product) &&
      seenServers.some((one) => one.host === host && one.roles.length > 0),
  );
}

/** Keeps those servers of one product that may be nodes of a cluster. */
function selectSeenServers(
  { definition, seenServers }: ProductFindings,
  products: readonly ProductFindings[],
  unsearched: ReadonlySet<string>,
  isForAllProducts: boolean,
): SeenProduct {
  const candidates = seenServers.filter(({ host, roles, unknown, asks, unsupported }) => {
    const mayHaveRole = roles.length + unknown.length + asks.length > 0;
    return unsupported === "" && mayHaveRole && !isComponent(products, definition.product, host);
  });
  const hasSignOfProduct = definition.discovery?.present || candidates.some(({ roles }) => roles.length > 0);
  if (hasSignOfProduct || !isForAllProducts) return { definition, seenServers: candidates };
  // The probes may have failed just because the product is absent, so only servers that an agent has found are kept.
  return { definition, seenServers: candidates.filter(({ host }) => definition.servers && !unsearched.has(host)) };
}

/** Describes the servers that Muster cannot manage: those without a matching unit, and unsupported ones. */
function listUnmanagedServers(
  products: readonly ProductFindings[],
  proxies: readonly SeenProxy[],
): { host: string; says: string }[] {
  const strays = products.flatMap(({ definition, strays: own }) =>
    own.flatMap((one) => (isComponent(products, definition.product, one.host) ? [] : [{ ...one, definition }])),
  );
  // Several products may have found the same process, which is reported only once.
  const straysByProcess = Map.groupBy(strays, ({ host, pid }) => `${host}/${pid}`);
  const unmatchedServers = [...straysByProcess.values()].flatMap((same) => {
    const definitions = same.map(({ definition }) => definition);
    return same.slice(0, 1).map((one) => ({ host: one.host, says: describeUnmatchedServer(definitions, one) }));
  });
  const unsupportedServers = [...products.flatMap(({ seenServers }) => seenServers), ...proxies].flatMap(
    ({ host, unsupported }) => (unsupported === "" ? [] : [{ host, says: unsupported }]),
  );
  return [...unmatchedServers, ...unsupportedServers];
}

/**
 * Lists the hosts whose agent answered but cannot search for servers: simulated hosts and those without systemd. They
 * are probed for every product, so a probe that fails there proves nothing.
 */
function listUnsearched(products: readonly ProductFindings[]): Set<string> {
  const answered = new Set(products.flatMap(({ searched }) => [...searched.keys()]));
  return new Set([...answered].filter((host) => !products.some(({ searched }) => searched.get(host))));
}

/**
 * Looks for one product in two rounds: a roll call finds its servers on each host, and then those servers are probed. A
 * host that gives no answer is added to `silent`, so that later surveys do not wait for it again.
 */
async function surveyProduct(
  dependencies: DiscoveryDependencies,
  definition: Definition,
  request: DiscoveryRequest,
  hosts: readonly string[],
  silent: Map<string, string>,
): Promise<ProductFindings> {
  const given = readOptionValues(definition, request.options);
  const options = resolveOptions(definition, given);
  if (!options.ok)
    throw new MusterError("bad-input", options.problems.map(({ message, fix }) => `${message}: ${fix}`).join("; "));
  const unasked = new Map<string, string>();
  const asked = hosts.filter((host) => {
    const why = silent.get(host) ?? whyNotProbed(dependencies, definition, host, request.product === "");
    if (why) unasked.set(host, why);
    return why === null;
  });
  const createCluster = (nodes: readonly ClusterNode[]): Cluster => ({
    ...{ name: DISCOVERY, product: definition.product, needs: [], fileDigest: "" },
    ...{ options: options.values, stated: Object.keys(given), nodes },
  });
  const wholeHosts = asked.map((host): ClusterNode => {
    return { name: host, host, id: null, port: null, member: null, roles: Object.keys(definition.roles) };
  });
  const readRollCall = await probeOnce(dependencies, createCluster(wholeHosts), definition, () => [ROLL_CALL_PROBE]);
  const strays: ProductFindings["strays"][number][] = [];
  const searched = new Map<string, boolean>();
  const nodes = wholeHosts.flatMap((node) => {
    const reading = readRollCall(node.name, ROLL_CALL_PROBE);
    if (!reading.seen && reading.why === "not-looked") {
      for (const map of [silent, unasked]) map.set(node.host, reading.reason);
      return [];
    }
    if (!reading.seen && definition.servers) {
      unasked.set(node.host, `its agent could not look for ${definition.title}: ${reading.reason}`);
      return [];
    }
    const site = reading.seen ? readSite(reading.value) : null;
    if (reading.seen) searched.set(node.host, site !== null);
    strays.push(...(site?.strays ?? []).map((server) => ({ ...server, host: node.host })));
    return site && definition.servers ? listServerNodes(definition, node, site, given) : [node];
  });
  const cluster = createCluster(nodes);
  const listProbes = (node: ClusterNode): string[] => [ROLL_CALL_PROBE, ...listDiscoveryProbes(definition, node)];
  const survey = {
    cluster,
    definition,
    readObservation: await probeOnce(dependencies, cluster, definition, listProbes),
  };
  const seenServers = nodes.flatMap((node) => readSeenServers(survey, node));
  const proxies = definition.proxy ? nodes.flatMap((node) => readSeenProxies(survey, node)) : [];
  return { definition, strays, unasked, searched, proxies, seenServers: markUnsupported(definition, seenServers) };
}

/**
 * Creates a provisional node for each running server. If the request names a unit, only the server in that unit counts.
 */
function listServerNodes(
  { servers = {} }: Definition,
  host: ClusterNode,
  site: Site,
  given: Readonly<Record<string, unknown>>,
): ClusterNode[] {
  const running = site.servers.flatMap(({ server, unit, running: runs }) => {
    const declared = servers[server];
    if (!declared || !runs) return [];
    const isUnitRequested = declared.unit in given;
    return !isUnitRequested || site.units[server] === unit ? [{ declared, unit }] : [];
  });
  return running.map(({ declared, unit }, i) => ({
    ...host,
    name: i === 0 ? host.name : `${host.name}_${i + 1}`,
    roles: declared.on ?? host.roles,
    options: { [declared.unit]: unit },
  }));
}

async function probeOnce(
  dependencies: DiscoveryDependencies,
  cluster: Cluster,
  definition: Definition,
  listProbes: (node: ClusterNode) => readonly string[],
): Promise<ObservationReader> {
  const round = { mode: { raw: false, once: true }, beatMs: 0, listProbes };
  const { findAnswer } = await probeAll(dependencies, cluster, definition, round);
  return (node, probe) => {
    const answer = findAnswer(node, probe);
    if (answer.is === "silent") return { seen: false, why: "not-looked", reason: answer.reason };
    return readingOf(answer.observation, 0);
  };
}

/**
 * Says why a host is not probed for a product, or returns null if it is probed. The result "" leaves the host out
 * without a message: in a search for all products, a missing definition is normal, because a site installs its own
 * definitions only on the hosts of those products.
 */
function whyNotProbed(
  { observations, now }: DiscoveryDependencies,
  { product, digest }: Definition,
  host: string,
  isForAllProducts: boolean,
): string | null {
  const presence = agentPresence(observations, host, now());
  if (presence.is === "never-seen") return "its agent has never reported";
  if (presence.is === "silent") return "its agent is silent";
  // An agent that has not reported yet still answers if it is there.
  const { heartbeat } = presence.lastSeen;
  if (hasDefinition(heartbeat, product, digest)) return null;
  const theirs = heartbeat.digests[product];
  if (theirs === undefined) return isForAllProducts ? "" : `it has no definition of ${product}`;
  return isForAllProducts
    ? "it has other definitions than the controller: see muster products, and upgrade its agent"
    : `it has another definition of ${product}, ${theirs}: the controller has ${digest}`;
}

/** Explains why a process matches no unit. `definitions` are those of the products that have a program of its name. */
function describeUnmatchedServer(
  definitions: readonly Definition[],
  { server, pid, why, unit }: UnmatchedServer,
): string {
  const either = (name: (definition: Definition) => string): string => [...new Set(definitions.map(name))].join(" or ");
  const what = `${either(({ servers, title }) => servers?.[server]?.title ?? title)} (pid ${pid})`;
  if (why === "container") return `${what} runs in a container`;
  if (why === "no-unit") return `${what} runs without a unit file of systemd`;
  const pin = `pinnedOptions, ${either(({ product }) => product)}, ${definitions[0]?.servers?.[server]?.unit}`;
  return `${what} runs in the unit ${unit}, whose file does not start it. If that is its own unit, pin it in agent.yaml (${pin})`;
}

export interface DiscoveryRequest {
  /** Empty: all. */
  readonly product: string;
  /** Empty: every host with an agent. */
  readonly hosts: readonly string[];
  /** Options of the definition that differ from their defaults. */
  readonly options: Readonly<Record<string, unknown>>;
}
