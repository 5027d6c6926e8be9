/** Reads the journal: the newest snapshot and what came after it, or everything. */
import type { Bus } from "../../../shared/bus/bus.ts";
import type { Logger } from "../../../shared/log.ts";
import { ALL_JOURNAL, journalSubject } from "../../../shared/subjects.ts";
import { readBody, readMessage } from "../append-event.ts";
import { hashOf } from "../chain.ts";
import { type DecodedEvent, decodeBody, type Entry, type JournalEvent, type StoredEvent } from "../journal-entry.ts";
import { readEvents } from "../read-events.ts";
import { isUnavailable } from "../retry-while-unavailable.ts";
import { isOver, isUntil, type Snapshot } from "./snapshot.ts";
import { newestSnapshot } from "./stored-snapshots.ts";

export interface ReadJournal {
  /** Null: `events` are all of the stream. */
  readonly snapshot: Snapshot | null;
  /** The runs that were open at the snapshot: the events of each until then. */
  readonly open: readonly (readonly DecodedEvent[])[];
  /** Those that the snapshot does not cover, in stream order. */
  readonly events: readonly (JournalEvent & Entry)[];
}

export async function readJournal(bus: Bus, journal: string, log: Logger): Promise<ReadJournal> {
  const snapshot = await usable(bus, journal, log);
  if (snapshot) {
    const [last, ...events] = await readEvents(bus, ALL_JOURNAL, log, snapshot.until.sequence);
    const missesRuns = events.some((event) => event.n === 1 && isOver(snapshot, event.log));
    const open = isUntil(snapshot, last) && !missesRuns ? await openRuns(bus, snapshot) : null;
    if (open && !(await hidesEvents(bus, snapshot, events))) return { snapshot, open, events };
    log.warn({ until: snapshot.until }, "the journal has changed since its newest snapshot: all of it is read");
  }
  return await readWithoutSnapshot(bus, log);
}

export async function readWithoutSnapshot(bus: Bus, log: Logger): Promise<ReadJournal> {
  return { snapshot: null, open: [], events: await readEvents(bus, ALL_JOURNAL, log) };
}

/** Completes what was read before with the events written since, so that a takeover reads a long journal only once. */
export async function readOn(bus: Bus, journal: string, known: ReadJournal | null, log: Logger): Promise<ReadJournal> {
  const last = known?.events.at(-1);
  if (!known || !last) return await readJournal(bus, journal, log);
  const [again, ...later] = await readEvents(bus, ALL_JOURNAL, log, last.sequence);
  const isSame =
    again?.sequence === last.sequence && again.log === last.log && hashOf(again.body) === hashOf(last.body);
  // Otherwise the stream has lost its end since, and may contain other events there.
  return isSame ? { ...known, events: [...known.events, ...later] } : await readJournal(bus, journal, log);
}

async function usable(bus: Bus, journal: string, log: Logger): Promise<Snapshot | null> {
  try {
    const snapshot = await newestSnapshot(bus);
    if (!snapshot || snapshot.journal === journal) return snapshot;
    log.warn({ journal: snapshot.journal }, "the newest snapshot is of another journal: all events are read");
  } catch (error) {
    if (isUnavailable(error)) throw error;
    log.warn({ err: error }, "the newest snapshot cannot be used: all events are read");
  }
  return null;
}

/**
 * The events of the runs that were open at a snapshot. The snapshot does not contain such a run itself: what a run is follows from
 * its log alone, whatever version of Muster made the snapshot.
 * Oldest first. Null if the stream lacks one.
 */
async function openRuns(bus: Bus, { open, heads }: Snapshot): Promise<DecodedEvent[][] | null> {
  const runs: DecodedEvent[][] = [];
  for (const log of open) {
    const numbers = Array.from({ length: heads[log] ?? 0 }, (_, i) => i + 1);
    const events: DecodedEvent[] = [];
    for (let i = 0; i < numbers.length; i += TOGETHER) {
      const bodies = await Promise.all(
        numbers.slice(i, i + TOGETHER).map((n) => readBody(bus, journalSubject(log, n))),
      );
      for (const [at, body] of bodies.entries())
        if (body !== null) events.push({ log, n: i + at + 1, body, ...decodeBody(body) });
    }
    if (events.length === 0 || events.length < numbers.length) return null;
    runs.push(events);
  }
  return runs;
}

// After a loss, a snapshot's last event may be restored at its old sequence number with other events before it. A leader that missed those
// would try to write their numbers forever.

/** Messages that are asked for at the same time. */
const TOGETHER = 64;

/** Whether the next event of a log lies in the part of the stream that the snapshot claims to cover. `later`: the events after that part. */
async function hidesEvents(bus: Bus, snapshot: Snapshot, later: readonly StoredEvent[]): Promise<boolean> {
  const events = [...snapshot.waiting, ...later];
  const known = new Set(events.map(({ log, n }) => journalSubject(log, n)));
  const nextRuns = Object.entries(snapshot.newest).map(([cluster, number]) => `${cluster}.${number + 1}`);
  const logs = new Set([...Object.keys(snapshot.heads), ...nextRuns, ...events.map(({ log }) => log)]);
  const subjects = [...logs]
    .filter((log) => !isOver(snapshot, log))
    .map((log) => {
      let n = (snapshot.heads[log] ?? 0) + 1;
      while (known.has(journalSubject(log, n))) n += 1;
      return journalSubject(log, n);
    });
  for (let i = 0; i < subjects.length; i += TOGETHER) {
    const found = await Promise.all(subjects.slice(i, i + TOGETHER).map((subject) => readMessage(bus, subject)));
    if (found.some((message) => message !== null && message.sequence <= snapshot.until.sequence)) return true;
  }
  return false;
}
