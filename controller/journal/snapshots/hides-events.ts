/**
 * After a loss, a snapshot's last event may be restored at its old sequence number with other events before it. A leader that missed those
 * would try to write their numbers forever.
 */
import type { Bus } from "../../../shared/bus/bus.ts";
import { journalSubject } from "../../../shared/subjects.ts";
import { readMessage } from "../append-event.ts";
import type { StoredEvent } from "../journal-entry.ts";
import { isOver, type Snapshot } from "./snapshot.ts";

/** Logs that are asked about at the same time. */
const TOGETHER = 64;

/** Whether the next event of a log lies in the part of the stream that the snapshot claims to cover. `later`: the events after that part. */
export async function hidesEvents(bus: Bus, snapshot: Snapshot, later: readonly StoredEvent[]): Promise<boolean> {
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
