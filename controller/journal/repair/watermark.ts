/**
 * Tells whether the stream has lost anything that this controller relies on. NATS loses only a tail, so one message, the mark, vouches for
 * all that was stored before it. It must be the very same message: a delayed request can store an event again behind a hole.
 */
import type { Bus, StoredMessage } from "../../../shared/bus/bus.ts";
import { journalSubject } from "../../../shared/subjects.ts";
import { readMessage } from "../append-event.ts";
import type { StoredEvent } from "../journal-entry.ts";
import { type RetryOptions, retryWhileUnavailable } from "../retry-while-unavailable.ts";

/** Calls must not overlap. */
export class Watermark {
  readonly #read: (subject: string) => Promise<StoredMessage | null>;
  #mark: StoredMessage | null;
  /** Events for which the mark does not vouch yet. */
  #above: readonly StoredEvent[] = [];

  /** `mark`: a message from `Bus.last`, null if the stream has no event. */
  constructor(bus: Bus, mark: StoredMessage | null, retryOptions: RetryOptions) {
    this.#read = (subject) => retryWhileUnavailable(() => readMessage(bus, subject), retryOptions);
    this.#mark = mark;
  }

  /** Whether the stream contains these events, those of earlier calls and all before the first mark. If so, raises the mark. */
  async verify(events: readonly StoredEvent[] = []): Promise<boolean> {
    this.#above = [...this.#above, ...events];
    const newest = this.#above.at(-1);
    if (!newest) return await this.#isMarkStored();
    // The next mark is read first. A loss after that takes it too, and shows at the next call.
    const next = await this.#find(newest);
    if (!next) return false;
    const earlier = this.#above.slice(0, -1);
    const [isStored, ...found] = await Promise.all([this.#isMarkStored(), ...earlier.map((one) => this.#find(one))]);
    if (!isStored || found.includes(null)) return false;
    if (next.sequence > (this.#mark?.sequence ?? 0)) this.#mark = next;
    this.#above = earlier.filter((_, i) => (found[i]?.sequence ?? 0) > next.sequence);
    return true;
  }

  async #find({ log, n, body }: StoredEvent): Promise<StoredMessage | null> {
    const message = await this.#read(journalSubject(log, n));
    return message && Buffer.from(message.bytes).toString() === body ? message : null;
  }

  async #isMarkStored(): Promise<boolean> {
    const mark = this.#mark;
    if (!mark) return true;
    const message = await this.#read(mark.subject);
    return message?.sequence === mark.sequence && message.storedAt === mark.storedAt;
  }
}
