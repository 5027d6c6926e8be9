/**
 * Keeps the state folded from the journal and appends events to it. Only run executors write elsewhere. Writes are
 * sequential, so that two callers never write the same event number.
 * The state must never contain what the journal does not.
 */

import { MusterError } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import { decodeEvent, encodeEvent } from "../cluster/codec/stored-events.ts";
import type { UnstampedEvent } from "../cluster/run/base/decision.ts";
import { copyOnce } from "../cluster/run/model/edit-maps.ts";
import { takesToken } from "../cluster/run/model/event-rules.ts";
import { fold } from "../cluster/run/model/evolve-run.ts";
import type { Run } from "../cluster/run/model/run.ts";
import type { RunEvent } from "../cluster/run/model/run-events.ts";
import type { Journal, WholeJournal } from "../journal/journal-api.ts";
import type { Snapshot } from "../journal/snapshots/snapshot.ts";
import { isJobId } from "./jobs/job-events.ts";
import { newerType } from "./known-events.ts";
import { applyEvent, emptyState, headOf, type StoredState } from "./projection.ts";

/** The number of events between snapshots. A takeover reads about this many at most, which takes some tenths of a second. */
const SNAPSHOT_EVERY = 5_000;

export interface EventStoreDependencies {
  readonly journal: Journal;
  readonly log: Logger;
  /** Called when another controller wrote in place of this one, which must stop then. */
  readonly onLost: (reason: unknown) => void;
  /** The number of events after which a new snapshot is made. A simulation needs many. */
  readonly snapshotEvery?: number;
}

/** Which events a standby still has to fold: those of one log, or of all. Stops when the signal aborts. */
export interface Since {
  readonly log: string | null;
  readonly signal: AbortSignal;
}

export class EventStore {
  readonly #dependencies: EventStoreDependencies;
  #state: StoredState = emptyState();
  #writing: Promise<unknown> = Promise.resolve();
  #keeping: Promise<void> = Promise.resolve();
  /** The number of events since the newest snapshot. */
  #uncovered = 0;
  /** The events that followed a gap in their log at the last replay. */
  #waiting: WholeJournal["waiting"] = [];

  constructor(dependencies: EventStoreDependencies) {
    this.#dependencies = dependencies;
  }

  get state(): StoredState {
    return this.#state;
  }

  /** Folds the whole journal, or the events of one log that others wrote after the known ones. */
  async replay(since?: Since): Promise<void> {
    if (since && since.log !== null) {
      await this.#follow(since.log, since.signal);
      return;
    }
    const { read, state } = await this.#fold();
    if (since?.signal.aborted) return;
    this.#state = state;
    this.#uncovered = read.events.length;
    this.#waiting = read.waiting;
    // The snapshot is stored in the background, from the journal that has just been read.
    if (this.#needsSnapshot)
      this.#keeping = this.#keep(read, state).catch((err: unknown) =>
        this.#dependencies.log.warn({ err }, "cannot store a snapshot; trying again after more events"),
      );
  }

  /**
   * Stores a snapshot if there are many events since the last one. Reads them from the stream: this controller's own
   * state may lack an event that the previous leader wrote late.
   */
  async keepSnapshot(): Promise<void> {
    await this.#keeping;
    if (!this.#needsSnapshot) return;
    const { read, state } = await this.#fold();
    await this.#keep(read, state);
  }

  /** Restores what the stream has lost while nothing was written. The next leader may not have this controller's files. */
  async secure(): Promise<void> {
    if ((await this.#dependencies.journal.secure()) === "stale") this.#lost("in place of events that NATS lost");
  }

  get #needsSnapshot(): boolean {
    return this.#uncovered >= (this.#dependencies.snapshotEvery ?? SNAPSHOT_EVERY);
  }

  async #keep(read: WholeJournal, state: StoredState): Promise<void> {
    this.#uncovered = 0;
    await this.#dependencies.journal.keep(read, encodeState(state));
  }

  async #fold(): Promise<{ readonly read: WholeJournal; readonly state: StoredState }> {
    const { journal, log } = this.#dependencies;
    const read = await journal.all();
    const state = read.snapshot ? decodeState(read.snapshot, read.open) : emptyState();
    const edit = copyOnce();
    for (const { log: name, n, event } of read.events) applyEvent(state, name, n, decodeEvent(event), log, { edit });
    return { read, state };
  }

  async #follow(name: string, signal: AbortSignal): Promise<void> {
    const { journal, log } = this.#dependencies;
    const events = await journal.read(name);
    if (signal.aborted) return;
    const edit = copyOnce();
    for (const { n, event } of events)
      if (n === this.#head(name) + 1) applyEvent(this.#state, name, n, decodeEvent(event), log, { edit });
  }

  /** Resolves when the event is on disk and folded. Rejects with `lease-lost` if another controller leads. */
  write(log: string, event: object): Promise<void> {
    const written = this.#writing.then(() => this.#write(log, event));
    this.#writing = written.catch(() => undefined);
    return written;
  }

  /**
   * Checks that the log has no unknown event, before an answer that needs no write. Rejects like `write` if the previous leader has added
   * to this log after the takeover.
   */
  confirmHead(log: string): Promise<void> {
    const confirmed = this.#writing.then(async () => {
      const n = this.#head(log) + 1;
      if (await this.#dependencies.journal.peek(log, n)) this.#lost(`event ${n} of ${log}`);
    });
    this.#writing = confirmed.catch(() => undefined);
    return confirmed;
  }

  /**
   * Fills the gap in the log of a run that this leader has continued, so that its next event comes after those behind the gap. Otherwise a
   * later write, such as a person's abort, would find its number taken, and cost the lease.
   */
  async skipOrphans(run: string, signal: AbortSignal): Promise<void> {
    for (const n of this.#waiting.flatMap((one) => (one.log === run ? one.n : [])).sort((a, b) => a - b)) {
      const filler = { type: "orphan", ignorable: true, atMs: this.#state.runs.get(run)?.lastAtMs };
      while (this.#head(run) + 1 < n) await this.write(run, filler);
      if (this.#head(run) < n) await this.#follow(run, signal);
    }
  }

  /** Folds an event that is in the journal. `evolved` is the run after the event, from the executor that has written it. */
  applyWritten(log: string, event: object, evolved?: Run): void {
    this.#uncovered += 1;
    const { heads, jobs } = this.#state;
    const kept = isJobId(log) ? [...jobs.ended.keys()] : [];
    applyEvent(this.#state, log, this.#head(log) + 1, event, this.#dependencies.log, { evolved });
    for (const jobId of kept) if (!heads.has(jobId)) this.#dependencies.journal.forget(jobId);
    if (!this.#state.runs.has(log)) this.#seal(log);
    if (this.#state.ended.has(log)) this.#dependencies.journal.finish(log);
  }

  /**
   * Puts the hash of a log's last event into the system log, which an intruder in the journal cannot change as well: `muster audit verify
   * --seals` compares them. A run's log is sealed only at its end.
   */
  #seal(log: string): void {
    const newest = this.#dependencies.journal.newest(log);
    if (newest?.n === this.#head(log)) this.#dependencies.log.info({ seal: { log, ...newest } }, "sealed");
  }

  async #write(log: string, event: object): Promise<void> {
    const n = this.#head(log) + 1;
    if ((await this.#dependencies.journal.append(log, n, encodeEvent(event))) === "stale")
      this.#lost(`event ${n} of ${log}`);
    this.applyWritten(log, event);
  }

  #lost(what: string): never {
    const error = new MusterError("lease-lost", `another controller wrote ${what}`);
    this.#dependencies.onLost(error);
    throw error;
  }

  #head(log: string): number {
    return headOf(this.#state, log);
  }
}

/**
 * Encodes the folded state as JSON for a snapshot, without the open runs, which are folded from their logs. Pure. Raise `SNAPSHOT_VERSION`
 * when you change what it contains, so that a state of an earlier version is never taken for one of this.
 */
export function encodeState(
  state: StoredState,
): Pick<Snapshot, "heads" | "newest" | "forgottenJobs" | "open" | "state"> {
  const { heads, newest, runs, newer: _, ...rest } = state;
  return {
    heads: Object.fromEntries(heads),
    newest: Object.fromEntries(newest),
    forgottenJobs: state.jobs.forgotten,
    open: [...runs.keys()],
    state: encode(rest),
  };
}

/** Rebuilds the folded state from a snapshot. `open` has the events of each open run. */
export function decodeState({ heads, newest, state }: Snapshot, open: readonly (readonly unknown[])[]): StoredState {
  const rest = decode(state) as Omit<StoredState, "heads" | "newest" | "runs" | "newer">;
  // Only open runs can have unknown events: the version that wrote the snapshot has understood all that it contains.
  const newer = open
    .flat()
    .map(newerType)
    .find((type) => type !== null);
  const runs = open.map((events) => fold(events.map(decodeEvent) as RunEvent[])).filter((run) => run !== null);
  return {
    ...rest,
    runs: new Map(runs.map((run) => [run.id, run])),
    newer: newer ? `an open run has the event "${newer}"` : null,
    heads: new Map(Object.entries(heads)),
    newest: new Map(Object.entries(newest)),
  };
}

/** JSON has neither maps nor sets: each becomes an object with one of these keys. An object that has such a key itself is wrapped too. */
const MAP = "$map";
const SET = "$set";
const OBJECT = "$object";

function encode(value: unknown): unknown {
  if (value instanceof Map) return { [MAP]: [...value].map(encode) };
  if (value instanceof Set) return { [SET]: [...value].map(encode) };
  if (Array.isArray(value)) return value.map(encode);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, one]) => [key, encode(one)] as const);
  const isOdd = entries.some(([key]) => key === MAP || key === SET || key === OBJECT);
  return isOdd ? { [OBJECT]: entries } : Object.fromEntries(entries);
}

function decode(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(decode);
  if (typeof value !== "object" || value === null) return value;
  const [[key, content] = ["", null]] = Object.entries(value);
  if (key === MAP)
    return new Map((content as [unknown, unknown][]).map(([one, other]) => [decode(one), decode(other)]));
  if (key === SET) return new Set((content as unknown[]).map(decode));
  if (key === OBJECT)
    return Object.fromEntries((content as [string, unknown][]).map(([name, one]) => [name, decode(one)]));
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, decode(one)]));
}

/** Stamps a decided event with wall time and, where only observations requested later count after it, with the next token. */
export function stampEvent(draft: UnstampedEvent, atMs: number, nextToken: () => number): RunEvent {
  return takesToken(draft) ? { atMs, ...draft, token: nextToken() } : { atMs, ...draft };
}
