/**
 * The bus, implemented with the `nats` client. It does not use the client's reconnecting, which would wait by the wall clock and buffer
 * messages until they are stale. Instead, one loop opens the first connection and all later ones, reads renewed certificates each time, and
 * ends with the signal.
 */
import type { PeerCertificate } from "node:tls";
import {
  DiscardPolicy,
  connect as dial,
  type NatsConnection,
  nanos,
  RetentionPolicy,
  StorageType,
  type StreamAPI,
  type StreamConfig,
  type Subscription,
  type TlsOptions,
} from "nats";
import { type Clock, systemClock, trySleep } from "../clock.ts";
import type { NatsConfig } from "../config/parts.ts";
import { MusterError } from "../errors.ts";
import { Certificates } from "../identity/certificates.ts";
import type { Logger } from "../log.ts";
import type { Bus, BusMessage, StoredMessage, StreamShape } from "./bus.ts";
import { isVersionBefore, OLDEST_SYNCING_NATS } from "./judge-nats-version.ts";
import {
  busError,
  isConflict,
  isInFlight,
  isNameInUse,
  isNoStream,
  isStoreTooSmall,
  writeError,
} from "./nats-errors.ts";
import { readMessages, subjectsUnder } from "./nats-read.ts";
import { lastMessage } from "./nats-request.ts";

/** How long one server may take for the handshake. */
const DIAL_WITHIN_MS = 5_000;
/** Pause between two attempts, randomly between half of it and all of it, so that the agents do not reconnect all at once. */
const REDIAL_MS = 1_000;
/** TLS handshakes cost more: 500 connections took 32 s. */
const REDIAL_TLS_MS = 4_000;
/** A connection is dropped after this many unanswered pings at this interval. */
const PING_EVERY_MS = 5_000;
const PINGS_UNANSWERED = 2;
/** How long `close` may take to send pending messages. */
const CLOSE_WITHIN_MS = 1_000;

interface ConnectOptions {
  readonly log: Logger;
  /** Aborting it closes the bus. */
  readonly signal: AbortSignal;
  /** The clock of `awaySince`. */
  readonly clock?: Clock;
  /** Name of this client in the server's monitoring. */
  readonly name?: string;
  /** Unless the configuration has others for NATS. Without any, NATS is called in plain text, as in rehearsals. */
  readonly certificates?: Certificates | null;
}

/** Resolves after the first attempt, successful or not; keeps trying until the signal aborts or `close` is called. */
export async function connect(config: NatsConfig, options: ConnectOptions): Promise<Bus> {
  const bus = new NatsBus(config, options);
  await bus.start();
  return bus;
}

interface Interest {
  readonly subject: string;
  readonly handler: (message: BusMessage) => void;
  active: Subscription | null;
}

class NatsBus implements Bus {
  awaySince: number | null;
  dropped = 0;
  readonly #config: NatsConfig;
  readonly #log: Logger;
  readonly #clock: Clock;
  readonly #name: string;
  readonly #certificates: Certificates | null;
  readonly #ended = new AbortController();
  readonly #signal: AbortSignal;
  readonly #interests = new Set<Interest>();
  readonly #reconnectHandlers = new Set<() => void>();
  #connection: NatsConnection | null = null;
  #loop: Promise<void> = Promise.resolve();

  constructor(
    config: NatsConfig,
    { log, signal, clock = systemClock, name = "muster", certificates = null }: ConnectOptions,
  ) {
    this.#config = config;
    this.#log = log;
    this.#clock = clock;
    this.#name = name;
    this.#certificates = config.tls ? new Certificates(config.tls) : config.tls === false ? null : certificates;
    this.#signal = AbortSignal.any([signal, this.#ended.signal]);
    this.awaySince = clock.now();
  }

  get connected(): boolean {
    return this.#connection !== null && !this.#connection.isClosed();
  }

  get listensOn(): string | null {
    return this.connected ? (this.#connection?.info?.host ?? null) : null;
  }

  start(): Promise<void> {
    return new Promise((firstAttemptOver) => {
      this.#loop = this.#keepConnected(firstAttemptOver).finally(firstAttemptOver);
    });
  }

  publish(subject: string, bytes: Uint8Array): void {
    if (this.connected) this.#connection?.publish(subject, bytes);
  }

  subscribe(subject: string, handler: (message: BusMessage) => void, signal: AbortSignal): void {
    if (signal.aborted) return;
    const interest: Interest = { subject, handler, active: null };
    this.#interests.add(interest);
    if (this.#connection && this.connected) this.#listen(this.#connection, interest);
    signal.addEventListener("abort", () => this.#forget(interest), { once: true });
  }

  onReconnect(handler: () => void, signal?: AbortSignal): void {
    this.#reconnectHandlers.add(handler);
    signal?.addEventListener("abort", () => this.#reconnectHandlers.delete(handler), { once: true });
  }

  async create(subject: string, bytes: Uint8Array): Promise<"created" | "exists"> {
    return await createMessage(this.#open(), subject, bytes);
  }

  async put(subject: string, bytes: Uint8Array): Promise<void> {
    await putMessage(this.#open(), subject, bytes);
  }

  async last(stream: string, subject: string): Promise<StoredMessage | null> {
    return await lastMessage(this.#open(), stream, subject);
  }

  readAll(stream: string, subject: string, first = 1): AsyncIterable<StoredMessage> {
    return readMessages(() => this.#open(), stream, subject, first);
  }

  async subjects(stream: string, subject: string): Promise<readonly string[]> {
    return await subjectsUnder(this.#open(), stream, subject);
  }

  async ensureStream(shape: StreamShape): Promise<void> {
    await ensureStream(this.#open(), shape);
  }

  async close(): Promise<void> {
    const connection = this.#connection;
    if (connection && this.connected) {
      await Promise.race([connection.flush().catch(() => {}), systemClock.sleep(CLOSE_WITHIN_MS, this.#signal)]);
    }
    this.#ended.abort();
    await this.#loop;
  }

  async #keepConnected(attemptOver: () => void): Promise<void> {
    let said = false;
    while (!this.#signal.aborted) {
      try {
        const connection = await dial(dialOptions(this.#config, this.#name, this.#certificates));
        await this.#serve(connection, attemptOver);
        said = false;
      } catch (error) {
        if (!said) this.#log.warn({ err: error, servers: this.#config.servers }, "NATS is unreachable; retrying");
        said = true;
      }
      attemptOver();
      const pauseMs = (this.#certificates ? REDIAL_TLS_MS : REDIAL_MS) * (0.5 + Math.random() / 2);
      await trySleep(systemClock, pauseMs, this.#signal);
    }
  }

  /** Runs from a new connection until its end. */
  async #serve(connection: NatsConnection, attemptOver: () => void): Promise<void> {
    const hangUp = () => void connection.close();
    this.#signal.addEventListener("abort", hangUp, { once: true });
    if (this.#signal.aborted) hangUp();
    try {
      this.#connection = connection;
      this.awaySince = null;
      for (const interest of this.#interests) this.#listen(connection, interest);
      this.#log.info({ server: connection.getServer() }, "connected to NATS");
      attemptOver();
      this.#announce();
      const why = await connection.closed();
      if (!this.#signal.aborted) this.#log.warn({ err: why }, "lost the connection to NATS; retrying");
    } finally {
      this.#signal.removeEventListener("abort", hangUp);
      this.#connection = null;
      this.awaySince = this.#clock.now();
    }
  }

  #announce(): void {
    for (const handler of this.#reconnectHandlers) {
      try {
        handler();
      } catch (error) {
        this.#log.error({ err: error }, "a reconnect handler failed");
      }
    }
  }

  #listen(connection: NatsConnection, interest: Interest): void {
    interest.active = connection.subscribe(interest.subject, {
      callback: (error, message) => {
        try {
          if (error) throw error;
          interest.handler({ subject: message.subject, bytes: message.data });
        } catch (cause) {
          this.dropped += 1;
          this.#log.warn({ err: cause, subject: message.subject ?? interest.subject }, "dropped a message");
        }
      },
    });
  }

  #forget(interest: Interest): void {
    this.#interests.delete(interest);
    if (this.connected) interest.active?.unsubscribe();
  }

  #open(): NatsConnection {
    if (this.#connection && this.connected) return this.#connection;
    throw new MusterError("bus-away", `NATS is away (${this.#config.servers.join(", ")})`);
  }
}

export function dialOptions({ servers }: NatsConfig, name: string, certificates: Certificates | null) {
  certificates?.refresh();
  return {
    servers,
    name,
    reconnect: false,
    noAsyncTraces: true,
    timeout: DIAL_WITHIN_MS,
    pingInterval: PING_EVERY_MS,
    maxPingOut: PINGS_UNANSWERED,
    ...(certificates ? { tls: tlsOptions(certificates) } : {}),
  };
}

/** NATS runs beside the controllers, with their certificates. The client hands these options to Node's TLS as they are. */
function tlsOptions(certificates: Certificates): TlsOptions {
  const { ca, cert, key } = certificates.config;
  const checkServerIdentity = (_: string, of: PeerCertificate) => certificates.whyNot(of, { kind: "controller" });
  return { caFile: ca, certFile: cert, keyFile: key, ...{ checkServerIdentity } };
}

// Creates a stream and writes to it over one open connection.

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

async function putMessage(nc: NatsConnection, subject: string, bytes: Uint8Array): Promise<void> {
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
    if (!shape.mostBytes || !isStoreTooSmall(error)) throw error;
    const { mostBytes: _, ...unlimited } = shape;
    await shapeStream(nc, unlimited);
  }
}

/** The client's types lack `persist_mode`. */
type StreamSettings = Partial<StreamConfig> & { name: string; persist_mode?: "async" };

async function shapeStream(nc: NatsConnection, shape: StreamShape): Promise<void> {
  // Replicas cannot skip the sync, but they share one among all messages that wait.
  const skipsSync =
    shape.expendable && shape.replicas === 1 && !isVersionBefore(nc.info?.version ?? "", OLDEST_SYNCING_NATS);
  const config: StreamSettings = {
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
    ...(skipsSync ? { persist_mode: "async" } : {}),
  };
  try {
    const { streams } = await nc.jetstreamManager({ timeout: STREAM_WITHIN_MS, checkAPI: false });
    try {
      await streams.add(config);
    } catch (error) {
      if (!isNameInUse(error)) throw error;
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
