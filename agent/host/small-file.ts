/** Reads the small files that contain secrets, keys and certificates. */
import { constants } from "node:fs";
import { open } from "node:fs/promises";

/** Rejects with the system's error code, or with what is wrong with the file, as the message. Never waits for a pipe. */
export async function readSmallFile(file: string, maxBytes: number): Promise<Buffer> {
  await using handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK).catch(
    (error: NodeJS.ErrnoException) => {
      throw new Error(error.code);
    },
  );
  const stat = await handle.stat();
  if (!stat.isFile()) throw new Error("it is not a regular file");
  if (stat.size > maxBytes) throw new Error(`it is larger than ${maxBytes} bytes`);
  return await handle.readFile();
}
