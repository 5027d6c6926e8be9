/** What one receiver has taken: the journal's record, and the deliveries that the journal lacks because NATS is unavailable or refuses them. */
import { tryOr } from "../../../shared/errors.ts";
import type { Logger } from "../../../shared/log.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import type { Notice } from "./notice.ts";

export type Delivery = Pick<Notice, "id" | "event" | "cluster" | "subjects">;

/** The journal has one text for a notice: its id, and after it the list of its subjects, by which the next leader sees a problem grow. */
const encode = ({ id, subjects }: Delivery): string => (subjects ? `${id} ${JSON.stringify(subjects)}` : id);

function decode(text: string): Pick<Delivery, "id" | "subjects"> {
  const end = text.indexOf(" [");
  const subjects = end < 0 ? null : tryOr(() => JSON.parse(text.slice(end)) as string[], null);
  return subjects ? { id: text.slice(0, end), subjects } : { id: text };
}

export type NoticeJournal = Pick<OrchestratorApi, "notified" | "recordNotified" | "listNotifiedClusters">;

interface Unrecorded {
  readonly delivery: Delivery;
  readonly over: boolean;
  isWriting: boolean;
  hasFailed: boolean;
}

export class Deliveries {
  readonly #receiver: string;
  readonly #journal: NoticeJournal;
  readonly #log: Logger;
  /** By the notice's text in the journal. */
  readonly #unrecorded = new Map<string, Unrecorded>();

  constructor(receiver: string, journal: NoticeJournal, log: Logger) {
    this.#receiver = receiver;
    this.#journal = journal;
    this.#log = log;
  }

  /** The notices that the receiver has taken, and whose end it was not told. */
  listOpen(): Delivery[] {
    const recorded = this.#journal.listNotifiedClusters().flatMap((cluster) =>
      this.#journal
        .notified(cluster)
        .filter(({ receiver, notice }) => receiver === this.#receiver && !this.#unrecorded.has(notice))
        .map(({ notice, event }): Delivery => ({ ...decode(notice), event, cluster })),
    );
    return [...recorded, ...this.#unrecorded.values().flatMap(({ delivery, over }) => (over ? [] : [delivery]))];
  }

  /** Counts at once, whether or not the journal takes it. */
  async add({ id, event, cluster, subjects }: Delivery, over: boolean): Promise<void> {
    const delivery: Delivery = { id, event, cluster, ...(subjects && { subjects }) };
    const entry: Unrecorded = { delivery, over, isWriting: false, hasFailed: false };
    this.#unrecorded.set(encode(delivery), entry);
    await this.#write(entry);
  }

  async replace(before: Delivery, after: Delivery): Promise<void> {
    await Promise.all([this.add(after, false), this.add(before, true)]);
  }

  async retryWrites(): Promise<void> {
    const waiting = [...this.#unrecorded.values()].filter(({ isWriting }) => !isWriting);
    await Promise.all(waiting.map((entry) => this.#write(entry)));
  }

  async #write(entry: Unrecorded): Promise<void> {
    const { id, event, cluster } = entry.delivery;
    const about = { receiver: this.#receiver, notice: id };
    const notice = encode(entry.delivery);
    entry.isWriting = true;
    try {
      await this.#journal.recordNotified(cluster, { ...about, notice, event, over: entry.over });
      if (this.#unrecorded.get(notice) === entry) this.#unrecorded.delete(notice);
    } catch (error) {
      if (!entry.hasFailed)
        this.#log.warn({ ...about, reason: (error as Error).message }, "notified, and cannot write it down yet");
      entry.hasFailed = true;
    } finally {
      entry.isWriting = false;
    }
  }
}
