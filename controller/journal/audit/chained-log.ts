/** The events of one log as an audit needs them: their hashes, and the hashes that they name. Pure. */
import { hashOf, readFollows } from "../chain.ts";
import { decodeBody, type Entry } from "../journal-entry.ts";

export interface Link {
  readonly n: number;
  readonly hash: string;
  /** The hash that the event before must have. Null: it names none. */
  readonly after: string | null;
  /** Of the leader that wrote it. */
  readonly epoch: number;
  /** Of the first event after skipped numbers: the number before them. */
  readonly follows?: number | undefined;
  /** False if it is no event of Muster. */
  readonly isEvent: boolean;
}

/** What was found, about one event or, with `n` null, about the whole log. */
export interface Finding {
  readonly log: string;
  readonly n: number | null;
  readonly says: string;
  /** NATS may have lost events here, and then nobody changed anything. */
  readonly mayBeLoss?: true;
}

/** In the order of their numbers. */
export const chainedLog = (entries: readonly Entry[]): readonly Link[] =>
  entries.map(linkOf).toSorted((a, b) => a.n - b.n);

function linkOf({ n, body }: Entry): Link {
  const hash = hashOf(body);
  try {
    const { after = null, by, event } = decodeBody(body);
    return { n, hash, after, epoch: by.epoch, follows: readFollows(event), isEvent: true };
  } catch {
    return { n, hash, after: null, epoch: 0, isEvent: false };
  }
}

/** Whether any event names the one before. Earlier versions of Muster wrote none that does. */
export const isChained = (links: readonly Link[]): boolean => links.some(({ after }) => after !== null);
