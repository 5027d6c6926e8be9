/** Creates a stream and writes to it over one open connection. */
import { randomUUID } from "node:crypto";
import {
  DiscardPolicy,
  headers,
  type NatsConnection,
  nanos,
  RetentionPolicy,
  StorageType,
  type StreamAPI,
  type StreamConfig,
} from "nats";
import { systemClock } from "../clock.ts";
import { MusterError } from "../errors.ts";
import type { BusMessage, StreamShape } from "./bus.ts";
import { isVersionBefore, OLDEST_SYNCING_NATS } from "./evaluate-nats-version.ts";
import {
  busError,
  isConflict,
  isInFlight,
  isNameInUse,
  isNoStream,
  isStoreTooSmall,
  writeError,
} from "./nats-errors.ts";

/**
 * How long an acknowledgement may take. After its leader was killed, a stream has a new one within 4 to 8 s (measured with 2.9.10): callers
 * retry.
 */
const ACK_WITHIN_MS = 2_000;
/** Creating a stream with three replicas waits for an election. */
const STREAM_WITHIN_MS = 5_000;
/** About the time in which another writer's message is replicated. */
const IN_FLIGHT_MS = 10;

/** Expects sequence 0 only: with higher expectations, two writers can both succeed on three replicas. */
export async function createMessage(nc: NatsConnection, subject: string, bytes: Uint8Array) {
  const until = systemClock.now() + ACK_WITHIN_MS;
  for (;;) {
    try {
      await nc.jetstream().publish(subject, bytes, { timeout: ACK_WITHIN_MS, expect: { lastSubjectSequence: 0 } });
      return "created" as const;
    } catch (error) {
      if (isConflict(error)) return "exists" as const;
      if (!isInFlight(error) || systemClock.now() > until) throw writeError(error, `creating ${subject}`);
      await systemClock.sleep(IN_FLIGHT_MS);
    }
  }
}

const BATCH_WITHIN_MS = 10_000;

const isRecent = (nc: NatsConnection): boolean => !isVersionBefore(nc.info?.version ?? "", OLDEST_SYNCING_NATS);

/** An atomic batch, which the server syncs once. An older server would store its messages singly. */
export async function createBatch(nc: NatsConnection, messages: readonly BusMessage[]): Promise<boolean> {
  const last = messages.at(-1);
  if (!last || !isRecent(nc)) return false;
  const id = randomUUID();
  const createHeaders = (position: number): ReturnType<typeof headers> => {
    const all = headers();
    all.set("Nats-Batch-Id", id);
    all.set("Nats-Batch-Sequence", String(position));
    all.set("Nats-Expected-Last-Subject-Sequence", "0");
    if (position === messages.length) all.set("Nats-Batch-Commit", "1");
    return all;
  };
  try {
    for (const [i, { subject, bytes }] of messages.slice(0, -1).entries())
      nc.publish(subject, bytes, { headers: createHeaders(i + 1) });
    const options = { headers: createHeaders(messages.length), timeout: BATCH_WITHIN_MS };
    return (await nc.request(last.subject, last.bytes, options)).json<{ count?: number }>().count === messages.length;
  } catch (error) {
    throw writeError(error, `creating ${messages.length} messages`);
  }
}

export async function putMessage(nc: NatsConnection, subject: string, bytes: Uint8Array): Promise<void> {
  try {
    await nc.jetstream().publish(subject, bytes, { timeout: ACK_WITHIN_MS });
  } catch (error) {
    throw writeError(error, `storing ${subject}`);
  }
}

/** NATS reserves the bytes of a limit. A store that has less gets the stream without one: better than none. */
export async function ensureStream(nc: NatsConnection, shape: StreamShape): Promise<void> {
  try {
    await shapeStream(nc, shape);
  } catch (error) {
    if (!shape.maxBytes || shape.needsLimit || !isStoreTooSmall(error)) throw error;
    const { maxBytes: _, ...unlimited } = shape;
    await shapeStream(nc, unlimited);
  }
}

/** The client's types lack the newer settings. */
type StreamSettings = Partial<StreamConfig> & { name: string; persist_mode?: "async"; allow_atomic?: boolean };

async function shapeStream(nc: NatsConnection, shape: StreamShape): Promise<void> {
  // Replicas cannot skip the sync, but they share one among all messages that wait.
  const skipsSync = shape.expendable && shape.replicas === 1 && isRecent(nc);
  const config: StreamSettings = {
    name: shape.name,
    subjects: [...shape.subjects],
    retention: RetentionPolicy.Limits,
    storage: shape.storage === "file" ? StorageType.File : StorageType.Memory,
    num_replicas: shape.replicas,
    max_msgs_per_subject: shape.perSubject ?? -1,
    max_age: nanos(shape.maxAgeMs ?? 0),
    max_bytes: shape.maxBytes ?? -1,
    discard: DiscardPolicy.Old,
    deny_delete: shape.denyDelete,
    deny_purge: shape.denyPurge,
    ...(skipsSync ? { persist_mode: "async" } : {}),
    ...(shape.takesBatches && isRecent(nc) ? { allow_atomic: true } : {}),
  };
  try {
    const { streams } = await nc.jetstreamManager({ timeout: STREAM_WITHIN_MS, checkAPI: false });
    try {
      await streams.add(config);
    } catch (error) {
      if (!isNameInUse(error)) throw error;
      // A controller that has joined a group with the default setting must not delete the other copies.
      if (nc.info?.cluster && (await streams.info(shape.name)).config.num_replicas > shape.replicas) return;
      if (shape.expendable && (await deleteIfModeDiffers(streams, config))) await streams.add(config);
      else await reshape(() => streams.update(shape.name, config), shape.name);
    }
  } catch (error) {
    throw busError(error, `creating the stream ${shape.name}`);
  }
}

/** NATS cannot change the mode of a stream. Returns whether the stream is gone, which another controller may have seen to. */
async function deleteIfModeDiffers(streams: StreamAPI, { name, persist_mode }: StreamSettings): Promise<boolean> {
  try {
    const present: StreamSettings = (await streams.info(name)).config;
    return present.persist_mode !== persist_mode && (await streams.delete(name));
  } catch (error) {
    if (isNoStream(error)) return true;
    throw error;
  }
}

async function reshape(update: () => Promise<unknown>, name: string): Promise<void> {
  try {
    await update();
  } catch (error) {
    const refused = error instanceof Error && "api_error" in error && error.api_error !== undefined;
    if (!refused) throw error;
    throw new MusterError("stream-differs", `The stream ${name} exists in another shape: ${error.message}`, {
      cause: error,
    });
  }
}
