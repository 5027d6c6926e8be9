/** Whether a host's agent reports. A silent agent says nothing about its database. */
import { isUnheard, type ObservationStore, type ReceivedHeartbeat, unheardMs } from "./observation-store.ts";

export type AgentPresence =
  /** Heartbeats or pulses arrive. */
  | { readonly is: "present"; readonly sighting: ReceivedHeartbeat; readonly ageMs: number }
  /** Missed three of them. */
  | { readonly is: "silent"; readonly sighting: ReceivedHeartbeat; readonly ageMs: number }
  /** Not heard since this controller listens, and may still answer. */
  | { readonly is: "awaited"; readonly sighting: ReceivedHeartbeat; readonly ageMs: number }
  | { readonly is: "never-seen" };

/** After a restart of NATS the last of a thousand agents is back within ten seconds, and sends its heartbeat within two. */
const BACK_WITHIN_MS = 15_000;

/** For an agent without a live heartbeat, `ageMs` counts from when this controller started to listen. */
export function agentPresence(observations: ObservationStore, host: string, now: number): AgentPresence {
  const sighting = observations.agents.get(host);
  if (!sighting) return { is: "never-seen" };
  const ageMs = unheardMs(sighting, now);
  if (!isUnheard(sighting, now)) return { is: sighting.retained ? "awaited" : "present", sighting, ageMs };
  const { listeningSince } = observations;
  const heardSince = !sighting.retained && now - ageMs >= listeningSince;
  const mayBeBack = !heardSince && now - listeningSince < BACK_WITHIN_MS;
  return { is: mayBeBack ? "awaited" : "silent", sighting, ageMs };
}
