/**
 * A connection to the system bus, opened on demand and reopened when it breaks. Every call has a deadline.
 */
import type { EventEmitter } from "node:events";
import { DBusError, Message, type MessageBus, type MessageLike, systemBus } from "@jellybrick/dbus-next";
import { describeError } from "../../shared/text.ts";
import { batchWrites } from "./batch-writes.ts";

/** systemd answers in milliseconds. If it is stopped or reloading, a command must not wait forever. */
const CALL_MS = 10_000;

/** Nothing was sent. */
export class BusUnavailable extends Error {}
/** The call was sent, but no reply came. */
class ReplyLost extends Error {}

export { DBusError };

export class Connection {
  readonly #connect: () => MessageBus;
  /** Called on each new connection before anything else, to subscribe. */
  readonly #prepare: (bus: MessageBus) => Promise<void>;
  readonly #onMessage: (message: Message) => void;
  readonly #onBroken: () => void;
  #live: Promise<Live> | null = null;
  /** The bus that `#live` resolves to. */
  #bus: MessageBus | null = null;

  constructor(
    prepare: (call: (message: MessageLike) => Promise<Message>) => Promise<void>,
    onMessage: (message: Message) => void,
    onBroken: () => void,
    connect: () => MessageBus = systemBus,
  ) {
    this.#connect = connect;
    this.#prepare = (bus) => prepare((message) => call(bus, message, new Set()));
    this.#onMessage = onMessage;
    this.#onBroken = onBroken;
  }

  /** Throws BusAway, ReplyLost, or the DBusError of the reply. */
  async call(message: MessageLike, withinMs = CALL_MS): Promise<Message> {
    this.#live ??= this.#open();
    const opening = this.#live;
    let live: Live;
    try {
      live = await opening;
    } catch (error) {
      if (this.#live === opening) this.#live = null;
      throw new BusUnavailable(`cannot reach the system bus: ${describeError(error)}`, { cause: error });
    }
    try {
      return await call(live.bus, message, live.waiting, withinMs);
    } catch (error) {
      if (error instanceof ReplyLost) live.drop();
      throw error;
    }
  }

  close(): void {
    const live = this.#live;
    this.#live = null;
    live?.then(
      ({ bus }) => bus.disconnect(),
      () => {},
    );
  }

  async #open(): Promise<Live> {
    const bus = this.#connect();
    batchWrites(bus);
    this.#bus = bus;
    const { promise: broken, reject } = Promise.withResolvers<never>();
    broken.catch(() => {});
    const waiting: Waiting = new Set([reject]);
    const drop = () => {
      for (const fail of waiting) fail(new ReplyLost("the connection to the system bus broke"));
      if (this.#bus === bus) this.#live = null;
      bus.disconnect();
      this.#onBroken();
    };
    // The library emits `error` without declaring it.
    (bus as EventEmitter).on("error", drop);
    onEnd(bus, drop);
    await within(Promise.race([new Promise<void>((resolve) => bus.once("connect", resolve)), broken]));
    bus.on("message", this.#onMessage);
    await within(Promise.race([this.#prepare(bus), broken]));
    return { bus, waiting, drop };
  }
}

/** Called when the connection breaks. A race with one lasting promise would keep every reply in memory. */
type Waiting = Set<(error: Error) => void>;

interface Live {
  readonly bus: MessageBus;
  readonly waiting: Waiting;
  drop(): void;
}

/** The library reports a closed stream only on its inner connection. */
function onEnd(bus: MessageBus, end: () => void): void {
  const { _connection } = bus as unknown as { _connection?: { once(event: "end", listener: () => void): void } };
  _connection?.once("end", end);
}

async function call(bus: MessageBus, message: MessageLike, waiting: Waiting, withinMs = CALL_MS): Promise<Message> {
  const { promise, resolve, reject } = Promise.withResolvers<Message | null>();
  waiting.add(reject);
  try {
    bus.call(new Message(message)).then(resolve, reject);
    const reply = await within(promise, withinMs);
    if (!reply) throw new ReplyLost("no reply");
    return reply;
  } catch (error) {
    if (error instanceof DBusError && !UNANSWERED.has(error.type)) throw error;
    throw new ReplyLost(describeError(error), { cause: error });
  } finally {
    waiting.delete(reject);
  }
}

/** Errors raised by the bus itself although the receiver may have got the message. */
const UNANSWERED = new Set([
  "org.freedesktop.DBus.Error.NoReply",
  "org.freedesktop.DBus.Error.Timeout",
  "org.freedesktop.DBus.Error.TimedOut",
  "org.freedesktop.DBus.Error.Disconnected",
]);

async function within<T>(work: Promise<T>, withinMs = CALL_MS): Promise<T> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(new ReplyLost(`no answer within ${withinMs} ms`)), withinMs);
  try {
    return await Promise.race([work, late.promise]);
  } finally {
    clearTimeout(timer);
  }
}

/** systemd's names on the system bus. */
export const SYSTEMD = "org.freedesktop.systemd1";
export const MANAGER = {
  destination: SYSTEMD,
  path: "/org/freedesktop/systemd1",
  interface: `${SYSTEMD}.Manager`,
} as const;

/** As systemd's bus_label_escape does it. */
export const formatUnitPath = (unit: string): string =>
  `/org/freedesktop/systemd1/unit/${unit.replaceAll(/[^A-Za-z0-9]|^[0-9]/g, (c) => `_${c.charCodeAt(0).toString(16).padStart(2, "0")}`)}`;

/** The bus itself. */
export const DAEMON = {
  destination: "org.freedesktop.DBus",
  path: "/org/freedesktop/DBus",
  interface: "org.freedesktop.DBus",
};
