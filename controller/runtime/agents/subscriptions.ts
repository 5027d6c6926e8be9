/**
 * Subscribes to agent reports on NATS: first what the stream retained (for display only), then everything live. The bus
 * counts and drops malformed messages.
 */
import type { Bus, BusMessage } from "../../../shared/bus/bus.ts";
import { type Clock, trySleep } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { Logger } from "../../../shared/log.ts";
import { decodeObservation } from "../../../shared/state/observation.ts";
import {
  ALL_AGENTS,
  ALL_PULSES,
  ALL_STATES,
  agentSubject,
  pulsingHost,
  stateSubject,
} from "../../../shared/subjects.ts";
import { trace } from "../../../shared/trace.ts";
import { agentHeartbeatCodec } from "../../../shared/wire/codecs.ts";
import {
  isOfOtherHost,
  type ObservationStore,
  recordHeartbeat,
  recordObservation,
  recordPulse,
} from "../../cluster/observations/observation-store.ts";
import { ParsedValues } from "../../cluster/observations/parsed-values.ts";
import { PULSE_STREAM, pulseStream, STATE_STREAM } from "../../journal/streams.ts";

/** How many retained messages are read between two pauses. NATS delivers thousands at once, and calls must not wait behind them. */
const RETAINED_PER_TURN = 1_000;

interface SubscriptionHandlers {
  /** The host on which this node is declared; null if no cluster of this controller has it, as for a discovery. */
  readonly hostOf: (cluster: string, node: string) => string | null;
  readonly onObservation: (cluster: string) => void;
  readonly onAgent: (host: string, start: string) => void;
}

export async function subscribe(
  bus: Bus,
  observations: ObservationStore,
  clock: Clock,
  handlers: SubscriptionHandlers,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const values = new ParsedValues();
  bus.subscribe(ALL_STATES, (message) => take(message, false), signal);
  bus.subscribe(ALL_AGENTS, (message) => receiveHeartbeat(message, false), signal);
  void hearPulses({ bus, observations, clock, log }, signal);
  const listens = () => {
    observations.listeningSince = clock.now();
  };
  bus.onReconnect(listens, signal);
  listens();
  try {
    await readRetained(ALL_STATES, take);
    await readRetained(ALL_AGENTS, receiveHeartbeat);
  } catch (error) {
    log.warn({ err: error }, "earlier agent reports cannot be read; waiting for the next heartbeats");
  }

  function take({ subject, bytes }: BusMessage, retained: boolean): void {
    const observation = decodeObservation(bytes, values.parse);
    const { host, cluster, node, probe } = observation;
    if (subject !== stateSubject(host, cluster, node, probe))
      throw new TypeError("an observation that is not its sender's");
    const declared = handlers.hostOf(cluster, node);
    if (isOfOtherHost(observation, declared))
      throw new TypeError(`${host} reports ${node} of ${cluster}, which is on ${declared}`);
    if (!retained)
      trace({ at: "observed", cluster: observation.cluster, node: observation.node, token: observation.token });
    if (recordObservation(observations, { observation, receivedAt: clock.now(), retained, size: bytes.length }))
      handlers.onObservation(observation.cluster);
  }
  function receiveHeartbeat({ subject, bytes }: BusMessage, retained: boolean): void {
    if (bytes.length > LIMITS.heartbeatBytes) throw new RangeError(`heartbeat of ${bytes.length} bytes`);
    const heartbeat = agentHeartbeatCodec.decode(bytes);
    if (heartbeat.host === "") throw new TypeError("heartbeat without a host");
    if (subject !== agentSubject(heartbeat.host)) throw new TypeError("a heartbeat that is not its sender's");
    recordHeartbeat(observations, { heartbeat, receivedAt: clock.now(), retained });
    if (!retained) handlers.onAgent(heartbeat.host, heartbeat.start);
  }
  async function readRetained(subject: string, receive: typeof take): Promise<void> {
    let count = 0;
    for await (const message of bus.readAll(STATE_STREAM, subject)) {
      try {
        receive(message, true);
      } catch (error) {
        log.warn({ err: error }, "dropped a malformed message of the stream");
      }
      count += 1;
      if (count % RETAINED_PER_TURN === 0) await clock.sleep(1);
    }
  }
}

// Pulses are the empty messages that agents send between heartbeats. A stream keeps each host's last pulse for some seconds, and the
// controller asks NATS every two seconds which hosts have one there. With 5,000 hosts, receiving each pulse would cost more than all else
// that an idle controller does. If the stream does not answer, no host counts as silent for that: pulses are received one by one until it
// does.

const ASK_MS = 2_000;
/** The interval between two requests while the stream does not answer. */
const ASK_AGAIN_MS = 10_000;
/** How long the stream keeps a pulse. A host sends one as often, so a controller that was busy for a moment still finds every host. */
const PULSE_KEPT_MS = 3_000;

export interface PulseHearing {
  readonly bus: Pick<Bus, "connected" | "subjects" | "subscribe" | "ensureStream">;
  readonly observations: ObservationStore;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Records which hosts send pulses, until the signal aborts. Never rejects. */
export async function hearPulses({ bus, observations, clock, log }: PulseHearing, signal: AbortSignal): Promise<void> {
  let direct: AbortController | null = null;
  for (let pauseMs = ASK_MS; !signal.aborted; ) {
    await trySleep(clock, pauseMs, signal);
    if (signal.aborted || !bus.connected || !anyPulses(observations)) continue;
    const askedAt = clock.now();
    try {
      // The time of a pulse is estimated: when it is found for the last time, its age is within ASK_MS of PULSE_KEPT_MS.
      for (const host of await heardHosts(bus)) recordPulse(observations, host, askedAt - PULSE_KEPT_MS + ASK_MS / 2);
      direct?.abort();
      direct = null;
      pauseMs = ASK_MS;
    } catch (error) {
      pauseMs = ASK_AGAIN_MS;
      if (direct || signal.aborted) continue;
      log.warn({ err: error }, "NATS does not tell which hosts were heard; listening to each of them");
      direct = new AbortController();
      const receive = ({ subject }: { subject: string }) =>
        recordPulse(observations, pulsingHost(subject), clock.now());
      bus.subscribe(ALL_PULSES, receive, AbortSignal.any([signal, direct.signal]));
    }
  }
}

/** Whether any agent sends pulses. None does in a rehearsal in compressed time, for example. */
function anyPulses({ agents }: ObservationStore): boolean {
  for (const { heartbeat } of agents.values()) if (heartbeat.pulseMs > 0) return true;
  return false;
}

async function heardHosts(bus: PulseHearing["bus"]): Promise<readonly string[]> {
  try {
    return (await bus.subjects(PULSE_STREAM, ALL_PULSES)).map(pulsingHost);
  } catch (error) {
    if (!(error instanceof MusterError && error.code === "no-stream")) throw error;
    // The stream is missing at the first request, and after a restart of the only NATS server.
    await bus.ensureStream(pulseStream(PULSE_KEPT_MS));
    return [];
  }
}
