/**
 * Holds the state folded from the journal and appends events to it. Only run executors write elsewhere. Writes are
 * sequential, so that two callers never write the same event number.
 * The state must never hold what the journal does not.
 */

import { MusterError } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import type { Journal, WholeJournal } from "../journal/journal.ts";
import { isOrderId } from "../orders/order-events.ts";
import { copyOnce } from "../run/edit-maps.ts";
import type { Run } from "../run/model/run.ts";
import { applyEvent, emptyState, headOf, type StoredState } from "./projection.ts";
import { decodeState, encodeState } from "./state-snapshot.ts";

/** A takeover reads at most about so many events beside a snapshot: some tenths of a second. */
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
    // It has just been read, and nobody has to wait for it.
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
    for (const { log: name, n, event } of read.events) applyEvent(state, name, n, event, log, { edit });
    return { read, state };
  }

  async #follow(name: string, signal: AbortSignal): Promise<void> {
    const { journal, log } = this.#dependencies;
    const events = await journal.read(name);
    if (signal.aborted) return;
    const edit = copyOnce();
    for (const { n, event } of events)
      if (n === this.#head(name) + 1) applyEvent(this.#state, name, n, event, log, { edit });
  }

  /** Resolves when the event is on disk and folded. Rejects with `lease-lost` if another controller leads. */
  write(log: string, event: object): Promise<void> {
    const written = this.#writing.then(() => this.#write(log, event));
    this.#writing = written.catch(() => undefined);
    return written;
  }

  /** Folds an event that is in the journal. `evolved`: the run after it, from the executor that has written it. */
  took(log: string, event: object, evolved?: Run): void {
    this.#uncovered += 1;
    const { heads, orders } = this.#state;
    const kept = isOrderId(log) ? [...orders.ended.keys()] : [];
    applyEvent(this.#state, log, this.#head(log) + 1, event, this.#dependencies.log, { evolved });
    for (const order of kept) if (!heads.has(order)) this.#dependencies.journal.forget(order);
    if (!this.#state.runs.has(log)) this.#seal(log);
    if (this.#state.ended.has(log)) this.#dependencies.journal.finish(log);
  }

  /**
   * Puts the hash of a log's last event into the system log, which an intruder in the journal cannot change as well:
   * `muster audit verify --seals` compares them. Of a run only its end.
   */
  #seal(log: string): void {
    const newest = this.#dependencies.journal.newest(log);
    if (newest?.n === this.#head(log)) this.#dependencies.log.info({ seal: { log, ...newest } }, "sealed");
  }

  async #write(log: string, event: object): Promise<void> {
    const n = this.#head(log) + 1;
    if ((await this.#dependencies.journal.append(log, n, event)) === "stale") this.#lost(`event ${n} of ${log}`);
    this.took(log, event);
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
