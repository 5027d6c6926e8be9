/**
 * Sends requests to a stream's leader over one open connection, such as for the newest message of a subject.
 */
import type { JetStreamManager, MsgRequest, NatsConnection } from "nats";
import type { StoredMessage } from "./bus.ts";
import { busError, isNoMessage } from "./nats-errors.ts";

/** How long a reply may take. */
const ANSWER_WITHIN_MS = 2_000;
/** Servers do not reply about a stream without a leader. The request is repeated, so that the reply comes soon after an election. */
const ASK_AGAIN_MS = 500;

export const lastMessage = (nc: NatsConnection, stream: string, subject: string): Promise<StoredMessage | null> =>
  findMessage(nc, stream, subject, { last_by_subj: subject });

export const nextMessage = (
  nc: NatsConnection,
  stream: string,
  subject: string,
  first: number,
): Promise<StoredMessage | null> => findMessage(nc, stream, subject, from(first, subject));

/** nats-server accepts this since 2.9, although the client's types allow it only for direct requests. */
export const from = (seq: number, subject: string) => ({ seq, next_by_subj: subject });

/** Asks the stream's leader, never a replica that may lag behind. */
async function findMessage(
  nc: NatsConnection,
  stream: string,
  subject: string,
  query: MsgRequest,
): Promise<StoredMessage | null> {
  try {
    const {
      subject: at,
      data,
      seq,
      timestamp,
    } = await natsRequest(nc, ({ streams }) => streams.getMessage(stream, query));
    return { subject: at, bytes: data, sequence: seq, storedAt: timestamp };
  } catch (error) {
    if (isNoMessage(error)) return null;
    throw busError(error, `reading ${subject} of ${stream}`);
  }
}

/** The first reply counts, errors included, so the request must be read-only. Fails with the client's errors. */
export async function natsRequest<T>(
  nc: NatsConnection,
  question: (manager: JetStreamManager) => Promise<T>,
): Promise<T> {
  const manager = await managerOf(nc);
  return await new Promise<T>((resolve, reject) => {
    // The journal asks several times for each event: one timer costs a tenth of what an abortable sleep does.
    let again: NodeJS.Timeout | undefined;
    const answered = () => clearTimeout(again);
    const ask = (leftMs: number) => {
      question(manager).then(resolve, reject).finally(answered);
      if (leftMs > ASK_AGAIN_MS) again = setTimeout(ask, ASK_AGAIN_MS, leftMs - ASK_AGAIN_MS);
    };
    ask(ANSWER_WITHIN_MS);
  });
}

const managers = new WeakMap<NatsConnection, Promise<JetStreamManager>>();

function managerOf(nc: NatsConnection): Promise<JetStreamManager> {
  const known = managers.get(nc) ?? nc.jetstreamManager({ timeout: ANSWER_WITHIN_MS, checkAPI: false });
  managers.set(nc, known);
  return known;
}
