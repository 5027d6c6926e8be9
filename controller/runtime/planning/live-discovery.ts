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
  readonly strays: readonly (UnmatchedServer & { readonly host: string })[];
  /** The hosts that could not be asked, with the reason. */
  readonly unasked: ReadonlyMap<string, string>;
  /** By host that answered: whether its agent has searched for servers. */
  readonly searched: ReadonlyMap<string, boolean>;
  readonly proxies: readonly SeenProxy[];
}

/** `definitions`: of the request's product, or all. Throws MusterError("bad-input"). */
export async function liveDiscovery(
  dependencies: DiscoveryDependencies,
  definitions: readonly Definition[],
  request: DiscoveryRequest,
): Promise<DiscoveredSite> {
  const isWhole = request.product === "";
  if (isWhole && Object.keys(request.options).length > 0)
    throw new MusterError("bad-input", "an option belongs to a product: muster discover PRODUCT --option NAME=VALUE");
  const wanted = request.hosts.length > 0 ? request.hosts : [...dependencies.observations.agents.keys()];
  const hosts = [...new Set(wanted)].toSorted();
  const products: ProductFindings[] = [];
  const silent = new Map<string, string>();
  // One after the other: provisional nodes have the names of their hosts.
  for (const definition of definitions) {
    if (definition.discovery?.nodes || Object.keys(definition.discover).length > 0)
      products.push(await surveyProduct(dependencies, definition, request, hosts, silent));
    else if (!isWhole)
      throw new MusterError(
        "bad-input",
        `the definition of ${definition.product} does not say how to detect its roles`,
      );
  }
  const unsearched = listUnsearched(products);
  const proxyHosts = hosts.filter((host) => !unsearched.has(host));
  const proxies: SeenProxy[] = [];
  for (const definition of dependencies.proxies ?? []) {
    const any = { ...request, product: "", options: {} };
    proxies.push(...(await surveyProduct(dependencies, definition, any, proxyHosts, silent)).proxies);
  }
  const isPart = (product: string, host: string): boolean =>
    products.some(
      ({ definition, seenServers }) =>
        definition.discovery?.includes.includes(product) &&
        seenServers.some((one) => one.host === host && one.roles.length > 0),
    );
  const nodes = products.map(({ definition, seenServers }) => {
    const open = seenServers.filter(
      ({ host, roles, unknown, asks, unsupported }) =>
        unsupported === "" && roles.length + unknown.length + asks.length > 0 && !isPart(definition.product, host),
    );
    // Where nothing tells that a product is there, its probes fail for that very reason.
    const isThere = definition.discovery?.present || open.some(({ roles }) => roles.length > 0);
    const found = open.filter(({ host }) => definition.servers && !unsearched.has(host));
    return { definition, seenServers: isThere || !isWhole ? open : found };
  });
  const clusters = groupClusters(nodes, dependencies.managed, proxies);
  const strays = products.flatMap(({ definition, strays: own }) =>
    own.flatMap((one) => (isPart(definition.product, one.host) ? [] : [{ ...one, definition }])),
  );
  const unmanaged = [
    ...[...Map.groupBy(strays, ({ host, pid }) => `${host}/${pid}`).values()].flatMap((same) => {
      const definitions = same.map(({ definition }) => definition);
      return same.slice(0, 1).map((one) => ({ host: one.host, says: describeUnmatchedServer(definitions, one) }));
    }),
    ...[...products.flatMap(({ seenServers }) => seenServers), ...proxies].flatMap(({ host, unsupported }) =>
      unsupported === "" ? [] : [{ host, says: unsupported }],
    ),
  ];
  const inClusters = new Set(clusters.flatMap((one) => [...one.nodes, ...(one.proxies ?? [])].map(({ host }) => host)));
  const others = hosts.flatMap((host): DiscoveredHost[] => {
    const unknown = [...new Set(products.flatMap(({ unasked }) => unasked.get(host) ?? []))];
    if (inClusters.has(host) && unknown.length === 0) return [];
    const noDatabase = unsearched.has(host)
      ? "no database was seen; its agent cannot search for servers in a rehearsal or without systemd"
      : "no database runs there";
    const nothing = isWhole ? noDatabase : `nothing of ${definitions[0]?.title} was seen running`;
    const seen = unmanaged.flatMap((one) => (one.host === host ? [one.says] : []));
    const says = unknown.length + seen.length > 0 ? [...unknown, ...seen] : [nothing];
    return [{ host, roles: [], member: null, says, unknown }];
  });
  return { clusters, unmanaged, others };
}

/** Simulated hosts and those without systemd. They are probed for every product, so a probe that fails there shows nothing. */
function listUnsearched(products: readonly ProductFindings[]): Set<string> {
  const answered = new Set(products.flatMap(({ searched }) => [...searched.keys()]));
  return new Set([...answered].filter((host) => !products.some(({ searched }) => searched.get(host))));
}

/** `silent`: the hosts that gave no answer, which are not waited for again. */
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
  const called = await probeOnce(dependencies, createCluster(wholeHosts), definition, () => [ROLL_CALL_PROBE]);
  const strays: ProductFindings["strays"][number][] = [];
  const searched = new Map<string, boolean>();
  const nodes = wholeHosts.flatMap((node) => {
    const reading = called(node.name, ROLL_CALL_PROBE);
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

/** A provisional node for each running server. A unit that the request names selects among them. */
function listServerNodes(
  { servers = {} }: Definition,
  host: ClusterNode,
  site: Site,
  given: Readonly<Record<string, unknown>>,
): ClusterNode[] {
  const running = site.servers.flatMap(({ server, unit, running: runs }) => {
    const declared = servers[server];
    return declared && runs && (!(declared.unit in given) || site.units[server] === unit) ? [{ declared, unit }] : [];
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

/** Null if it is probed; "" if it is left out without a word. A site's own definition is installed only on that product's hosts. */
function whyNotProbed(
  { observations, now }: DiscoveryDependencies,
  { product, digest }: Definition,
  host: string,
  isWhole: boolean,
): string | null {
  const presence = agentPresence(observations, host, now());
  if (presence.is === "never-seen") return "its agent has never reported";
  if (presence.is === "silent") return "its agent is silent";
  // An agent that has not reported yet still answers if it is there.
  const { heartbeat } = presence.lastSeen;
  if (hasDefinition(heartbeat, product, digest)) return null;
  const theirs = heartbeat.digests[product];
  if (theirs === undefined) return isWhole ? "" : `it has no definition of ${product}`;
  return isWhole
    ? "it has other definitions than the controller: see muster products, and upgrade its agent"
    : `it has another definition of ${product}, ${theirs}: the controller has ${digest}`;
}

/** `definitions`: of the products whose programs have its name. */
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
