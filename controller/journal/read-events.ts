/** Reads events from the stream. */
import type { Bus } from "../../shared/bus/bus.ts";
import type { Logger } from "../../shared/log.ts";
import { journalSubject } from "../../shared/subjects.ts";
import { readBody } from "./append-event.ts";
import { type DecodedEvent, decodeBody, type Entry, type JournalEvent, parseSubject } from "./journal-entry.ts";
import { JOURNAL_STREAM } from "./streams.ts";

/** Events under a subject, in stream order, from sequence number `first` on. Anything that Muster did not write is logged and skipped. */
export async function readEvents(bus: Bus, subject: string, log: Logger, first = 1): Promise<(JournalEvent & Entry)[]> {
  const events: (JournalEvent & Entry)[] = [];
  for await (const message of bus.readAll(JOURNAL_STREAM, subject, first)) {
    const place = parseSubject(message.subject);
    const body = Buffer.from(message.bytes).toString();
    try {
      if (!place) throw new TypeError("not the subject of an event");
      events.push({ ...place, body, ...decodeBody(body), sequence: message.sequence });
    } catch (error) {
      log.error({ err: error, subject: message.subject }, "ignored a journal entry that is not a Muster event");
    }
  }
  return events;
}

/** The events of a log from number `first` to the first gap, read one by one. */
export async function readEventsFrom(bus: Bus, log: string, first: number): Promise<DecodedEvent[]> {
  const events: DecodedEvent[] = [];
  for (let n = first; ; n += 1) {
    const body = await readBody(bus, journalSubject(log, n));
    if (body === null) return events;
    events.push({ log, n, body, ...decodeBody(body) });
  }
}
