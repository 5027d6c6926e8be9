/** Reads what a search needs of an ended run or job, from the first and the last event of its log instead of all of them. */
import { z } from "zod";
import type { ListEntry } from "../cluster/run/earlier/summarize-run.ts";
import type { Journal } from "../journal/journal-api.ts";
import { isUnavailable } from "../journal/retry-while-unavailable.ts";

/** One search looks at no more than this many. They take some MB. */
export const MAX_LIST_ENTRIES = 20_000;
/** A search goes back through the numbers, so this many are requested together. */
const READ_AHEAD = 32;

const begun = { atMs: z.number(), who: z.string(), ticket: z.string() };
/** A job of an earlier version may have another type, or lack its clusters. It is read whole. */
const firstEvent = z.discriminatedUnion("type", [
  z.object({ type: z.literal("run-created"), ...begun }),
  z.object({ type: z.literal("order-created"), ...begun, clusters: z.array(z.string()) }),
]);
const lastEvent = z.object({ type: z.enum(["run-ended", "order-ended"]), how: z.enum(["done", "failed", "aborted"]) });

export class ListEntries {
  readonly #journal: Pick<Journal, "peek" | "peekLast">;
  /** By id, in the order of reading. What has ended never changes. */
  readonly #kept = new Map<string, ListEntry>();

  constructor(journal: Pick<Journal, "peek" | "peekLast">) {
    this.#journal = journal;
  }

  /** Null if these two events do not tell, or NATS is unavailable. The caller must then read the whole log. */
  async read(series: string, number: number): Promise<ListEntry | null> {
    const id = `${series}.${number}`;
    const kept = this.#kept.get(id);
    if (kept) return kept;
    const ids = Array.from({ length: Math.min(number, READ_AHEAD) }, (_, i) => `${series}.${number - i}`);
    const [entry = null] = await Promise.all(ids.filter((one) => !this.#kept.has(one)).map((one) => this.#fetch(one)));
    return entry;
  }

  async #fetch(id: string): Promise<ListEntry | null> {
    const ends = await Promise.all([this.#journal.peek(id, 1), this.#journal.peekLast(id)]).catch((error: unknown) => {
      if (isUnavailable(error)) return [];
      throw error;
    });
    const [first, last] = [firstEvent.safeParse(ends[0]?.event).data, lastEvent.safeParse(ends[1]?.event).data];
    if (!first || !last) return null;
    const { atMs: startedAtMs, who, ticket } = first;
    const entry = {
      id,
      startedAtMs,
      who,
      ticket,
      state: last.how,
      ...("clusters" in first && { clusters: first.clusters }),
    };
    this.#kept.set(id, entry);
    if (this.#kept.size > MAX_LIST_ENTRIES) this.#kept.delete(this.#kept.keys().next().value ?? "");
    return entry;
  }
}
