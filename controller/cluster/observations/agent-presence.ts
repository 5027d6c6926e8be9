/** Whether a host's agent reports. A silent agent says nothing about its database. */
import { isUnheard, type ObservationStore, type ReceivedHeartbeat, unheardMs } from "./observation-store.ts";

export type AgentPresence =
  /** Heartbeats or pulses arrive. */
  | { readonly is: "present"; readonly lastSeen: ReceivedHeartbeat; readonly ageMs: number }
  /** The agent has missed three heartbeats or pulses. */
  | { readonly is: "silent"; readonly lastSeen: ReceivedHeartbeat; readonly ageMs: number }
  /** The agent has not been heard since this controller began to listen, and may still answer. */
  | { readonly is: "awaited"; readonly lastSeen: ReceivedHeartbeat; readonly ageMs: number }
  | { readonly is: "never-seen" };

/** After a restart of NATS the last of a thousand agents is back within ten seconds, and sends its heartbeat within two. */
const BACK_WITHIN_MS = 15_000;

/** Returns whether a host's agent reports. Without a live heartbeat, `ageMs` counts from when this controller started to listen. */
export function agentPresence(observations: ObservationStore, host: string, now: number): AgentPresence {
  const lastSeen = observations.agents.get(host);
  if (!lastSeen) return { is: "never-seen" };
  const ageMs = unheardMs(lastSeen, now);
  if (!isUnheard(lastSeen, now)) return { is: lastSeen.retained ? "awaited" : "present", lastSeen, ageMs };
  const { listeningSince } = observations;
  const heardSince = !lastSeen.retained && now - ageMs >= listeningSince;
  const mayBeBack = !heardSince && now - listeningSince < BACK_WITHIN_MS;
  return { is: mayBeBack ? "awaited" : "silent", lastSeen, ageMs };
}
