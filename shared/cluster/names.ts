/**
 * Other spellings of the names of nodes and hosts. A host is never matched loosely: its name is the identity in its agent's certificate.
 * Pure.
 */
import { normalizeText } from "../document/decode-text.ts";
import { listNames, nearest } from "../document/nearest.ts";
import { LIMITS } from "../limits.ts";
import { memoizeLast } from "../memoize-last.ts";
import { type Cluster, type ClusterNode, findNode } from "./cluster.ts";

const foldName = (name: string): string => normalizeText(name).trim().toLowerCase().replace(/\.$/, "");
/** An address has no short form. */
const shortenHost = (name: string): string => (/^[\d.]+$/.test(name) ? name : (foldName(name).split(".", 1)[0] ?? ""));

const groupNodes = memoizeLast((nodes: readonly ClusterNode[]) => Map.groupBy(nodes, ({ name }) => shortenHost(name)));
const listSimilarNodes = ({ nodes }: Cluster, typed: string): ClusterNode[] =>
  groupNodes(nodes).get(shortenHost(typed)) ?? [];

/** The only node that it names in another case or without its domain. Otherwise as typed: a domain that the file does not state may be another. */
export function resolveNodeName(cluster: Cluster, typed: string): string {
  if (findNode(cluster, typed) || typed.length > LIMITS.nameCharacters) return typed;
  const [only, other] = listSimilarNodes(cluster, typed).filter(({ name, host }) =>
    [foldName(name), shortenHost(name), foldName(host)].includes(foldName(typed)),
  );
  return only && !other ? only.name : typed;
}

/** The end of a message about a name that fits no node, or several. */
export function suggestNodes(cluster: Cluster, typed: string): string {
  const names = listSimilarNodes(cluster, typed).map(({ name }) => name);
  return names.length === 0 ? "" : `; similar: ${listNames(names)}`;
}

/** More warnings of one kind add nothing. */
const MAX_WARNINGS = 10;

export function warnOfTwinHosts({ nodes }: Cluster): string[] {
  const groups = Map.groupBy(new Set(nodes.map(({ host }) => host)), shortenHost);
  return [...groups]
    .flatMap(([short, hosts]) => {
      const spellings = Map.groupBy(hosts, foldName);
      return spellings.has(short) ? [hosts] : [...spellings.values()];
    })
    .filter((hosts) => hosts.length > 1)
    .slice(0, MAX_WARNINGS)
    .map(
      (hosts) =>
        `${hosts.slice(0, MAX_WARNINGS).join(" and ")} may be one host, but each needs an agent of exactly that name: if so, spell them alike`,
    );
}

/** For each declared host without an agent, the agents of a similar name. */
export function warnOfNearAgents(declared: readonly string[], agents: ReadonlyMap<string, unknown>): string[] {
  const hosts = new Set(declared);
  const missing = [...hosts].filter((host) => !agents.has(host));
  if (missing.length === 0) return [];
  const byShortName = Map.groupBy(agents.keys(), shortenHost);
  const others = [...agents.keys()].filter((agent) => !hosts.has(agent));
  // db-2 is the neighbour of db-1, not a misspelling of it.
  const listNumbers = (name: string): string => String(name.match(/\d+/g)?.map(Number));
  const findMisspelt = (host: string): string[] =>
    nearest(
      host,
      others.filter((agent) => listNumbers(agent) === listNumbers(host)),
    );
  return missing
    .map((host, i) => ({
      host,
      near: byShortName.get(shortenHost(host)) ?? (i < MAX_WARNINGS ? findMisspelt(host) : []),
    }))
    .filter(({ near }) => near.length > 0)
    .slice(0, MAX_WARNINGS)
    .map(({ host, near }) => {
      const names = near
        .slice(0, MAX_WARNINGS)
        .map((name) => JSON.stringify(name))
        .join(" or ");
      return `no agent reports as ${host}, but as ${names}: if that is the same host, write that name as \`host:\` in the cluster file`;
    });
}
