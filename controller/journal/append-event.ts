/** Writes one event into the stream. Events are created, never updated, so two writers cannot both take a number. */
import type { Bus, StoredMessage } from "../../shared/bus/bus.ts";
import { MusterError } from "../../shared/errors.ts";
import { journalSubject } from "../../shared/subjects.ts";
import type { Entry } from "./journal-entry.ts";
import { storedId } from "./journal-id.ts";
import { isUnavailable, type RetryOptions, retryWhileUnavailable } from "./retry-while-unavailable.ts";
import { JOURNAL_STREAM } from "./streams.ts";

export interface PendingEvent {
  readonly log: string;
  readonly entry: Entry;
  readonly journalId: string;
  /** Called if NATS was unavailable: it may have lost events before this one. */
  readonly mend?: () => Promise<"whole" | "stale">;
}

/**
 * `written`: the stream contains exactly this event. `stale`: it contains another event of that number, so another controller
 * leads. Waits for NATS until the signal aborts. Fails with `journal-lost` if NATS came back without this journal.
 */
export async function writeEvent(
  bus: Bus,
  { log, entry, journalId, mend }: PendingEvent,
  retryOptions: RetryOptions,
): Promise<"written" | "stale"> {
  const subject = journalSubject(log, entry.n);
  let doubt: MusterError | null = null;
  return await retryWhileUnavailable(async () => {
    if (doubt) {
      await mustStillHaveJournal(bus, journalId);
      if ((await mend?.()) === "stale") return "stale";
    }
    try {
      if ((await bus.create(subject, Buffer.from(entry.body))) === "created") return "written";
    } catch (error) {
      if (!isUnavailable(error)) throw error;
      doubt = error;
    }
    // After a conflict or a missing acknowledgement, only the stored event tells who wrote it.
    const stored = await readBody(bus, subject);
    if (stored !== null) return stored === entry.body ? "written" : "stale";
    doubt ??= new MusterError("bus-away", `NATS refused ${subject} and does not show it`);
    throw doubt;
  }, retryOptions);
}

/** The body of the stored event, null if there is none. */
export async function readBody(bus: Bus, subject: string): Promise<string | null> {
  const message = await readMessage(bus, subject);
  return message && Buffer.from(message.bytes).toString();
}

export async function readMessage(bus: Bus, subject: string): Promise<StoredMessage | null> {
  try {
    return await bus.last(JOURNAL_STREAM, subject);
  } catch (error) {
    if (error instanceof MusterError && error.code === "no-stream") throw lost("the stream is gone");
    throw error;
  }
}

/** Otherwise a NATS that came back empty would accept event 42 as its first. */
export async function mustStillHaveJournal(bus: Bus, journalId: string): Promise<void> {
  try {
    const stored = await storedId(bus);
    if (stored !== journalId) throw lost(`it holds ${stored ?? "none"} and not ${journalId}`);
  } catch (error) {
    if (error instanceof MusterError && error.code === "no-stream") throw lost("the stream is gone");
    throw error;
  }
}

const lost = (how: string): MusterError =>
  new MusterError("journal-lost", `NATS came back without the journal: ${how}`);
