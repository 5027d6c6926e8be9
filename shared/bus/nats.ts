/**
 * The bus, implemented with the `nats` client. It does not use the client's reconnecting, which would wait by the wall clock and buffer
 * messages until they are stale. Instead, one loop opens the first connection and all later ones, reads renewed certificates each time, and
 * ends with the signal.
 */
import type { PeerCertificate } from "node:tls";
import { connect as dial, type NatsConnection, type Subscription, type TlsOptions } from "nats";
import { NodeTransport } from "nats/lib/src/node_transport.js";
import { type Clock, systemClock, trySleep } from "../clock.ts";
import type { NatsConfig } from "../config/parts.ts";
import { MusterError } from "../errors.ts";
import { Certificates } from "../identity/certificates.ts";
import type { Logger } from "../log.ts";
import type { Bus, BusMessage, StoredMessage, StreamShape } from "./bus.ts";
import { readMessages, subjectsUnder } from "./nats-read.ts";
import { lastMessage, natsRequest, nextMessage } from "./nats-request.ts";
import { createBatch, createMessage, ensureStream, putMessage } from "./nats-write.ts";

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
  /** The clock of `unavailableSince`. */
  readonly clock?: Clock;
  /** Name of this client in the server's monitoring. */
  readonly name?: string;
  /** Unless the configuration has others for NATS. Without any, NATS is called in plain text, as in rehearsals. */
  readonly certificates?: Certificates | null;
  /** The servers to try now, in this order, in place of the configured ones. */
  readonly listServers?: (() => readonly string[]) | undefined;
  /** Only a server whose name ends so is used: any other has another store. */
  readonly groupId?: string | undefined;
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
  unavailableSince: number | null;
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
  readonly #listServers: ConnectOptions["listServers"];
  readonly #groupId: string | undefined;
  /** The one of `listServers` that was connected last, and those to leave. They are tried last. */
  #server = "";
  #failed: readonly string[] = [];
  #connection: NatsConnection | null = null;
  #loop: Promise<void> = Promise.resolve();

  constructor(
    config: NatsConfig,
    { log, signal, clock = systemClock, name = "muster", certificates = null, listServers, groupId }: ConnectOptions,
  ) {
    this.#listServers = listServers;
    this.#groupId = groupId;
    this.#config = config;
    this.#log = log;
    this.#clock = clock;
    this.#name = name;
    this.#certificates = config.tls ? new Certificates(config.tls) : config.tls === false ? null : certificates;
    this.#signal = AbortSignal.any([signal, this.#ended.signal]);
    this.unavailableSince = clock.now();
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

  async createAll(messages: readonly BusMessage[]): Promise<boolean> {
    return await createBatch(this.#open(), messages);
  }

  leave(servers: readonly string[]): void {
    const isNews = servers.includes(this.#server) && !this.#failed.includes(this.#server);
    this.#failed = servers;
    if (isNews) void this.#connection?.close();
  }

  async put(subject: string, bytes: Uint8Array): Promise<void> {
    await putMessage(this.#open(), subject, bytes);
  }

  async last(stream: string, subject: string): Promise<StoredMessage | null> {
    return await lastMessage(this.#open(), stream, subject);
  }

  async next(stream: string, subject: string, first: number): Promise<StoredMessage | null> {
    return await nextMessage(this.#open(), stream, subject, first);
  }

  readAll(stream: string, subject: string, first = 1): AsyncIterable<StoredMessage> {
    return readMessages(() => this.#open(), stream, subject, first);
  }

  async subjects(stream: string, subject: string): Promise<readonly string[]> {
    return await subjectsUnder(this.#open(), stream, subject);
  }

  async listCurrentReplicas(stream: string): Promise<readonly string[]> {
    const { cluster } = await natsRequest(this.#open(), ({ streams }) => streams.info(stream));
    const { leader, replicas = [] } = cluster ?? {};
    return leader
      ? [leader, ...replicas.flatMap(({ name, current, offline }) => (current && !offline ? name : []))]
      : [];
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
        const connection = await this.#dialAny();
        await this.#serve(connection, attemptOver);
        said = false;
      } catch (error) {
        if (!said) this.#log.warn({ err: error, servers: this.#config.servers }, "NATS is unreachable; retrying");
        said = true;
      }
      attemptOver();
      const hasOthers = !said && (this.#listServers?.().length ?? 0) > 1;
      const pauseMs = (this.#certificates && !hasOthers ? REDIAL_TLS_MS : REDIAL_MS) * (0.5 + Math.random() / 2);
      await trySleep(systemClock, pauseMs, this.#signal);
    }
  }

  async #dialAny(): Promise<NatsConnection> {
    if (!this.#listServers) return await this.#dial(this.#config.servers);
    const rank = (server: string): number => Number(server === this.#server || this.#failed.includes(server));
    let failure: unknown;
    for (const server of this.#listServers().toSorted((a, b) => rank(a) - rank(b))) {
      try {
        this.#signal.throwIfAborted();
        const connection = await this.#dial([server]);
        this.#server = server;
        return connection;
      } catch (error) {
        failure ??= error;
      }
    }
    throw failure;
  }

  async #dial(servers: string[]): Promise<NatsConnection> {
    const connection = await dial(dialOptions({ ...this.#config, servers }, this.#name, this.#certificates));
    if (!this.#groupId || connection.info?.server_name.endsWith(this.#groupId)) return connection;
    await connection.close();
    throw new Error(`the server has not joined the NATS group ${this.#groupId} yet`);
  }

  /** Runs from a new connection until its end. */
  async #serve(connection: NatsConnection, attemptOver: () => void): Promise<void> {
    const hangUp = () => void connection.close();
    this.#signal.addEventListener("abort", hangUp, { once: true });
    if (this.#signal.aborted) hangUp();
    try {
      this.#connection = connection;
      this.unavailableSince = null;
      for (const interest of this.#interests) this.#listen(connection, interest);
      this.#log.info({ server: connection.getServer() }, "connected to NATS");
      attemptOver();
      this.#announce();
      const why = await connection.closed();
      if (!this.#signal.aborted) this.#log.warn({ err: why }, "lost the connection to NATS; retrying");
    } finally {
      this.#signal.removeEventListener("abort", hangUp);
      this.#connection = null;
      this.unavailableSince = this.#clock.now();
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

// The library closes only a finished connection, so each dial of a peer that accepts and stays silent would leak a socket.
const closeTransport = NodeTransport.prototype.close;
NodeTransport.prototype.close = function (error?: Error): Promise<void> {
  if (!this.connected) this.socket?.destroy();
  return closeTransport.call(this, error);
};

export function dialOptions({ servers }: NatsConfig, name: string, certificates: Certificates | null) {
  certificates?.refresh();
  return {
    servers,
    name,
    reconnect: false,
    // The library would ask DNS before /etc/hosts, and without a deadline.
    resolve: false,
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
