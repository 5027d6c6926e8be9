/** What `muster discover` finds. */
import type { OptionValue } from "../../../shared/cluster/cluster.ts";
import type { ListedServer } from "../plan/proxies/proxy-state.ts";

export interface DiscoveredHost {
  readonly host: string;
  /** In the definition's order, empty if none was observed. */
  readonly roles: readonly string[];
  /** The node's name in the product's listing, if it does not match the host by itself. */
  readonly member: string | null;
  /** What was observed and what was not, for display. */
  readonly says: readonly string[];
  /** The part of `says` that leaves a question open: the cluster file may be incomplete. */
  readonly unknown: readonly string[];
}

/** What only a person can supply. */
export interface Ask {
  readonly says: string;
  /** Shell commands: for one node of the cluster, and for this host. Empty if there is none. */
  readonly once: string;
  readonly each: string;
  readonly pins: Readonly<Record<string, OptionValue>>;
}

export interface DiscoveredNode extends DiscoveredHost {
  readonly id: string | null;
  readonly port: number | null;
  readonly options: Readonly<Record<string, OptionValue>>;
  readonly asks: readonly Ask[];
  /** Of its servers, with whether each starts at boot. */
  readonly units: readonly { readonly unit: string; readonly enabled: boolean }[];
}

/** A node, with what tells which cluster it belongs to. */
export interface SeenServer extends DiscoveredNode {
  /** Empty if unknown. */
  readonly identity: string;
  readonly name: string;
  readonly members: readonly string[];
  readonly uses: readonly string[];
  /** The names and addresses of its host, in lower case. */
  readonly addresses: readonly string[];
  /** Empty if unknown. */
  readonly ports: readonly number[];
  readonly unsupported: string;
  /** Its own listing shows it as the leader. */
  readonly leads?: boolean;
  /** Options for the nodes of its cluster that cannot tell. Left out if it cannot tell itself. */
  readonly lends?: Readonly<Record<string, OptionValue>>;
}

export interface SeenBackend {
  readonly name: string;
  /** By the proxy's configuration; null if that does not tell. */
  readonly forLeader: boolean | null;
  /** Where the proxy accepts its clients; empty if unknown. */
  readonly port: string;
  readonly servers: readonly ListedServer[];
}

export interface SeenProxy extends SeenServer {
  readonly product: string;
  /** It can drain a server. */
  readonly drains: boolean;
  readonly backends: readonly SeenBackend[];
}

export interface DiscoveredProxy extends Pick<SeenProxy, "product" | "host" | "options"> {
  readonly backends: readonly string[];
  readonly leaderBackends: readonly string[];
  /** Names that do not tell their node, which is given by its place in the cluster's `nodes`. */
  readonly servers: readonly { readonly node: number; readonly name: string }[];
}

export interface DiscoveredCluster {
  readonly name: string;
  readonly product: string;
  readonly nodes: readonly DiscoveredNode[];
  readonly needs: readonly string[];
  readonly proxies?: readonly DiscoveredProxy[];
  /** What keeps its file from being complete, besides the `unknown` and the `asks` of its nodes. */
  readonly problems: readonly string[];
  readonly notes: readonly string[];
  /** A cluster file declares it already, under this name. */
  readonly isManaged: boolean;
}

export interface DiscoveredSite {
  /** Each after those that it needs. */
  readonly clusters: readonly DiscoveredCluster[];
  /** What was seen and cannot be managed. */
  readonly unmanaged: readonly { readonly host: string; readonly says: string }[];
  /** The hosts that are in none of the clusters, with the reason. */
  readonly others: readonly DiscoveredHost[];
}
