/**
 * Creates a stream and writes to it over one open connection.
 */
import { DiscardPolicy, type NatsConnection, nanos, RetentionPolicy, StorageType, type StreamConfig } from "nats";
import { systemClock } from "../clock.ts";
import { MusterError } from "../errors.ts";
import type { StreamShape } from "./bus.ts";
import { busError, isConflict, isInFlight, isNameInUse, isStoreTooSmall } from "./nats-errors.ts";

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
      if (!isInFlight(error) || systemClock.now() > until) throw busError(error, `creating ${subject}`);
      await systemClock.sleep(IN_FLIGHT_MS);
    }
  }
}

export async function putMessage(nc: NatsConnection, subject: string, bytes: Uint8Array): Promise<void> {
  try {
    await nc.jetstream().publish(subject, bytes, { timeout: ACK_WITHIN_MS });
  } catch (error) {
    throw busError(error, `storing ${subject}`);
  }
}

/** NATS reserves the bytes of a limit. A store that has less gets the stream without one: better than none. */
export async function ensureStream(nc: NatsConnection, shape: StreamShape): Promise<void> {
  try {
    await shapeStream(nc, shape);
  } catch (error) {
    if (!shape.mostBytes || !isStoreTooSmall(error)) throw error;
    const { mostBytes: _, ...unlimited } = shape;
    await shapeStream(nc, unlimited);
  }
}

async function shapeStream(nc: NatsConnection, shape: StreamShape): Promise<void> {
  const config: Partial<StreamConfig> & { name: string } = {
    name: shape.name,
    subjects: [...shape.subjects],
    retention: RetentionPolicy.Limits,
    storage: shape.storage === "file" ? StorageType.File : StorageType.Memory,
    num_replicas: shape.replicas,
    max_msgs_per_subject: shape.perSubject ?? -1,
    max_age: nanos(shape.mostAgeMs ?? 0),
    max_bytes: shape.mostBytes ?? -1,
    discard: DiscardPolicy.Old,
    deny_delete: shape.denyDelete,
    deny_purge: shape.denyPurge,
  };
  try {
    const { streams } = await nc.jetstreamManager({ timeout: STREAM_WITHIN_MS, checkAPI: false });
    try {
      await streams.add(config);
    } catch (error) {
      if (!isNameInUse(error)) throw error;
      await reshape(() => streams.update(shape.name, config), shape.name);
    }
  } catch (error) {
    throw busError(error, `creating the stream ${shape.name}`);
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
