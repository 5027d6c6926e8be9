/** The types that describe what `muster discover` finds: hosts, nodes, proxies and clusters. */
import type { OptionValue } from "../../../shared/cluster/cluster.ts";
import type { ListedServer } from "../plan/proxies/proxy-state.ts";

export interface DiscoveredHost {
  readonly host: string;
  /** The observed roles, in the definition's order. Empty if none was observed. */
  readonly roles: readonly string[];
  /** The node's name in the product's listing, if it does not match the host by itself. */
  readonly member: string | null;
  /** What was observed and what was not, for display. */
  readonly says: readonly string[];
  /** The part of `says` that leaves a question open: the cluster file may be incomplete. */
  readonly unknown: readonly string[];
}

/** A request for something that only a person can supply, such as a login. */
export interface Ask {
  readonly says: string;
  /** Shell commands: `once` runs on one node of the cluster, and `each` on this host. An empty string means there is no command. */
  readonly once: string;
  readonly each: string;
  /** The values to put under `pinnedOptions` in this host's agent.yaml. */
  readonly pins: Readonly<Record<string, OptionValue>>;
}

export interface DiscoveredNode extends DiscoveredHost {
  readonly id: string | null;
  readonly port: number | null;
  readonly options: Readonly<Record<string, OptionValue>>;
  readonly asks: readonly Ask[];
  /** The systemd units of the node's servers, and whether each starts at boot. */
  readonly units: readonly { readonly unit: string; readonly enabled: boolean }[];
}

/** A discovered node, with the facts that show which cluster it belongs to. */
export interface SeenServer extends DiscoveredNode {
  /** The id of the node's cluster, as the product reports it. Empty if unknown. */
  readonly identity: string;
  readonly name: string;
  readonly members: readonly string[];
  readonly uses: readonly string[];
  /** The names and addresses of its host, in lower case. */
  readonly addresses: readonly string[];
  /** The ports on which the node listens. Empty if unknown. */
  readonly ports: readonly number[];
  readonly unsupported: string;
  /** True if the node's own listing shows it as the leader. */
  readonly leads?: boolean;
  /** Option values for other nodes of the cluster that cannot report their own. Missing if this node cannot report them either. */
  readonly lends?: Readonly<Record<string, OptionValue>>;
}

export interface SeenBackend {
  readonly name: string;
  /** Whether the proxy's configuration reserves this backend for the leader. Null if the configuration does not say. */
  readonly forLeader: boolean | null;
  /** The port on which the proxy accepts this backend's clients. Empty if unknown. */
  readonly port: string;
  readonly servers: readonly ListedServer[];
}

export interface SeenProxy extends SeenServer {
  readonly product: string;
  /** Whether the proxy can drain a server. */
  readonly drains: boolean;
  readonly backends: readonly SeenBackend[];
}

export interface DiscoveredProxy extends Pick<SeenProxy, "product" | "host" | "options"> {
  readonly backends: readonly string[];
  readonly leaderBackends: readonly string[];
  /** The proxy's server names from which the node cannot be derived. `node` is an index into the cluster's `nodes`. */
  readonly servers: readonly { readonly node: number; readonly name: string }[];
}

export interface DiscoveredCluster {
  readonly name: string;
  readonly product: string;
  readonly nodes: readonly DiscoveredNode[];
  readonly needs: readonly string[];
  readonly proxies?: readonly DiscoveredProxy[];
  /** What keeps the cluster's file from being complete, besides the `unknown` and the `asks` of its nodes. */
  readonly problems: readonly string[];
  readonly notes: readonly string[];
  /** Whether a cluster file already declares this cluster, under this name. */
  readonly isManaged: boolean;
}

export interface DiscoveredSite {
  /** Each cluster comes after the clusters that it needs. */
  readonly clusters: readonly DiscoveredCluster[];
  /** What was seen and cannot be managed. */
  readonly unmanaged: readonly { readonly host: string; readonly says: string }[];
  /** The hosts that are in none of the clusters, with the reason. */
  readonly others: readonly DiscoveredHost[];
}
