/**
 * Speeds up property reads. The library encodes and writes each message separately, which costs the agent more than reading the
 * reply. It offers no hook for either, so this replaces one method of its connection. A library without that method is left as it is.
 */
import type { Writable } from "node:stream";
import type { Message, MessageBus } from "@jellybrick/dbus-next";

/** The D-Bus specification, "Message Format". The library writes little-endian. */
const SERIAL_OFFSET = 8;
/** The properties of some ten units. */
const KEPT_REQUESTS = 512;

type Write = (this: { readonly stream?: object }, message: Message) => void;
interface InnerConnection {
  readonly stream?: Writable & { readonly supportsUnixFd?: boolean };
  _write?: Write;
}

/** As Latin-1 text, since a small buffer can keep a large one alive. */
const encodedRequests = new Map<string, string>();

/** Requests for properties are encoded once, and those of one turn of the event loop are written together. */
export function batchWrites(bus: MessageBus): void {
  const connection = (bus as unknown as { _connection?: InnerConnection })._connection;
  const write = connection?._write;
  if (!connection || !write) return;
  connection._write = (message) => {
    const { stream } = connection;
    if (message.member !== "Get" || !stream?.writable || stream.supportsUnixFd) return write.call(connection, message);
    const bytes = Buffer.from(encodeRequest(message, write), "latin1");
    bytes.writeUInt32LE(message.serial ?? 0, SERIAL_OFFSET);
    if (stream.writableCorked === 0) {
      stream.cork();
      process.nextTick(() => stream.uncork());
    }
    stream.write(bytes);
  };
}

function encodeRequest(message: Message, write: Write): string {
  const key = [message.destination, message.path, message.interface, ...message.body].join(" ");
  if (!encodedRequests.has(key)) {
    if (encodedRequests.size >= KEPT_REQUESTS) encodedRequests.clear();
    const keep = (bytes: Buffer): unknown => encodedRequests.set(key, bytes.toString("latin1"));
    write.call({ stream: { writable: true, write: keep } }, message);
  }
  return encodedRequests.get(key) ?? "";
}
