/** Stands in for the agents of clusters: they report, answer probes, and stop and start their nodes at once. */

import { probesOf } from "../../controller/cluster/plan/required-probes.ts";
import type { Bus } from "../../shared/bus/bus.ts";
import type { Cluster, ClusterNode } from "../../shared/cluster/cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { encodeObservation, type Yield } from "../../shared/state/observation.ts";
import { agentSubject, PRESENCE_REQUEST, stateSubject } from "../../shared/subjects.ts";
import { agentHeartbeatCodec } from "../../shared/wire/codecs.ts";
import type { CommandInput } from "../../shared/wire/generated/muster/agent/v1/Command.ts";
import type { ExecuteRequest } from "../../shared/wire/generated/muster/agent/v1/ExecuteRequest.ts";
import type { LookRequest } from "../../shared/wire/generated/muster/agent/v1/LookRequest.ts";
import type { SettleRequest } from "../../shared/wire/generated/muster/agent/v1/SettleRequest.ts";
import { atscale, leader, listing, replica, stoppedNode, Unseen, upNode } from "../support/atscale-sight.ts";
import { BEAT_S, reportOf } from "./idle-fleet.ts";

interface Host {
  readonly cluster: string;
  readonly node: ClusterNode;
  isUp: boolean;
  token: number;
}

export interface PlayedProduct {
  readonly definition: Definition;
  /** Where a controller finds the definition, unless it is bundled. */
  readonly folder?: string;
  /** The values of a node's probes, by probe. */
  readValues(cluster: string, node: ClusterNode, isUp: boolean): Readonly<Record<string, unknown>>;
}

export const PLAYED_ATSCALE: PlayedProduct = {
  definition: atscale,
  readValues: (cluster, { roles: [role = ""] }, isUp) => {
    const members = role === "engine" ? listing(leader(`${cluster}-1`), replica(`${cluster}-2`)) : undefined;
    return { ...stoppedNode(role), ...(isUp && upNode(role, members)) };
  },
};

export class ActingAgents {
  /** The ids of the commands that have run. */
  readonly commands = new Set<string>();
  readonly #hosts = new Map<string, Host>();
  readonly #bus: Bus;
  readonly #product: PlayedProduct;
  #sequence = 0;
  /** While nodes are slow, the states that their commands have yet to reach. */
  #pending: Map<Host, boolean> | undefined;

  constructor(bus: Bus, clusters: readonly Cluster[], isUp: boolean, product: PlayedProduct = PLAYED_ATSCALE) {
    this.#bus = bus;
    this.#product = product;
    for (const { name: cluster, nodes } of clusters)
      for (const node of nodes) this.#hosts.set(node.name, { cluster, node, isUp, token: 0 });
  }

  /** Until the signal aborts. They keep the interval of idle hosts, also during a run, and send no pulses. */
  sendHeartbeats(signal: AbortSignal): void {
    const hosts = [...this.#hosts.values()];
    const announce = (): void => {
      for (const host of hosts) this.#beat(host);
    };
    this.#bus.subscribe(PRESENCE_REQUEST, announce, signal);
    let second = 0;
    const timer = setInterval(() => {
      second = (second + 1) % BEAT_S;
      for (const host of hosts.filter((_, i) => i % BEAT_S === second)) {
        this.#beat(host);
        if (host.token > 0) this.#report(host, []);
      }
    }, 1000);
    signal.addEventListener("abort", () => clearInterval(timer));
  }

  /** From now on commands end at once, but their nodes keep their state, so that a run stays open. */
  stall(): void {
    this.#pending = new Map();
  }

  /** Lets the nodes reach the states that they were told to. */
  release(): void {
    for (const [host, isUp] of this.#pending ?? []) {
      host.isUp = isUp;
      this.#report(host, []);
    }
    this.#pending = undefined;
  }

  readonly answers = {
    Look: ({ looks, token }: LookRequest): object => {
      for (const { node, probes } of looks) {
        const host = this.#hosts.get(node?.node ?? "");
        if (!host) continue;
        host.token = Math.max(host.token, token);
        this.#report(host, probes);
      }
      return {};
    },
    Execute: ({ id, node, action }: ExecuteRequest): object => {
      const host = this.#hosts.get(node?.node ?? "");
      if (host && this.#pending) this.#pending.set(host, action === "start");
      else if (host) host.isUp = action === "start";
      this.commands.add(id);
      return { command: this.#describe(id) };
    },
    Settle: ({ ids }: SettleRequest): object => ({ commands: ids.map((id) => this.#describe(id)) }),
  };

  #describe(id: string): CommandInput {
    return { id, outcome: this.commands.has(id) ? "EXITED" : "VOID" };
  }

  #beat({ cluster, node }: Host): void {
    const { heartbeat } = reportOf(cluster, node, ++this.#sequence);
    const { product, digest } = this.#product.definition;
    const digests = { [product]: digest };
    if (this.#bus.connected)
      this.#bus.publish(agentSubject(node.host), agentHeartbeatCodec.encode({ ...heartbeat, digests, pulseMs: 0 }));
  }

  /** `asked`: empty for the probes of a heartbeat. */
  #report({ cluster, node, isUp, token }: Host, asked: readonly string[]): void {
    const { name, host } = node;
    const { definition } = this.#product;
    const values = this.#product.readValues(cluster, node, isUp);
    const probes = ["roll-call", ...probesOf(definition, node)].filter((probe) =>
      asked.length > 0 ? asked.includes(probe) : probe in values && definition.probes[probe]?.beats !== false,
    );
    const about = { cluster, node: name, host, token, asker: "", tookMs: 5, atMs: 0, digest: definition.digest };
    const life = { boot: `boot-of-${host}`, start: `start-of-${host}` };
    for (const probe of probes) {
      const value = values[probe] ?? new Unseen("the benchmark has no value for it");
      const yields: Yield =
        value instanceof Unseen ? { result: "unknown", reason: value.reason } : { result: "seen", value };
      const bytes = encodeObservation({ ...about, ...life, sequence: ++this.#sequence, probe, yields });
      if (this.#bus.connected) this.#bus.publish(stateSubject(host, cluster, name, probe), bytes);
    }
  }
}
