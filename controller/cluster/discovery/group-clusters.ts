/** Sorts the nodes that were seen into clusters, names them, and finds which needs which. Pure. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { adviseBootSetup } from "../../../shared/definition/boot-setup.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { isAt } from "../observations/is-at.ts";
import { attachProxies } from "./attach-proxies.ts";
import type { DiscoveredCluster, SeenProxy, SeenServer } from "./discovered-site.ts";

export interface SeenProduct {
  readonly definition: Definition;
  readonly seenServers: readonly SeenServer[];
}

interface Group {
  readonly definition: Definition;
  readonly nodes: readonly SeenServer[];
}

/** Groups the nodes into clusters, each listed after the clusters that it needs. `managed` lists the clusters that already have a file. */
export function groupClusters(
  products: readonly SeenProduct[],
  managed: readonly Cluster[],
  proxies: readonly SeenProxy[] = [],
): DiscoveredCluster[] {
  const groups = products.flatMap(({ definition, seenServers }) =>
    groupNodes(definition, seenServers).map((nodes): Group => ({ definition, nodes })),
  );
  const taken = new Set(managed.map(({ name }) => name));
  const named = groups.map((group) => {
    const known = managed.find((cluster) => isDeclaredBy(cluster, group));
    return { ...group, known, name: known?.name ?? chooseName(group, taken) };
  });
  const clusters = named.map(({ definition, nodes, name, known }): DiscoveredCluster => {
    const uses = nodes.flatMap((from) =>
      from.uses.map((endpoint) => ({
        endpoint,
        serving: named.filter(
          (other) => other.name !== name && other.nodes.some((to) => to.ports.length > 0 && isAt(to, endpoint, from)),
        ),
      })),
    );
    const needs = [...new Set(uses.flatMap(({ serving }) => serving.map((other) => other.name)))];
    const unserved = [...new Set(uses.flatMap(({ endpoint, serving }) => (serving.length > 0 ? [] : [endpoint])))];
    const undeclared = nodes.filter(({ host }) => known && !known.nodes.some((node) => node.host === host));
    const merged = borrowOptions(definition, mergeOnHosts(definition, nodes));
    const inFront = attachProxies(merged, proxies, Object.keys(definition.bindings).length > 0);
    return {
      name,
      product: definition.product,
      nodes: merged,
      ...(inFront.length > 0 && { proxies: inFront }),
      needs,
      problems: [
        ...listStrangers(nodes).map(
          (member) =>
            `${member} is a member, and was not seen running on a host with an agent: start it, or add its host (muster host add)`,
        ),
        ...undeclared.map(({ host }) => `${host} is a member, and its cluster file lacks it`),
      ],
      notes: [
        ...(needs.length === 0 && unserved.length > 0
          ? [`It uses ${unserved.join(", ")}, where no cluster was found. If Muster manages that, add it to needs.`]
          : []),
        ...proposeBootSetup(definition, nodes),
      ],
      isManaged: known !== undefined,
    };
  });
  return sortByNeeds(clusters, ({ name }) => name);
}

/** Marks the nodes of each cluster that lacks a role that the definition requires. A node whose roles are unknown may have it. */
export function markUnsupported(definition: Definition, seenServers: readonly SeenServer[]): SeenServer[] {
  const required = Object.entries(definition.discovery?.requires ?? {});
  const groups = required.length > 0 ? groupNodes(definition, seenServers) : [];
  return seenServers.map((one) => {
    const group = groups.find((nodes) => nodes.includes(one)) ?? [];
    const [, why = ""] =
      required.find(([role]) => group.every(({ roles }) => roles.length > 0 && !roles.includes(role))) ?? [];
    return { ...one, unsupported: one.unsupported || why };
  });
}

/**
 * Gives the options that one node `lends` to the nodes that could not report theirs. A host that is asked for a secret then decides the
 * options that go with the secret, so it must pin them too.
 */
function borrowOptions({ options: declared }: Definition, nodes: readonly SeenServer[]): SeenServer[] {
  const lent = nodes.find(({ lends }) => lends)?.lends ?? {};
  const forFile = Object.fromEntries(Object.entries(lent).filter(([name]) => !declared[name]?.decidedBy));
  return nodes.map((node) => {
    if (node.lends) return node;
    const asks = node.asks.map((ask) => ({ ...ask, pins: { ...lent, ...ask.pins } }));
    return { ...node, options: { ...forFile, ...node.options }, asks };
  });
}

/** Returns notes on how the cluster should start at boot. They are only proposals, because `autostart` lets Muster act without a person. */
function proposeBootSetup(definition: Definition, nodes: readonly SeenServer[]): string[] {
  const units = nodes.flatMap(({ host, units: own }) =>
    own.map(({ unit, enabled }) => ({ node: host, unit, state: enabled ? "enabled" : "disabled" })),
  );
  const { autostart, disable, risk } = adviseBootSetup(definition, units);
  const commands = [...Map.groupBy(disable, ({ unit }) => unit)].map(
    ([unit, on]) => `On ${[...new Set(on.map(({ node }) => node))].join(", ")}: systemctl disable ${unit}`,
  );
  return [
    ...(autostart ? ["To have it come back after a reboot, add to its file: autostart: true"] : []),
    ...(commands.length > 0 ? [`It starts at boot now, which is not safe: ${risk}. ${commands.join(". ")}`] : []),
  ];
}

/** Sorts items so that each comes after the items that it needs, and otherwise as given. Items in a cycle keep their order. */
export function sortByNeeds<T extends { readonly needs: readonly string[] }>(
  all: readonly T[],
  nameOf: (one: T) => string,
): T[] {
  const sorted: T[] = [];
  const visited = new Set<T>();
  const visit = (one: T): void => {
    if (visited.has(one)) return;
    visited.add(one);
    for (const other of all) if (one.needs.includes(nameOf(other))) visit(other);
    sorted.push(one);
  };
  for (const one of all) visit(one);
  return sorted;
}

/**
 * Groups a product's nodes by their cluster identity, or by the members that they list. Nodes with different identities never share a
 * cluster, whatever they list: one may be a copy of the other, or a new member that has not joined yet.
 */
function groupNodes({ discovery, servers }: Definition, seenServers: readonly SeenServer[]): SeenServer[][] {
  if (!discovery?.identity && !discovery?.members) return seenServers.length > 0 ? [[...seenServers]] : [];
  const groups = [...Map.groupBy(seenServers, (one) => one.identity || one).values()];
  const lists = (from: SeenServer, to: SeenServer): boolean => from.members.some((entry) => isAt(to, entry, from));
  const isLinked = (a: SeenServer, b: SeenServer): boolean => lists(a, b) || lists(b, a);
  // Nodes that report nothing yet, as before a login exists, share one incomplete file. If a product declares no servers, its hosts that
  // name no members form one cluster too. The limits of its roles reveal when that is wrong.
  const isMute = ({ identity, members, unknown }: SeenServer): boolean =>
    identity === "" && members.length === 0 && (unknown.length > 0 || !servers);
  const belongTogether = (a: readonly SeenServer[], b: readonly SeenServer[]): boolean =>
    (!a.some(({ identity }) => identity) || !b.some(({ identity }) => identity)) &&
    (a.some((one) => b.some((other) => isLinked(one, other))) || [...a, ...b].every(isMute));
  const merged: SeenServer[][] = [];
  for (const group of groups) {
    for (let at = 0; at < merged.length; at += 1) {
      if (!belongTogether(group, merged[at] ?? [])) continue;
      group.push(...merged.splice(at, 1).flat());
      at = -1;
    }
    merged.push(group);
  }
  return merged.map((group) => group.toSorted((a, b) => seenServers.indexOf(a) - seenServers.indexOf(b)));
}

function listStrangers(nodes: readonly SeenServer[]): string[] {
  const strangers = nodes.flatMap((from) => from.members.filter((entry) => !nodes.some((to) => isAt(to, entry, from))));
  return [...new Set(strangers)];
}

/** Merges servers of different kinds on one host into one node that has the roles of all. */
function mergeOnHosts({ roles: declared, servers = {} }: Definition, nodes: readonly SeenServer[]): SeenServer[] {
  const merged: SeenServer[] = [];
  for (const node of nodes) {
    const isOtherKind = (other: SeenServer): boolean =>
      other.host === node.host && other.id === node.id && !other.roles.some((role) => node.roles.includes(role));
    const at = Object.keys(servers).length > 1 ? merged.findIndex(isOtherKind) : -1;
    const other = merged[at];
    if (!other) merged.push(node);
    else
      merged[at] = {
        ...node,
        ...other,
        roles: Object.keys(declared).filter((role) => other.roles.includes(role) || node.roles.includes(role)),
        member: other.member ?? node.member,
        options: { ...node.options, ...other.options },
        says: [...new Set([...other.says, ...node.says])],
        unknown: [...new Set([...other.unknown, ...node.unknown])],
        asks: [...other.asks, ...node.asks],
        units: [...other.units, ...node.units],
      };
  }
  return merged;
}

/** Whether a cluster file declares a node of this group. If a host has several servers of the product, the unit tells them apart. */
function isDeclaredBy(cluster: Cluster, { definition, nodes }: Group): boolean {
  if (cluster.product !== definition.product) return false;
  const unitOptions = Object.values(definition.servers ?? {}).map(({ unit }) => unit);
  return nodes.some(({ host, options, units }) =>
    cluster.nodes.some((node) => {
      const stated = { ...cluster.options, ...node.options };
      const isNamed = unitOptions.some((name) => units.some(({ unit }) => unit === stated[name]));
      const isUnnamed = unitOptions.every(
        (name) => !(name in options) && stated[name] === definition.options[name]?.default,
      );
      return node.host === host && (isNamed || isUnnamed);
    }),
  );
}

const NAME_CHARACTERS = 56;

/** Chooses an unused name for a cluster, from its own name or else its product, and adds the name to `taken`. */
function chooseName({ definition: { product }, nodes }: Group, taken: Set<string>): string {
  const own = (nodes.find(({ name }) => name !== "")?.name ?? "")
    .toLowerCase()
    .slice(0, NAME_CHARACTERS)
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replaceAll(/^-|-$/g, "");
  const wanted = own === "" || own === "order" ? product : own;
  let name = wanted;
  for (let n = 2; taken.has(name); n += 1) name = `${wanted}-${n}`;
  taken.add(name);
  return name;
}
