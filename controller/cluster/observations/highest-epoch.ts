/**
 * Finds the highest epoch that agents have obeyed. They refuse a lower one, so the next leader must start above it. A single agent that
 * reports an epoch far beyond all others must not use up everybody's epochs: it is ignored until root resets the epoch on its host.
 */
import { askerOf } from "../../../shared/state/observation.ts";
import type { ObservationStore } from "./observation-store.ts";

/** How far ahead an agent's epoch may be. Each new leader takes one epoch, and a journal that lost its tail is never this far behind. */
const MAX_AHEAD = 1_000;

/**
 * Returns the highest epoch of the agents that follow this journal, or `known`, the highest of all other sources, if that is higher. Agents
 * more than MAX_AHEAD beyond all others count only if they are a majority, and more than one.
 */
export function highestEpoch({ agents }: Pick<ObservationStore, "agents">, journalId: string, known: number): number {
  const epochs = [...agents.values()]
    .filter(({ heartbeat }) => heartbeat.journal === journalId)
    .map(({ heartbeat }) => heartbeat.epoch)
    .toSorted((a, b) => a - b);
  let highest = known;
  for (const [i, epoch] of epochs.entries()) {
    const agreeing = epochs.length - i;
    if (epoch > highest + MAX_AHEAD && (agreeing < 2 || agreeing * 2 <= epochs.length)) break;
    highest = Math.max(highest, epoch);
  }
  return highest;
}

/** Returns advice for a host whose epoch is ignored. Returns null for any other host, and before this controller leads. */
export function ignoredEpoch(
  { agents, listener }: ObservationStore,
  host: string,
  { name, epoch }: { readonly name: string; readonly epoch: number },
): string | null {
  const heartbeat = agents.get(host)?.heartbeat;
  if (!heartbeat || epoch === 0 || heartbeat.epoch <= epoch + MAX_AHEAD) return null;
  if (askerOf(heartbeat.journal, name) !== listener) return null;
  return `obeys no epoch below ${heartbeat.epoch}, and controllers are at ${epoch}; on ${host}: sudo muster-agent accept-journal ${heartbeat.journal}`;
}
