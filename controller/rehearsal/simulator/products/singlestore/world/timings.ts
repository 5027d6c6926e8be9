/**
 * Durations in simulated milliseconds. The seed selects values from ranges. The vendor documents one, the attach delay of two minutes; the
 * others are chosen so that a gate without a real check fails.
 */

export const LISTING_MS = 300;
export const QUERY_MS = 20;
export const REFUSAL_MS = 300;
/** SNAPSHOT DATABASE and _SYNC_SNAPSHOT, for one database. */
export const SNAPSHOT_MS = [4_000, 9_000] as const;

/** From the start command until memsqld accepts connections. */
export const CONNECTABLE_MS = [3_000, 6_000] as const;
/** start-node gives up on a node that accepts no connections after this. */
export const START_GIVES_UP_MS = 60_000;
export const STOP_MS = [5_000, 12_000] as const;
/** memsqld outlives the stop this long under the fault stop-lingers. */
export const LINGERS_MS = 60_000;
/** memsqld_safe waits this long before it starts memsqld again. */
export const RESPAWN_MS = 2_000;
/** A looping memsqld lives this long. */
export const CRASHES_AFTER_MS = [3_000, 6_000] as const;

/** Snapshot replay of one leaf. */
export const SNAPSHOT_REPLAY_MS = [8_000, 20_000] as const;
/** Log replay: short if a snapshot was taken before the stop, and up to this after three days without one. */
export const LOG_REPLAY_LEAST_MS = 3_000;
export const LOG_REPLAY_MOST_MS = [150_000, 300_000] as const;
export const LOG_IS_LONG_AFTER_MS = 3 * 24 * 3_600_000;
/** An aggregator recovers only internal databases and reference tables: much faster. [vendor's step 9] */
export const AGGREGATOR_RECOVERS_MS = [2_000, 5_000] as const;
/** memsql.log reports a recovery this many times per stage. */
export const TICKS_PER_STAGE = 10;

/** How long partitions are in transition. */
export const TRANSITION_MS = 3_000;
/** Child aggregators register this soon after the master. */
export const REGISTERS_MS = 2_000;
/** With autostart, the nodes of a host start within this time after its boot, in any order. */
export const AUTOSTART_MS = [1_000, 10_000] as const;

/** Age of the newest snapshot in a world that was snapshotted. */
export const SNAPSHOT_AGE_MS = 60_000;
