/**
 * Sends observations, or keeps the newest per subject while the bus is down. Memory stays bounded.
 */
import { LIMITS } from "../../shared/limits.ts";
import { encodeObservation, type Observation } from "../../shared/state/observation.ts";
import { stateSubject } from "../../shared/subjects.ts";
import type { ReportBus } from "./report-types.ts";

/**
 * An observation that has waited longer than this is sent without its token. On arrival it would look fresh, but it must not open a gate. It only
 * informs people; a fresh observation follows.
 */
export const HELD_TRUST_MS = 2_000;

interface WaitingObservation {
  readonly observation: Observation;
  /** Monotonic milliseconds. */
  readonly since: number;
}

export class Outbox {
  readonly #bus: ReportBus;
  readonly #now: () => number;
  readonly #waiting = new Map<string, WaitingObservation>();

  /** `now`: real monotonic milliseconds. */
  constructor(bus: ReportBus, now: () => number) {
    this.#bus = bus;
    this.#now = now;
  }

  send(observation: Observation): void {
    const subject = stateSubject(observation.host, observation.cluster, observation.node, observation.probe);
    if (this.#bus.connected && this.#publish(subject, observation)) {
      this.#waiting.delete(subject);
      return;
    }
    const { raw: _, ...rest } = observation;
    this.#waiting.set(subject, { observation: rest, since: this.#now() });
  }

  /** Call this when the bus is back. */
  flush(): void {
    for (const [subject, { observation, since }] of this.#waiting) {
      if (!this.#bus.connected) return;
      const old = this.#now() - since > HELD_TRUST_MS;
      if (this.#publish(subject, old ? { ...observation, token: 0 } : observation)) this.#waiting.delete(subject);
    }
  }

  /** The number of subjects whose messages wait. */
  get size(): number {
    return this.#waiting.size;
  }

  #publish(subject: string, observation: Observation): boolean {
    try {
      this.#bus.publish(subject, fitting(observation));
      return true;
    } catch {
      // The connection broke between the check and the send. The next probe or the reconnect sends again.
      return false;
    }
  }
}

/** Drops the raw output, or reports unknown, if the message would be too large. */
function fitting(observation: Observation): Uint8Array {
  const whole = encodeObservation(observation);
  if (whole.length <= LIMITS.messageBytes) return whole;
  const { raw: _, ...rest } = observation;
  const bare = encodeObservation(rest);
  if (bare.length <= LIMITS.messageBytes) return bare;
  const reason = `the answer is too long to report: ${Math.round(bare.length / 1024)} KiB`;
  return encodeObservation({ ...rest, yields: { result: "unknown", reason } });
}
