/** The JetStream streams of Muster. */
import type { Bus, StreamShape } from "../../shared/bus/bus.ts";
import { LIMITS } from "../../shared/limits.ts";
import {
  ALL_AGENTS,
  ALL_JOURNAL,
  ALL_LEASES,
  ALL_MEMBERS,
  ALL_PULSES,
  ALL_SNAPSHOTS,
  ALL_STATES,
  CONTROLLER_HEARTBEAT,
} from "../../shared/subjects.ts";

export const JOURNAL_STREAM = "MUSTER_JOURNAL";
export const STATE_STREAM = "MUSTER_STATE";
export const SNAPSHOT_STREAM = "MUSTER_SNAPSHOT";
export const PULSE_STREAM = "MUSTER_PULSE";

/** No limits, and nothing can be deleted from it. */
const journalStream = (replicas: 1 | 3): StreamShape => ({
  name: JOURNAL_STREAM,
  subjects: [ALL_JOURNAL, ALL_LEASES, ALL_MEMBERS],
  replicas,
  storage: "file",
  takesBatches: true,
  denyDelete: true,
  denyPurge: true,
});

/**
 * Keeps the last message of each subject. Includes the leader's heartbeat: it counts only once a majority of the
 * servers has it, and a standby can ask for the newest. Stored on file, because nats-server 2.9 loses a memory stream
 * when it restarts. Limited, because both streams share one store: agents that publish without end must not keep the
 * journal from being written.
 */
export const stateStream = (replicas: 1 | 3): StreamShape => ({
  name: STATE_STREAM,
  subjects: [ALL_STATES, ALL_AGENTS, CONTROLLER_HEARTBEAT],
  replicas,
  perSubject: 1,
  maxBytes: LIMITS.retainedBytes,
  storage: "file",
  expendable: true,
  denyDelete: false,
  denyPurge: false,
});

/** Not in the journal's stream: the old ones may be dropped, and a controller of an earlier version does not know them. */
const snapshotStream = (replicas: 1 | 3): StreamShape => ({
  name: SNAPSHOT_STREAM,
  subjects: [ALL_SNAPSHOTS],
  replicas,
  maxBytes: LIMITS.snapshotsBytes,
  storage: "file",
  denyDelete: false,
  denyPurge: false,
});

/** In the memory of one server: whoever reads it can do without. */
export const pulseStream = (maxAgeMs: number): StreamShape => ({
  name: PULSE_STREAM,
  subjects: [ALL_PULSES],
  replicas: 1,
  perSubject: 1,
  maxAgeMs,
  maxBytes: LIMITS.pulsesBytes,
  storage: "memory",
  denyDelete: false,
  denyPurge: false,
});

/** Creates the missing streams that a journal needs. */
export async function ensureStreams(bus: Bus, replicas: 1 | 3): Promise<void> {
  await bus.ensureStream(journalStream(replicas));
  await bus.ensureStream(stateStream(replicas));
  await bus.ensureStream(snapshotStream(replicas));
}
