/** A cluster as its file declares it. */

import type { Procedure } from "../definition/procedures.ts";
import { memoizeLast } from "../memoize-last.ts";
import type { RolloutDefaults } from "./rollout.ts";
import type { Windows } from "./windows.ts";

export interface TicketRule {
  /** A regular expression that the whole ticket must match. */
  readonly pattern: string;
  /** The check of controller.yaml that confirms it. */
  readonly check?: string | undefined;
}

/** A loaded cluster: the file's nodes in file order, with all defaults filled in. */
export interface Cluster {
  readonly labels?: Readonly<Record<string, string>>;
  readonly description?: string;
  readonly name: string;
  readonly product: string;
  readonly nodes: readonly ClusterNode[];
  /** Members that the product still lists, and that are gone for good. */
  readonly retired?: readonly string[];
  readonly needs: readonly string[];
  /** Every option that the definition declares, with the file's value or its default. */
  readonly options: Readonly<Record<string, OptionValue>>;
  /** Options that agents could find, and that the file sets to their defaults. Missing if there is none. */
  readonly stated?: readonly string[];
  /** What a second person must approve. Missing if there is nothing, and in older journals. */
  readonly approval?: readonly Procedure[];
  /** Muster starts the nodes that ran before their host rebooted. Missing if it does not. */
  readonly autostart?: true;
  /** Missing if a change needs no ticket. */
  readonly ticket?: TicketRule;
  readonly rollout?: RolloutDefaults;
  /** Missing if there is none. */
  readonly proxies?: readonly ClusterProxy[];
  /** Missing if disruptive runs may begin at any time. */
  readonly windows?: Windows;
  /** sha256 of the file's text, first 12 hex digits: pins the file while a run is open. */
  readonly fileDigest: string;
}

export interface ClusterNode {
  readonly name: string;
  readonly roles: readonly string[];
  readonly host: string;
  readonly id: string | null;
  readonly port: number | null;
  readonly member: string | null;
  /** What the file sets for this node alone. Missing if there is nothing. */
  readonly options?: Cluster["options"];
}

export interface ClusterProxy {
  readonly name: string;
  readonly product: string;
  readonly host: string;
  /** Those in which a node is drained before its stop. */
  readonly backends: readonly string[];
  /** Those that must lead to the leader alone. */
  readonly leaderBackends: readonly string[];
  /** By node: what the proxy calls it, where that is not its name, host or member. */
  readonly servers: Readonly<Record<string, readonly string[]>>;
  /** Only those that the file sets. */
  readonly options: Cluster["options"];
}

/** `found`: what its agent reports. */
export const nodeOptions = (
  { options }: Pick<Cluster, "options">,
  node: Pick<ClusterNode, "options">,
  found?: Cluster["options"],
): Cluster["options"] => (node.options || found ? { ...options, ...node.options, ...found } : options);

export type OptionValue = string | number | boolean | readonly string[] | Readonly<Record<string, readonly string[]>>;

/** In constant time: a decision looks up every node of the cluster. */
export const findNode = ({ nodes }: Pick<Cluster, "nodes">, name: string): ClusterNode | undefined =>
  byName(nodes).get(name);

const byName = memoizeLast(
  (nodes: readonly ClusterNode[]): ReadonlyMap<string, ClusterNode> => new Map(nodes.map((node) => [node.name, node])),
);

/** In constant time: the first heartbeat of every host asks every cluster. */
export const listNodesOn = ({ nodes }: Pick<Cluster, "nodes">, host: string): readonly ClusterNode[] =>
  byHost(nodes).get(host) ?? [];

const byHost = memoizeLast((nodes: readonly ClusterNode[]) => Map.groupBy(nodes, ({ host }) => host));

/** Evaluating more nodes than this takes too long for one turn of the controller's event loop. */
const MAX_NODES_OF_SMALL = 128;

export const isLarge = ({ nodes }: { readonly nodes: { readonly length: number } }): boolean =>
  nodes.length > MAX_NODES_OF_SMALL;

/** About twice what a busy controller takes for a call and its answers. */
const QUEUE_MS_PER_NODE = 20;

/** What a deadline for probing all these nodes must add, because their calls wait in the controller's own queue. */
export const estimateCallQueueMs = (cluster: { readonly nodes: readonly unknown[] }): number =>
  isLarge(cluster) ? cluster.nodes.length * QUEUE_MS_PER_NODE : 0;

export function nodeNamed(cluster: Cluster, name: string): ClusterNode {
  const node = findNode(cluster, name);
  if (!node) throw new TypeError(`cluster ${cluster.name} declares no node ${name}`);
  return node;
}
