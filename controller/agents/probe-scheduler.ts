/**
 * Sends the probes that decisions ask for: one call per host, and no probe again before it was answered or has timed
 * out.
 */
import type { Clock } from "../../shared/clock.ts";
import { type Cluster, findNode } from "../../shared/cluster/cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { MusterError } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import { describeError } from "../../shared/text.ts";
import { trace } from "../../shared/trace.ts";
import { type ObservationStore, observationKey } from "../observations/observation-store.ts";
import type { Agents } from "./agents.ts";
import { nodeMessage } from "./node-message.ts";

/** Interval of the probes for a waiting gate: fast enough for a person who watches, cheap enough for the host. */
export const PROBE_AGAIN_MS = 1_000;
/** Lower limit of the interval in real time, however much the clock is compressed. */
const PROBE_AGAIN_FLOOR_MS = 250;
/** A probe without an answer after this time is sent again: the call or the observation may be lost. */
export const PROBE_LOST_MS = 20_000;
/** Heartbeat interval of hosts whose cluster has an open run. */
export const RUN_HEARTBEAT_MS = 5_000;
/** Heartbeat interval of idle hosts: `status` is then at most 90 s old. */
export const IDLE_HEARTBEAT_MS = 30_000;
/** Calls begun in one turn of the event loop. Connecting to thousands of hosts at once would delay the leader's heartbeat beyond its lease. */
const HOSTS_PER_TURN = 64;

export interface WantedProbes {
  readonly node: string;
  readonly probes: readonly string[];
  readonly floor: number;
}

/** Options of a probe request that is not the usual one. */
export interface ProbeMode {
  /** Also publish the raw output. */
  readonly raw: boolean;
  /** The nodes are placeholders: agents keep no state of them. */
  readonly once: boolean;
  /** Nobody waits for the answer. */
  readonly routine?: boolean;
  /** Intrusive probes may run. */
  readonly forStart?: boolean;
}

export const USUAL: ProbeMode = { raw: false, once: false };
export const FOR_START: ProbeMode = { ...USUAL, forStart: true };
export const ROUTINE: ProbeMode = { ...USUAL, routine: true };

interface PendingProbe {
  readonly floor: number;
  readonly at: number;
  /** Token of the newest observation when the request was made. A newer one is the answer. */
  readonly before: string;
}

export interface ProbeSchedulerDependencies {
  readonly agents: Agents;
  readonly observations: ObservationStore;
  readonly clock: Clock;
  readonly log: Logger;
  readonly speed: number;
  /** Called when an agent obeys another controller: this one must stop. */
  readonly onLost: (reason: unknown) => void;
}

export class ProbeScheduler {
  readonly #requested = new Map<string, PendingProbe>();
  readonly #dependencies: ProbeSchedulerDependencies;
  /** Hosts whose last call failed, with the reason to show. */
  readonly silent = new Map<string, string>();

  constructor(dependencies: ProbeSchedulerDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Sends the probes that are due. Returns at once with the milliseconds until the next one is due. Failures are kept
   * in `silent` and retried at the next call.
   */
  request(
    cluster: Cluster,
    definition: Definition,
    wanted: readonly WantedProbes[],
    beatMs: number,
    mode: ProbeMode = USUAL,
  ): number {
    const due = new Map<string, { node: string; probes: string[]; floor: number }[]>();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { node, probes, floor } of wanted) {
      const host = findNode(cluster, node)?.host;
      if (!host) continue;
      const open: string[] = [];
      for (const probe of probes) {
        const waitMs = this.#dueIn(observationKey(cluster.name, node, probe), floor);
        if (waitMs <= 0) open.push(probe);
        else nextMs = Math.min(nextMs, waitMs);
      }
      if (open.length === 0) continue;
      for (const probe of open) this.#mark(cluster.name, node, probe, floor);
      due.set(host, [...(due.get(host) ?? []), { node, probes: open, floor }]);
    }
    const sendAll = async (): Promise<void> => {
      for (const [i, [host, looks]] of [...due].entries()) {
        if (i > 0 && i % HOSTS_PER_TURN === 0) await this.#dependencies.clock.sleep(1);
        void this.#send(cluster, definition, host, looks, beatMs, mode);
      }
    };
    void sendAll();
    return nextMs;
  }

  async #send(
    cluster: Cluster,
    definition: Definition,
    host: string,
    looks: readonly { node: string; probes: string[]; floor: number }[],
    beatMs: number,
    mode: ProbeMode,
  ): Promise<void> {
    const { agents, log, onLost } = this.#dependencies;
    const token = Math.max(...looks.map((look) => look.floor));
    const messages = looks.flatMap(({ node, probes }) => {
      const declared = findNode(cluster, node);
      return declared ? [{ node: nodeMessage(cluster, definition, declared), probes }] : [];
    });
    trace({ at: "look-sent", cluster: cluster.name, nodes: looks.map((look) => look.node), token });
    try {
      await agents.probe(host, { token, looks: messages, beatMs, ...mode });
      this.silent.delete(host);
    } catch (error) {
      // A stale epoch means that another controller has led since, whatever the journal says.
      if (error instanceof MusterError && error.code === "stale-epoch") onLost(error);
      const reason = describeError(error);
      if (!this.silent.has(host)) log.warn({ host, reason }, "an agent rejected a request for checks");
      this.silent.set(host, reason);
      for (const { node, probes } of looks) for (const probe of probes) this.#failed(cluster.name, node, probe);
    }
  }

  #dueIn(key: string, floor: number): number {
    const { clock, observations, speed } = this.#dependencies;
    const requested = this.#requested.get(key);
    if (!requested || requested.floor < floor) return 0;
    const answered = observationId(observations, key) !== requested.before;
    const afterMs = answered
      ? Math.max(PROBE_AGAIN_MS, PROBE_AGAIN_FLOOR_MS * speed)
      : Math.max(PROBE_LOST_MS, PROBE_LOST_MS * Math.min(speed, 5));
    return requested.at + afterMs - clock.now();
  }

  /** The call did not arrive: the probe may be sent again after the usual interval, without waiting for an answer. */
  #failed(cluster: string, node: string, probe: string): void {
    const key = observationKey(cluster, node, probe);
    const requested = this.#requested.get(key);
    if (requested) this.#requested.set(key, { ...requested, before: "not asked" });
  }

  #mark(cluster: string, node: string, probe: string, floor: number): void {
    const key = observationKey(cluster, node, probe);
    this.#requested.set(key, {
      floor,
      at: this.#dependencies.clock.now(),
      before: observationId(this.#dependencies.observations, key),
    });
  }
}

function observationId(observations: ObservationStore, key: string): string {
  const observation = observations.observations.get(key)?.observation;
  return observation ? `${observation.start}:${observation.sequence}` : "";
}
