/**
 * The highest epoch that agents have obeyed: they refuse a lower one, so the next leader must start above it. One agent that names an epoch
 * far beyond all others must not use up the epochs of everybody: it is ignored, and root resets it there.
 */
import { askerOf } from "../../../shared/state/observation.ts";
import type { ObservationStore } from "./observation-store.ts";

/** Each start of a leader takes one epoch. A journal that lost its tail is some behind, never as many as this. */
const MAX_AHEAD = 1_000;

/**
 * Counts only agents that follow this journal. `known`: the highest epoch of all other sources. Agents more than MOST_AHEAD beyond all others
 * count only if they are most of them, and more than one.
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

/** What to do on a host whose epoch is ignored; null on all others, and before this controller leads. */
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
