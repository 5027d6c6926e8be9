/** Pairs the members that a product lists with the nodes of the cluster file, one to one. Pure. */
import type { Cluster, ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { isAddress, isAt, type Place, splitEntry } from "../is-at.ts";
import type { ListedMember } from "./read-layout.ts";

export interface IdentifiedNode {
  readonly node: ClusterNode;
  /** The addresses of the node's host. Empty if its agent has not reported them. */
  readonly addresses: readonly string[];
  /** What the node calls itself. Null if that is unknown. */
  readonly ownName: string | null;
}

export interface Matching {
  readonly pairs: ReadonlyMap<ClusterNode, ListedMember>;
  readonly undeclared: readonly ListedMember[];
  readonly unlisted: readonly ClusterNode[];
  /** Members that may be declared nodes under another name. Only their number was compared. */
  readonly unidentified: readonly ListedMember[];
}

type Match = (one: IdentifiedNode, member: ListedMember) => boolean;

export const hasRoles = ({ roles: declared }: ClusterNode, { roles = [], role }: Omit<ListedMember, "name">): boolean =>
  (role === undefined || declared.includes(role)) &&
  (roles.length === 0 || [...roles, ...declared].every((one) => roles.includes(one) && declared.includes(one)));

/** Pairs members with nodes. `teller` is the node that listed the members, and `resolved` maps their names to addresses on its host. */
export function matchMembers(
  nodes: readonly IdentifiedNode[],
  members: readonly ListedMember[],
  teller: ClusterNode,
  resolved: ReadonlyMap<string, readonly string[]> = new Map(),
): Matching {
  const isNamed: Match = ({ node, ownName }, { name }) =>
    [node.member, ownName].some((own) => own?.toLowerCase() === name.toLowerCase());
  const isOnHost: Match = (one, { name, host }) =>
    [name, host ?? name].some((entry) => isAt(describePlace(one), entry, teller));
  const listResolved = ({ name, host = name }: ListedMember): string[] => {
    const { host: own, port } = splitEntry(host);
    return (resolved.get(own) ?? []).map((address) => `[${address}]${port === undefined ? "" : `:${port}`}`);
  };
  const isAtAddress: Match = (one, member) =>
    listResolved(member).some((entry) => isAt(describePlace(one), entry, teller));
  const index = Map.groupBy(
    nodes.flatMap((one) => [...describePlace(one).addresses, one.ownName ?? ""].map((name) => ({ one, name }))),
    ({ name }) => toIndexKey(name),
  );
  const pairs = new Map<ClusterNode, ListedMember>();
  const left = new Set(members);
  // The surest kind of match comes first, because a host may have several nodes.
  const matches: Match[] = [
    (one, member) => isOnHost(one, member) && member.role !== undefined && hasRoles(one.node, member),
    isNamed,
    (one, member) => isOnHost(one, member) && hasRoles(one.node, member),
    isOnHost,
    (one, member) => isAtAddress(one, member) && hasRoles(one.node, member),
    isAtAddress,
  ];
  for (const isMatch of matches)
    for (const member of left) {
      const near = [member.name, member.host ?? member.name, teller.host, ...listResolved(member)].flatMap(
        (name) => index.get(toIndexKey(name)) ?? [],
      );
      const node = near.find(({ one }) => !pairs.has(one.node) && isMatch(one, member))?.one.node;
      if (!node) continue;
      pairs.set(node, member);
      left.delete(member);
    }
  const byFile = nodes.filter((one) => {
    const member = pairs.get(one.node);
    return member && (one.node.member !== null || isOnHost(one, member));
  });
  const unpaired = nodes.filter(({ node }) => !pairs.has(node));
  return { pairs, ...countRest(unpaired, [...left], 2 * byFile.length < nodes.length) };
}

/**
 * Sorts the unpaired members and nodes into undeclared, unidentified and unlisted ones. A name that matches no node proves nothing if the
 * product has its own names for most nodes, or if it is an address and a node's addresses are unknown. Such members are undeclared only if
 * they outnumber the nodes that they could be.
 */
function countRest(
  nodes: readonly IdentifiedNode[],
  members: readonly ListedMember[],
  hasOwnNames: boolean,
): Omit<Matching, "pairs"> {
  const mayBe: Match = ({ node, ownName, addresses }, member) =>
    node.member === null &&
    ownName === null &&
    hasRoles(node, member) &&
    (hasOwnNames || (addresses.length === 0 && isAddress(splitEntry(member.host ?? member.name).host)));
  const unlisted = new Set(nodes);
  const undeclared: ListedMember[] = [];
  const unidentified: ListedMember[] = [];
  for (const alike of Map.groupBy(members, ({ roles, role }) => `${roles} ${role}`).values()) {
    const possible = [...unlisted].filter((one) => alike.some((member) => mayBe(one, member)));
    (possible.length >= alike.length ? unidentified : undeclared).push(...alike);
    if (possible.length <= alike.length) for (const one of possible) unlisted.delete(one);
  }
  return { undeclared, unidentified, unlisted: [...unlisted].map(({ node }) => node) };
}

/**
 * Returns whether the product lists each node as running. Silent nodes that are listed by IP address cannot be matched to their rows,
 * so all of them count as running if any unmatched row does.
 */
export function readRunning({ nodes }: Cluster, matchings: readonly Matching[]): Map<string, boolean> {
  const running = new Map<string, boolean>();
  for (const { pairs, unidentified } of matchings) {
    const isEachListed = pairs.size + unidentified.length === nodes.length;
    const ofRest = isEachListed ? unidentified.some(({ runs }) => runs !== false) : undefined;
    for (const node of nodes) {
      const runs = pairs.has(node) ? pairs.get(node)?.runs : ofRest;
      if (runs !== undefined && !running.get(node.name)) running.set(node.name, runs);
    }
  }
  return running;
}

function describePlace({ node: { name, host, member, port }, addresses }: IdentifiedNode): Place {
  const names = [name, host, ...(member === null ? [] : [member]), ...addresses];
  return { host, member, port, ports: [], addresses: names.map((one) => one.toLowerCase()) };
}

function toIndexKey(name: string): string {
  const { host } = splitEntry(name);
  return isAddress(host) ? host : (host.split(".", 1)[0] ?? "");
}
