/**
 * Keeps the agents' watches equal to what runs wait for: starts, renews and ends them. A watch only makes observations arrive sooner, so
 * a failed call is harmless: that host is polled, as an older agent is.
 */
import type { Clock } from "../../shared/clock.ts";
import type { Cluster, ClusterNode } from "../../shared/cluster/cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import type { Agents } from "./agents.ts";
import { nodeMessage } from "./node-message.ts";

/** How long an agent goes on after the controller has gone away. */
export const WATCH_FOR_MS = 10_000;
const RENEW_AFTER_MS = WATCH_FOR_MS / 2;
/** A value with a counter in it changes at every probe. This limits a run to about 500 such reports a second, down to one a second each. */
const MS_PER_WATCHED_PROBE = 2;
const SLOWEST_MS = 1_000;

interface HostWatch {
  /** NODE/PROBE. */
  readonly probes: ReadonlySet<string>;
  readonly sentMs: number;
  accepted: boolean;
}

export class AgentWatches {
  readonly #agents: Pick<Agents, "probe">;
  readonly #clock: Pick<Clock, "now">;
  /** By cluster and host. */
  readonly #watches = new Map<string, Map<string, HostWatch>>();

  constructor(agents: Pick<Agents, "probe">, clock: Pick<Clock, "now">) {
    this.#agents = agents;
    this.#clock = clock;
  }

  /** "requested": the agent has not answered yet, cannot be reached, or is too old. */
  findState(cluster: string, { host, name }: ClusterNode, probe: string): "none" | "requested" | "accepted" {
    const watch = this.#watches.get(cluster)?.get(host);
    if (!watch?.probes.has(`${name}/${probe}`)) return "none";
    return watch.accepted ? "accepted" : "requested";
  }

  /** Ends all other watches of this cluster. `token`: for an agent that has restarted and forgotten it. */
  replace(
    cluster: Cluster,
    definition: Definition,
    wanted: ReadonlyMap<ClusterNode, ReadonlySet<string>>,
    token: number,
  ): void {
    const now = this.#clock.now();
    const watches = this.#watches.get(cluster.name) ?? new Map<string, HostWatch>();
    const byHost = Map.groupBy(wanted, ([node]) => node.host);
    const count = [...wanted.values()].reduce((sum, probes) => sum + probes.size, 0);
    const atLeastMs = Math.min(SLOWEST_MS, count * MS_PER_WATCHED_PROBE);
    for (const host of new Set([...watches.keys(), ...byHost.keys()])) {
      const nodes = byHost.get(host) ?? [];
      const names = nodes.flatMap(([node, probes]) => [...probes].map((probe) => `${node.name}/${probe}`));
      const known = watches.get(host);
      const isSame = known?.probes.size === names.length && names.every((name) => known.probes.has(name));
      if (isSame && now - known.sentMs < RENEW_AFTER_MS) continue;
      const sent: HostWatch = { probes: new Set(names), sentMs: now, accepted: known?.accepted ?? false };
      if (names.length > 0) watches.set(host, sent);
      else watches.delete(host);
      const looks = nodes.map(([node, probes]) => ({
        node: nodeMessage(cluster, definition, node),
        probes: [...probes],
      }));
      const watch = { cluster: cluster.name, looks, forMs: WATCH_FOR_MS, atLeastMs };
      void this.#agents
        .probe(host, { token, looks: [], beatMs: 0, raw: false, once: false, watch })
        .catch(() => undefined)
        .then((receipt) => {
          sent.accepted = receipt?.watching === true;
        });
    }
    if (watches.size > 0) this.#watches.set(cluster.name, watches);
    else this.#watches.delete(cluster.name);
  }
}
