/**
 * Reads everything under a subject of a stream over one open connection, in stream order.
 *
 * Many messages are read through a consumer. Creating one needs the JetStream meta leader, whose death causes an election, and the consumer
 * may be placed on a server that has just died. In that case, and for few messages, each message is requested from the stream's own leader.
 */
import {
  AckPolicy,
  DeliverPolicy,
  type JetStreamSubscription,
  type NatsConnection,
  ReplayPolicy,
  type StreamInfoRequestOptions,
  type StreamState,
} from "nats";
import { MusterError } from "../errors.ts";
import type { StoredMessage } from "./bus.ts";
import { busError } from "./nats-errors.ts";
import { from, lastMessage, natsRequest } from "./nats-request.ts";

/** Up to this many messages are requested one by one: 0.2 s on loopback. */
const FEW = 1_000;
/** Parallel requests. */
const LANES = 64;
/** So many are requested before a consumer is tried again: an election may be over by then. */
const BLOCK = 10_000;

/** Reads at least up to the message that was last at the time of the call. `connected`: throws while NATS is unavailable. */
export async function* readMessages(
  connected: () => NatsConnection,
  stream: string,
  subject: string,
  first: number,
): AsyncGenerator<StoredMessage> {
  const nc = connected();
  const state = subject.endsWith(">") ? await stateOf(nc, stream) : null;
  if (state && state.messages > FEW && state.messages === state.last_seq - state.first_seq + 1) {
    yield* readWhole(nc, stream, subject, Math.max(first, state.first_seq), state.last_seq);
    return;
  }
  // Listing the subjects of a big stream would take longer than reading it.
  const big = state !== null && state.messages > FEW;
  let subjects = big ? null : await subjectsOf(nc, stream, subject);
  let done = first - 1;
  if (!subjects || subjects.size > FEW) {
    try {
      for await (const message of byConsumer(nc, stream, subject, first)) {
        yield message;
        done = message.sequence;
      }
      return;
    } catch (error) {
      if (!(error instanceof MusterError && error.code === "bus-away")) throw error;
    }
  }
  subjects ??= await subjectsOf(nc, stream, subject);
  for (const message of await bySubject(nc, stream, subjects)) if (message.sequence > done) yield message;
}

/**
 * Reads a big stream from which nothing was deleted. Never lists its subjects: with 190,000 of them that takes 2.7 s, longer than a reply may,
 * so each attempt would fail and load the server for the next one.
 */
async function* readWhole(
  nc: NatsConnection,
  stream: string,
  subject: string,
  first: number,
  last: number,
): AsyncGenerator<StoredMessage> {
  for (let next = first; next <= last; ) {
    const before = next;
    try {
      for await (const message of byConsumer(nc, stream, subject, next)) {
        next = message.sequence + 1;
        yield message;
      }
      return;
    } catch (error) {
      if (!(error instanceof MusterError && error.code === "bus-away")) throw error;
    }
    // After some progress the machine was only busy, and another consumer reads on.
    if (next > before) continue;
    const end = Math.min(next + BLOCK - 1, last);
    yield* await bySequence(nc, stream, subject, next, end);
    next = end + 1;
  }
}

export async function subjectsUnder(nc: NatsConnection, stream: string, filter: string): Promise<readonly string[]> {
  return Object.keys(await countsOf(nc, stream, filter));
}

async function subjectsOf(nc: NatsConnection, stream: string, filter: string): Promise<Map<string, number>> {
  return new Map(Object.entries(await countsOf(nc, stream, filter)));
}

/** Number of messages in the stream, by subject. */
async function countsOf(nc: NatsConnection, stream: string, filter: string): Promise<Record<string, number>> {
  return (await stateOf(nc, stream, { subjects_filter: filter })).subjects ?? {};
}

async function stateOf(
  nc: NatsConnection,
  stream: string,
  options?: Partial<StreamInfoRequestOptions>,
): Promise<StreamState> {
  try {
    // Copied for each request: the client changes the passed object while it pages through a long list, and a request may be retried.
    return (await natsRequest(nc, ({ streams }) => streams.info(stream, { ...options }))).state;
  } catch (error) {
    throw busError(error, `asking for the state of ${stream}`);
  }
}

/** Every number from `first` to `last` has a message. */
async function bySequence(
  nc: NatsConnection,
  stream: string,
  subject: string,
  first: number,
  last: number,
): Promise<StoredMessage[]> {
  const found: StoredMessage[] = [];
  const prefix = subject.slice(0, -1);
  let next = first;
  const lane = async () => {
    while (next <= last) {
      const wanted = next;
      next += 1;
      const {
        subject: at,
        data,
        seq,
      } = await natsRequest(nc, ({ streams }) => streams.getMessage(stream, { seq: wanted }));
      if (at.startsWith(prefix)) found.push({ subject: at, bytes: data, sequence: seq });
    }
  };
  try {
    await Promise.all(Array.from({ length: LANES }, lane));
  } catch (error) {
    // Also if the message existed a moment ago: the stream has just lost its end.
    throw busError(error, `reading ${subject} of ${stream}`);
  }
  return found.sort((a, b) => a.sequence - b.sequence);
}

async function bySubject(
  nc: NatsConnection,
  stream: string,
  subjects: ReadonlyMap<string, number>,
): Promise<StoredMessage[]> {
  const found: StoredMessage[] = [];
  const waiting = subjects.entries();
  const lane = async () => {
    for (const [subject, count] of waiting) found.push(...(await messagesOf(nc, stream, subject, count)));
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  return found.sort((a, b) => a.sequence - b.sequence);
}

async function messagesOf(
  nc: NatsConnection,
  stream: string,
  subject: string,
  count: number,
): Promise<StoredMessage[]> {
  const found: StoredMessage[] = [];
  try {
    for (let next = 1; found.length < count; ) {
      const { data, seq } = await natsRequest(nc, ({ streams }) =>
        streams.getMessage(stream, count === 1 ? { last_by_subj: subject } : from(next, subject)),
      );
      found.push({ subject, bytes: data, sequence: seq });
      next = seq + 1;
    }
    return found;
  } catch (error) {
    // Also if the message existed a moment ago: the stream has just lost its end.
    throw busError(error, `reading ${subject} of ${stream}`);
  }
}

// Reads a part of a stream through a consumer: the fastest way while JetStream can create one.

/** A consumer is abandoned if creating it, or its next progress, takes longer than this. */
const STALLED_AFTER_MS = 1_000;

/**
 * From sequence number `first` up to the message that was last at the time of the call. Fails with `bus-away` if no consumer can be created, or
 * if it stalls.
 */
async function* byConsumer(
  nc: NatsConnection,
  stream: string,
  subject: string,
  first = 1,
): AsyncGenerator<StoredMessage> {
  const final = await lastMessage(nc, stream, subject);
  if (!final || final.sequence < first) return;
  const subscription = await openConsumer(nc, stream, subject, first);
  let progress = 0;
  let before = -1;
  const watchdog = setInterval(() => {
    if (progress === before) subscription.unsubscribe();
    before = progress;
  }, STALLED_AFTER_MS);
  try {
    for await (const message of subscription) {
      progress += 1;
      yield { subject: message.subject, bytes: message.data, sequence: message.seq };
      if (message.seq >= final.sequence) return;
    }
    throw new Error("the connection ended or the consumer stalled");
  } catch (error) {
    throw busError(error, `reading all of ${subject} of ${stream}`);
  } finally {
    clearInterval(watchdog);
    subscription.unsubscribe();
  }
}

async function openConsumer(
  nc: NatsConnection,
  stream: string,
  subject: string,
  first: number,
): Promise<JetStreamSubscription> {
  const start =
    first === 1
      ? { deliver_policy: DeliverPolicy.All }
      : { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq: first };
  try {
    return await nc.jetstream({ timeout: STALLED_AFTER_MS }).subscribe(subject, {
      stream,
      ordered: true,
      mack: true,
      config: { ack_policy: AckPolicy.None, replay_policy: ReplayPolicy.Instant, ...start },
    });
  } catch (error) {
    throw busError(error, `reading all of ${subject} of ${stream}`);
  }
}
