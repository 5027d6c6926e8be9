/**
 * The event logs of all runs, jobs and clusters, stored in a JetStream stream and on this controller's disk. Anyone
 * may read. Only the leader writes, after `begin`.
 * An event that was written must never be changed.
 */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import type { Bus } from "../../shared/bus/bus.ts";
import { type Clock, systemClock } from "../../shared/clock.ts";
import { MusterError } from "../../shared/errors.ts";
import { LIMITS } from "../../shared/limits.ts";
import type { Logger } from "../../shared/log.ts";
import { ALL_JOURNAL, clusterSubject, journalSubject, logSubject } from "../../shared/subjects.ts";
import { readBody, readMessage, writeEvent } from "./append-event.ts";
import { type DurationCounts, Durations } from "./append-times.ts";
import { chainEntries, hashOf, listEndsOfGap, logBefore } from "./chain.ts";
import { contiguousEvents } from "./contiguous-events.ts";
import type { Journal, WholeJournal } from "./journal-api.ts";
import {
  checkLogName,
  decodeBody,
  type Entry,
  type JournalEvent,
  parseSubject,
  type StoredEvent,
} from "./journal-entry.ts";
import { type JournalFiles, openFiles } from "./journal-files.ts";
import { parseLines } from "./journal-format.ts";
import { type IdFile, idFile, journalId } from "./journal-id.ts";
import { maskOrphans } from "./mask-orphans.ts";
import { readEvents, readEventsFrom } from "./read-events.ts";
import { type Recovered, recover } from "./repair/recover.ts";
import { StreamGuard } from "./repair/stream-guard.ts";
import { correctOrder } from "./repair/written-order.ts";
import { isUnavailable, type RetryOptions, retryWhileUnavailable } from "./retry-while-unavailable.ts";
import { fileEndedRuns } from "./snapshots/file-ended-runs.ts";
import { type ReadJournal, readOn } from "./snapshots/read-journal.ts";
import { headIn, SNAPSHOT_VERSION, type Snapshot } from "./snapshots/snapshot.ts";
import { storeSnapshot } from "./snapshots/stored-snapshots.ts";
import { ensureStreams, JOURNAL_STREAM } from "./streams.ts";

export interface JournalOptions {
  readonly bus: Bus;
  /** The controller's state directory. The files are in `journal/` below it. */
  readonly directory: string;
  readonly replicas: 1 | 3;
  readonly log: Logger;
  /** Aborts all waiting for NATS. */
  readonly signal: AbortSignal;
  /** Called with the reason when waiting begins, and with null when it ends. */
  readonly onWait?: (reason: string | null) => void;
  /** Stores the files: on disk, unless a simulation replaces it. */
  readonly store?: JournalStore;
  /** Paces the attempts to reach NATS. The system clock, unless a simulation replaces it. */
  readonly clock?: Clock;
}

export interface JournalStore {
  readonly files: (folder: string) => Promise<JournalFiles>;
  readonly id: IdFile;
}

const ON_DISK: JournalStore = { files: openFiles, id: idFile };

/** Waits for NATS. Fails with `foreign-journal` if NATS contains another journal than this directory. */
export async function openJournal(options: JournalOptions): Promise<Journal> {
  const { bus, directory, replicas, store = ON_DISK } = options;
  const folder = join(directory, "journal");
  const id = await retryWhileUnavailable(async () => {
    await ensureStreams(bus, replicas);
    return await journalId(bus, join(folder, "id"), store.id);
  }, options);
  return new StoredJournal(id, await store.files(folder), options);
}

/** NATS would refuse it again and again, which looks as if it were unavailable. */
function mustFit(log: string, body: string): void {
  const bytes = Buffer.byteLength(body);
  if (bytes <= LIMITS.messageBytes) return;
  const max = `${LIMITS.messageBytes} that NATS takes`;
  throw new MusterError("bad-input", `the next event of ${log} would have ${bytes} bytes, more than the ${max}`);
}

interface Leading {
  readonly epoch: number;
  readonly retryOptions: RetryOptions;
  /** The last event in the file of each log. */
  readonly heads: Map<string, Entry>;
  readonly guard: StreamGuard;
}

class StoredJournal implements Journal {
  readonly id: string;
  readonly #bus: Bus;
  readonly #log: Logger;
  readonly #files: JournalFiles;
  readonly #shutdown: RetryOptions;
  readonly #clock: Clock;
  readonly #appended = new Durations();
  /** Random per process, so that another controller's event is never taken for an own one. */
  readonly #instance = randomUUID();
  #leading: Leading | null = null;
  /** The last event written by this process, by log. */
  readonly #written = new Map<string, Entry>();

  /** What `begin` has read, until `all` needs it. */
  #read: ReadJournal | null = null;
  /** Its runs are not on this disk yet. */
  #unfiled: Snapshot | null = null;

  constructor(id: string, files: JournalFiles, { bus, log, signal, onWait, clock }: JournalOptions) {
    this.id = id;
    this.#files = files;
    this.#bus = bus;
    this.#log = log;
    this.#clock = clock ?? systemClock;
    this.#shutdown = { signal, onWait, ...(clock ? { clock } : {}) };
  }

  async begin(epoch: number, signal?: AbortSignal, comparesAll = false): Promise<Recovered> {
    const over = signal ? AbortSignal.any([this.#shutdown.signal, signal]) : this.#shutdown.signal;
    const retryOptions = { ...this.#shutdown, signal: over };
    const sources = { bus: this.#bus, files: this.#files, journalId: this.id, log: this.#log };
    const { report, heads, read, watermark } = await recover({ ...sources, comparesAll }, retryOptions);
    this.#read = read;
    this.#unfiled = read.snapshot;
    this.#leading = { epoch, retryOptions, heads, guard: new StreamGuard(sources, watermark, retryOptions) };
    return report;
  }

  get appendTimes(): DurationCounts {
    return this.#appended.counts;
  }

  async append(log: string, n: number, ...events: readonly object[]): Promise<"written" | "stale"> {
    const began = this.#clock.now();
    const outcome = await this.#append(log, n, events);
    this.#appended.add(this.#clock.now() - began);
    return outcome;
  }

  async #append(log: string, n: number, events: readonly object[]): Promise<"written" | "stale"> {
    checkLogName(log);
    const leading = this.#leading;
    if (!leading) throw new MusterError("internal", "append before begin");
    const { epoch, retryOptions, heads } = leading;
    const head = heads.get(log)?.n ?? 0;
    if (n < 1) throw new RangeError(`invalid event number ${n} for ${log}`);
    if (n <= head) return "stale";
    this.#read = null;
    const unfiled = await this.#late(log, head, n, retryOptions);
    const commit = () => this.#commit(leading, log, unfiled.splice(0));
    if ((await commit()) === "stale") return "stale";
    if (n === 1 && (await this.#hasAnyReturned(leading, listEndsOfGap(log, events[0])))) return "stale";
    const earlier = n === 1 ? logBefore(log, events[0]) : null;
    if (earlier !== null && (await this.#fileEnd(leading, earlier)) === "stale") return "stale";
    const before = heads.get(earlier ?? log);
    const entries = chainEntries({ instance: this.#instance, epoch }, events, n, before ? hashOf(before.body) : null);
    for (const { body } of entries) mustFit(log, body);
    let outcome: "written" | "stale" = "written";
    // One at a time: if a later event were created while an earlier one is refused, it would end up in another
    // controller's log.
    for (const entry of entries) {
      outcome = await writeEvent(this.#bus, { log, entry, journalId: this.id, mend: commit }, retryOptions);
      if (outcome === "stale") break;
      unfiled.push(entry);
      this.#written.set(log, entry);
    }
    return (await commit()) === "stale" ? "stale" : outcome;
  }

  /** Appends events that the stream has acknowledged to their file. Meanwhile checks that it has lost neither them nor earlier ones. */
  async #commit({ heads, guard }: Leading, log: string, entries: readonly Entry[]): Promise<"whole" | "stale"> {
    const last = entries.at(-1);
    if (!last) return await guard.secure();
    const filed = this.#files.append(log, entries);
    guard.addEvents(
      entries.map(({ n, body }) => ({ log, n, body })),
      filed,
    );
    const [outcome] = await Promise.all([guard.secure(), filed]);
    heads.set(log, last);
    return outcome;
  }

  /** Whether a previous leader has restored one of these lost logs after the takeover. That run may be open, and must be read first. */
  async #hasAnyReturned({ heads, retryOptions }: Leading, logs: readonly string[]): Promise<boolean> {
    for (const log of logs.filter((one) => !heads.has(one))) {
      const first = await retryWhileUnavailable(() => readBody(this.#bus, journalSubject(log, 1)), retryOptions);
      if (first !== null) return true;
    }
    return false;
  }

  /** Files what the previous leader added late to a log whose last event is about to be named. */
  async #fileEnd(leading: Leading, log: string): Promise<"whole" | "stale"> {
    const read = () => readEventsFrom(this.#bus, log, (leading.heads.get(log)?.n ?? 0) + 1);
    const late = await retryWhileUnavailable(read, leading.retryOptions);
    return late.length === 0 ? "whole" : await this.#commit(leading, log, late);
  }

  async secure(): Promise<"whole" | "stale"> {
    if (!this.#leading) throw new MusterError("internal", "secure before begin");
    return await this.#leading.guard.secure();
  }

  finish(run: string): void {
    this.#release(run);
    // Its own end is still needed: the next run names its hash.
    const before = logBefore(run);
    if (before !== null) this.forget(before);
  }

  forget(log: string): void {
    this.#release(log);
    this.#leading?.heads.delete(log);
    this.#written.delete(log);
  }

  #release(log: string): void {
    this.#files.release(log).catch((err: unknown) => this.#log.warn({ log, err }, "cannot close the file of a log"));
  }

  async peek(log: string, n: number): ReturnType<Journal["peek"]> {
    return await this.#peekAt(journalSubject(checkLogName(log), n));
  }

  async peekLast(log: string): ReturnType<Journal["peek"]> {
    return await this.#peekAt(logSubject(checkLogName(log)));
  }

  async #peekAt(subject: string): ReturnType<Journal["peek"]> {
    const found = await readMessage(this.#bus, subject);
    return found && { sequence: found.sequence, event: decodeBody(Buffer.from(found.bytes).toString()).event };
  }

  /**
   * Reads events between the last one on disk and `n`: the previous leader may have written them after this controller
   * took over and before its first own event. They belong to the log and are stored with the next append. Throws
   * RangeError if the stream has none of them.
   */
  async #late(log: string, head: number, n: number, retryOptions: RetryOptions): Promise<Entry[]> {
    const late: Entry[] = [];
    for (let k = head + 1; k < n; k += 1) {
      const body = await retryWhileUnavailable(() => readBody(this.#bus, journalSubject(log, k)), retryOptions);
      if (body === null) throw new RangeError(`event ${n} of ${log} leaves a gap after event ${head}`);
      late.push({ n: k, body });
    }
    return late;
  }

  async read(log: string): Promise<JournalEvent[]> {
    return await this.#events(logSubject(checkLogName(log)));
  }

  async readForDisplay(log: string): Promise<unknown[]> {
    try {
      const found = await readEvents(this.#bus, logSubject(checkLogName(log)), this.#log);
      return maskOrphans(contiguousEvents(found).events).map(({ event }) => event);
    } catch (error) {
      const filed = isUnavailable(error) ? parseLines((await this.#files.readAll()).get(log) ?? "") : [];
      if (filed.length === 0) throw error;
      return maskOrphans(filed.map((one) => ({ log, ...one, ...decodeBody(one.body) }))).map(({ event }) => event);
    }
  }

  async readAfter(log: string, n: number): Promise<unknown[]> {
    // From event N on, to see whether the next one is an orphan.
    const found = await readEventsFrom(this.#bus, checkLogName(log), Math.max(1, n));
    return maskOrphans(found).flatMap((one) => (one.n > n ? [one.event] : []));
  }

  async all(): Promise<WholeJournal> {
    const known = this.#read;
    this.#read = null;
    return known && this.#leading ? await this.#readToLead(this.#leading, known) : await this.#readWhole(null);
  }

  /** A leader must know exactly what its files contain: no less after another loss, no more after late writes of the previous leader. */
  async #readToLead(leading: Leading, known: ReadJournal): Promise<WholeJournal> {
    const { guard, heads } = leading;
    for (;;) {
      const { losses } = guard;
      const whole = await this.#readWhole(losses === 0 ? known : null);
      const late = whole.events.filter(({ log, n }) => n > (heads.get(log)?.n ?? 0));
      const outcomes = [await guard.secure()];
      if (guard.losses === losses)
        for (const [log, entries] of Map.groupBy(late, (one) => one.log)) {
          const skipped = await this.#late(log, heads.get(log)?.n ?? 0, entries[0]?.n ?? 0, leading.retryOptions);
          outcomes.push(await this.#commit(leading, log, [...skipped, ...entries]));
        }
      if (outcomes.includes("stale"))
        throw new MusterError("lease-lost", "another controller wrote in place of events that NATS lost");
      if (guard.losses === losses) return whole;
    }
  }

  async #readWhole(known: ReadJournal | null): Promise<WholeJournal> {
    const read = () => readOn(this.#bus, this.id, known, this.#log);
    const { snapshot, open, events: found } = await retryWhileUnavailable(read, this.#shutdown);
    const last = found.at(-1);
    const until = last
      ? { sequence: last.sequence, log: last.log, n: last.n, hash: hashOf(last.body) }
      : (snapshot?.until ?? null);
    const earlier = (snapshot?.waiting ?? []).map((one) => ({ ...one, ...decodeBody(one.body) }));
    const inJob = contiguousEvents([...earlier, ...found], (log) => (snapshot ? headIn(snapshot, log) : 0));
    this.#reportGaps(inJob.leftOut);
    const waiting = inJob.leftOut.map(({ log, n, sequence, body }) => ({ log, n, sequence, body }));
    const events = maskOrphans(correctOrder(inJob.events), open.flat());
    return { snapshot, open: open.map((run) => maskOrphans(run).map(({ event }) => event)), events, until, waiting };
  }

  async keep({ until, waiting }: WholeJournal, folded: Parameters<Journal["keep"]>[1]): Promise<void> {
    if (until)
      await storeSnapshot(this.#bus, { version: SNAPSHOT_VERSION, journal: this.id, until, waiting, ...folded });
  }

  async fileEndedRuns(signal: AbortSignal): Promise<number> {
    const snapshot = this.#unfiled;
    this.#unfiled = null;
    return snapshot ? await fileEndedRuns({ bus: this.#bus, files: this.#files, log: this.#log, signal }, snapshot) : 0;
  }

  async *stored(cluster: string | null): AsyncIterable<StoredEvent> {
    const subject = cluster === null ? ALL_JOURNAL : clusterSubject(checkLogName(cluster));
    for await (const message of this.#bus.readAll(JOURNAL_STREAM, subject)) {
      const place = parseSubject(message.subject);
      if (place) yield { ...place, body: Buffer.from(message.bytes).toString() };
    }
  }

  newest(log: string): { readonly n: number; readonly hash: string } | null {
    const last = this.#written.get(log);
    return last ? { n: last.n, hash: hashOf(last.body) } : null;
  }

  async close(): Promise<void> {
    await this.#files.close();
  }

  async #events(subject: string): Promise<JournalEvent[]> {
    const found = await retryWhileUnavailable(() => readEvents(this.#bus, subject, this.#log), this.#shutdown);
    const { events, leftOut } = contiguousEvents(found);
    this.#reportGaps(leftOut);
    return maskOrphans(events).map(({ body: _, ...event }) => event);
  }

  #reportGaps(leftOut: readonly JournalEvent[]): void {
    for (const { log, n } of leftOut)
      this.#log.error({ log, n }, "the journal lacks events before this one: the log ends before the gap");
  }
}
