/**
 * The events of the runs that were open at a snapshot. It does not hold such a run itself: what a run is follows from its log alone, whatever
 * version of Muster made the snapshot.
 */
import type { Bus } from "../../../shared/bus/bus.ts";
import { journalSubject } from "../../../shared/subjects.ts";
import { readBody } from "../append-event.ts";
import { type DecodedEvent, decodeBody } from "../journal-entry.ts";
import type { Snapshot } from "./snapshot.ts";

/** The events of each, oldest first. Null if the stream lacks one. */
export async function openRuns(bus: Bus, { open, heads }: Snapshot): Promise<DecodedEvent[][] | null> {
  const runs: DecodedEvent[][] = [];
  for (const log of open) {
    const numbers = Array.from({ length: heads[log] ?? 0 }, (_, i) => i + 1);
    const bodies = await Promise.all(numbers.map((n) => readBody(bus, journalSubject(log, n))));
    const events = bodies.flatMap((body, i) => (body === null ? [] : [{ log, n: i + 1, body, ...decodeBody(body) }]));
    if (events.length === 0 || events.length < numbers.length) return null;
    runs.push(events);
  }
  return runs;
}
