/** Asks all agents to announce themselves, and knows how long answers may still come. */
import type { Bus } from "../../../shared/bus/bus.ts";
import { type Clock, trySleep } from "../../../shared/clock.ts";
import { ANNOUNCE_SPREAD_MS, PRESENCE_REQUEST } from "../../../shared/subjects.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";

/** Twice the time over which agents spread their answers, because a busy host answers late. Real time. */
const ANSWERS_WITHIN_MS = 2 * ANNOUNCE_SPREAD_MS;
/** How long to wait for an agent that was seen before. Real time. */
const KNOWN_ANSWER_WITHIN_MS = 10_000;
const POLL_MS = 50;

export interface PresenceCollectorDependencies {
  readonly bus: Pick<Bus, "connected" | "publish" | "onReconnect">;
  readonly observations: ObservationStore;
  /** Real time, even in a rehearsal. */
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export class PresenceCollector {
  readonly #dependencies: PresenceCollectorDependencies;
  /** The time until which answers may still come. Infinity until the first request. */
  #answeredAt = Number.POSITIVE_INFINITY;

  constructor(dependencies: PresenceCollectorDependencies) {
    this.#dependencies = dependencies;
    dependencies.bus.onReconnect(() => this.request(), dependencies.signal);
  }

  /** Whether more agents may still answer. */
  get collecting(): boolean {
    return this.#dependencies.clock.now() < this.#answeredAt;
  }

  /** Asks all agents to announce themselves. Does nothing while NATS is unavailable; the reconnect sends the request. */
  request(): void {
    const { bus, clock } = this.#dependencies;
    if (!bus.connected) return;
    bus.publish(PRESENCE_REQUEST, new Uint8Array());
    this.#answeredAt = clock.now() + ANSWERS_WITHIN_MS;
  }

  /**
   * Sends the request and waits: for unknown agents as long as an answer can take, for `hosts` until each has answered
   * or its time is up.
   */
  async collect(hosts: readonly string[]): Promise<void> {
    const { observations, clock, signal } = this.#dependencies;
    const before = new Map(hosts.map((host) => [host, observations.agents.get(host)]));
    const until = clock.now() + KNOWN_ANSWER_WITHIN_MS;
    this.request();
    const answered = () => hosts.every((host) => observations.agents.get(host) !== before.get(host));
    while (!signal.aborted && clock.now() < until && (this.collecting || !answered()))
      await trySleep(clock, POLL_MS, signal);
  }
}
