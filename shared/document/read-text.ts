import { closeSync, openSync, readSync } from "node:fs";
import { InputError } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import { decodeText } from "./decode-text.ts";

const CHUNK_BYTES = 64 * 1024;

/** The text of a person's file. Throws InputError if it cannot be read, or is larger than `maxBytes`, as a device without an end is. */
export function readText(file: string, maxBytes: number = LIMITS.document.bytes): string {
  const wrong = (message: string, fix: string) => new InputError([{ file, line: 0, message, fix }]);
  const chunks: Buffer[] = [];
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  let length = 0;
  try {
    const handle = openSync(file, "r");
    try {
      for (let read = -1; read !== 0 && length <= maxBytes; length += read) {
        read = readSync(handle, chunk);
        chunks.push(Buffer.from(chunk.subarray(0, read)));
      }
    } finally {
      closeSync(handle);
    }
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    const message = code === "ENOENT" ? "there is no such file" : `cannot be read: ${code ?? String(error)}`;
    throw wrong(message, "name a file that exists and may be read");
  }
  if (length > maxBytes)
    throw wrong(
      `it is larger than ${Math.floor(maxBytes / 1024)} KiB`,
      "no real file needs as much: is it the right one?",
    );
  return decodeText(Buffer.concat(chunks));
}
