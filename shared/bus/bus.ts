/**
 * What Muster needs from NATS. `nats.ts` implements it; tests may pass their own. If NATS is unreachable or does not answer, calls fail
 * with MusterError `bus-away`: the requested write may still have happened.
 */

export interface BusMessage {
  readonly subject: string;
  readonly bytes: Uint8Array;
}

/** A stored message. `sequence` is its position in the stream, from 1. */
export interface StoredMessage extends BusMessage {
  readonly sequence: number;
  /** The server's timestamp, given by `last` and `next`. Tells a message from a copy that got its sequence number after a loss. */
  readonly storedAt?: string;
}

export interface StreamShape {
  readonly name: string;
  readonly subjects: readonly string[];
  readonly replicas: 1 | 3;
  /** 1: a newer message replaces the older one of the same subject. Left out: every message is kept forever. */
  readonly perSubject?: 1;
  /** Messages are dropped when they are this old. Left out: never. */
  readonly maxAgeMs?: number;
  /** Beyond this the oldest messages are dropped. Left out: no limit. */
  readonly maxBytes?: number;
  /** The stream is not created without `maxBytes`, even if the store is too small to reserve them. */
  readonly needsLimit?: true;
  readonly storage: "file" | "memory";
  /** Its messages may be lost, so a single server need not sync each one. To change that, it is created again, empty. */
  readonly expendable?: true;
  /** For `createAll`. */
  readonly takesBatches?: true;
  readonly denyDelete: boolean;
  readonly denyPurge: boolean;
}

export interface Bus {
  readonly connected: boolean;
  /** Monotonic milliseconds (of the bus's clock) since the connection was lost; null while connected. */
  readonly unavailableSince: number | null;
  /** The address that the server reports as its own, e.g. 0.0.0.0; null while disconnected. */
  readonly listensOn: string | null;
  /** Number of messages dropped because their handler threw, i.e. malformed ones. */
  readonly dropped: number;

  /** Fire and forget: dropped while disconnected, because everything published here is soon repeated. */
  publish(subject: string, bytes: Uint8Array): void;
  /** Survives reconnects, until the signal aborts. If a handler throws, its message is dropped, logged and counted. */
  subscribe(subject: string, handler: (message: BusMessage) => void, signal: AbortSignal): void;
  /** Called after every reconnect, once the subscriptions are restored. */
  onReconnect(handler: () => void, signal?: AbortSignal): void;

  /**
   * Stores the first message of a subject (expected last sequence of the subject 0). `exists`: the subject has one already, perhaps this
   * very message from an earlier attempt. After `bus-away` the message may be stored: read it back with `last`.
   */
  create(subject: string, bytes: Uint8Array): Promise<"created" | "exists">;
  /** Creates all of up to 1,000 messages, or none. False if one exists, or if the server takes no batches. */
  createAll?(messages: readonly BusMessage[]): Promise<boolean>;
  /** Stores a message unconditionally. Resolves once the stream (with replicas: a majority of them) has acknowledged it. */
  put(subject: string, bytes: Uint8Array): Promise<void>;
  /** The newest message of a subject (`*` and `>` allowed), from the stream's leader. Fails with `no-stream`. */
  last(stream: string, subject: string): Promise<StoredMessage | null>;
  /** The oldest message of a subject from sequence number `first` on, from the stream's leader. Fails with `no-stream`. */
  next(stream: string, subject: string, first: number): Promise<StoredMessage | null>;
  /**
   * Everything under a subject in stream order, at least up to the message that was last at the time of the call. Ends only when complete;
   * otherwise throws `bus-away` or `no-stream`. `first`: only messages from this sequence number on.
   */
  readAll(stream: string, subject: string, first?: number): AsyncIterable<StoredMessage>;
  /** The subjects under this one that have a message in the stream now. Fails with `bus-away` or `no-stream`. */
  subjects(stream: string, subject: string): Promise<readonly string[]>;
  /** The servers whose replica of the stream is current. Empty while it has no leader. */
  listCurrentReplicas?(stream: string): Promise<readonly string[]>;
  /** Creates the stream, or corrects its configuration. Fails with `stream-differs` if NATS refuses that. */
  ensureStream(shape: StreamShape): Promise<void>;

  /** Connects to another server if the present one is among these. */
  leave?(servers: readonly string[]): void;
  /** Sends pending messages and closes the connection. */
  close(): Promise<void>;
}
