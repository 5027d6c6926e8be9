/** What the rest of the controller may ask of the journal. */
import type { DurationCounts } from "./append-times.ts";
import type { Entry, JournalEvent, StoredEvent } from "./journal-entry.ts";
import type { Recovered } from "./repair/recover.ts";
import type { Snapshot } from "./snapshots/snapshot.ts";

export interface Journal {
  /** Sent with commands, so that an agent can tell this journal from another. */
  readonly id: string;
  /**
   * Starts to lead: reconciles files and stream, and marks later events with this epoch. `signal` (usually the lease's
   * `lost`) aborts this and all appends. Events that the previous leader wrote until now remain valid.
   */
  begin(epoch: number, signal?: AbortSignal, comparesAll?: boolean): Promise<Recovered>;
  /**
   * Appends events `n`, n + 1 … to a log, counted from 1. `written`: all are in the stream and fsynced here, so their
   * effects may follow. `stale`: another controller wrote one of these numbers, so this one no longer leads and must
   * stop. Waits while NATS is unavailable. Fails with `bad-input` if an event is longer than NATS accepts.
   */
  append(log: string, n: number, ...events: readonly object[]): Promise<"written" | "stale">;
  /**
   * Checks that the stream still contains every log as it is known here, and restores what it has lost. `stale`: another
   * controller wrote in its place. Waits while NATS is unavailable.
   */
  secure(): Promise<"whole" | "stale">;
  /** Call it when a run has ended: closes its file, and forgets the cluster's run before it. */
  finish(run: string): void;
  /** Forgets the log of a job that ended long ago, and is not the newest. */
  forget(jobId: string): void;
  /** One event and its place in the stream; null if there is none. Fails with `bus-away`. */
  peek(log: string, n: number): Promise<{ readonly sequence: number; readonly event: unknown } | null>;
  /** The same for the event of the log that was stored last. */
  peekLast(log: string): ReturnType<Journal["peek"]>;
  /** The events of one log, in order. */
  read(log: string): Promise<JournalEvent[]>;
  /** The same for display, without waiting: if NATS is unavailable, reads this controller's file. Fails with `bus-away`. */
  readForDisplay(log: string): Promise<unknown[]>;
  /** Those after event N of a log. Reads them one by one: for who has the others already. Fails with `bus-away`. */
  readAfter(log: string, n: number): Promise<unknown[]>;
  /** The newest snapshot and what came after it; without one that fits, everything. */
  all(): Promise<WholeJournal>;
  /** Stores a snapshot of what `read` adds up to. */
  keep(
    read: WholeJournal,
    folded: Pick<Snapshot, "heads" | "newest" | "forgottenJobs" | "open" | "state">,
  ): Promise<void>;
  /** Copies to this controller's disk the runs for which `begin` did not wait. Returns how many. */
  fileEndedRuns(signal: AbortSignal): Promise<number>;
  /** The events of a cluster, or all, exactly as the stream has them, for an audit. Does not wait: fails with `bus-away`. */
  stored(cluster: string | null): AsyncIterable<StoredEvent>;
  /** Number and hash of the last event that this process wrote to a log. Null if it wrote none. */
  newest(log: string): { readonly n: number; readonly hash: string } | null;
  /** How long appends took, from the request until all was stored. */
  readonly appendTimes: DurationCounts;
  close(): Promise<void>;
}

export interface WholeJournal {
  readonly snapshot: Snapshot | null;
  /** The runs that were open at the snapshot: the events of each until then. */
  readonly open: readonly (readonly unknown[])[];
  /** Those that the snapshot does not cover: in stream order, and in order within each log. */
  readonly events: readonly (JournalEvent & Entry)[];
  /** The last event of all. Null if there is none. */
  readonly until: Snapshot["until"] | null;
  /** Events after a gap. */
  readonly waiting: Snapshot["waiting"];
}
