/** Writes and reads messages of the OP_MSG wire protocol that hold one BSON document. */
import { type Document, deserialize, EJSON, serialize } from "bson";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";

const OP_MSG = 2013;
/** Length, id, id of the request, opcode and flags, then the section's kind. */
const HEADER_BYTES = 21;

export function encodeCommand(id: number, command: Document): Buffer {
  const message = Buffer.concat([Buffer.alloc(HEADER_BYTES), serialize(command)]);
  message.writeInt32LE(message.length, 0);
  message.writeInt32LE(id, 4);
  message.writeInt32LE(OP_MSG, 12);
  return message;
}

/** Reads the reply to request `id`. Throws if the server sends anything else. */
export async function readReply(id: number, chunks: AsyncIterator<Buffer> | Iterator<Buffer>): Promise<Document> {
  const received: Buffer[] = [];
  let bytes = 0;
  const readFirst = async (length: number): Promise<Buffer> => {
    while (bytes < length) {
      const { done, value } = await chunks.next();
      if (done) throw Object.assign(new Error("it closed the connection"), { code: "ECONNRESET" });
      received.push(value);
      bytes += value.length;
    }
    return Buffer.concat(received, length);
  };
  const header = await readFirst(HEADER_BYTES);
  if (header.readInt32LE(8) !== id || header.readInt32LE(12) !== OP_MSG || header[20] !== 0)
    throw new Error("it speaks another protocol: check the port");
  const length = header.readUInt32LE(0);
  if (length > LIMITS.sqlBytes) throw new Error(`it sent more than ${LIMITS.sqlBytes / 1024 / 1024} MiB`);
  // A checksum may follow the document.
  const options = { allowObjectSmallerThanBufferSize: true, bsonRegExp: true, validation: { utf8: false } };
  return deserialize((await readFirst(length)).subarray(HEADER_BYTES), options);
}

/** As relaxed Extended JSON, without the signed time that every reply carries. */
export function convertToJson({ $clusterTime: _signed, operationTime: _time, ...reply }: Document): unknown {
  return JSON.parse(EJSON.stringify(reply), (_, value) => (typeof value === "string" ? sanitize(value) : value));
}
