/**
 * The state folder on disk: its lock, checksummed values, and the ledger's operations, into which a simulation injects faults. Every
 * operation may reject with an errno.
 */
import { constants, statSync } from "node:fs";
import { mkdir, open, readdir, readFile, statfs, unlink } from "node:fs/promises";
import { createServer } from "node:net";
import { crc32 } from "node:zlib";
import type { z } from "zod";
import { MusterError, tryOr } from "../../../shared/errors.ts";
import { type DurableFiles, privateFiles } from "../../../shared/replace-file.ts";

export interface Disk extends DurableFiles {
  /** Creates a folder and its parents if they are missing. */
  makeFolder(path: string): Promise<void>;
  /** Names in a folder. */
  list(folder: string): Promise<string[]>;
  /** Null if there is no such file. */
  read(path: string): Promise<Buffer | null>;
  /** Overwrites part of an existing file, which needs no space, and fsyncs. */
  overwrite(path: string, offset: number, content: Uint8Array): Promise<void>;
  unlink(path: string): Promise<void>;
  /** Free bytes for this user. */
  freeBytes(path: string): Promise<number>;
}

/** Only this user may read command lines and outputs. */
const PRIVATE_FOLDER = 0o700;

/** Each write returns when it is on disk: a call less than with an fsync of its own, while a command waits for its start. */
const WRITE_THROUGH = constants.O_WRONLY | constants.O_DSYNC;

export const systemDisk: Disk = {
  ...privateFiles,
  makeFolder: async (path) => {
    await mkdir(path, { recursive: true, mode: PRIVATE_FOLDER });
  },
  list: (folder) => readdir(folder),
  read: async (path) => {
    try {
      return await readFile(path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
      throw error;
    }
  },
  overwrite: async (path, offset, content) => {
    await using file = await open(path, WRITE_THROUGH);
    let written = 0;
    while (written < content.length)
      written += (await file.write(content, written, content.length - written, offset + written)).bytesWritten;
  },
  unlink,
  freeBytes: async (path) => {
    const { bavail, bsize } = await statfs(path);
    return bavail * bsize;
  },
};

// Stores a JSON value with a checksum in a fixed number of bytes, so that torn or damaged data is detected (pure).

const MAGIC = "muster1";

/** `muster1 CRC LENGTH` and the JSON, padded with zero bytes. Throws RangeError if it does not fit. */
export function encodeChecksummed(value: unknown, size: number): Buffer {
  const json = Buffer.from(JSON.stringify(value));
  const area = Buffer.alloc(size);
  const header = Buffer.from(`${MAGIC} ${crc32(json).toString(16)} ${json.length}\n`);
  if (header.length + json.length > size)
    throw new RangeError(`a record of ${json.length} bytes does not fit in ${size}`);
  header.copy(area);
  json.copy(area, header.length);
  return area;
}

/** Null unless the area is complete and matches the schema. */
export function decodeChecksummed<T>(area: Uint8Array, schema: z.ZodType<T>): T | null {
  const bytes = Buffer.from(area);
  const end = bytes.indexOf(0x0a);
  const [magic, crc, length] = bytes.subarray(0, Math.max(end, 0)).toString("latin1").split(" ");
  if (magic !== MAGIC) return null;
  const json = bytes.subarray(end + 1, end + 1 + Number(length));
  if (json.length !== Number(length) || crc32(json).toString(16) !== crc) return null;
  return tryOr(() => schema.parse(JSON.parse(json.toString())), null);
}

// Allows one agent per state folder: a second one with the same ledger could run a command twice.

/**
 * The lock is owned until `release` or until the process ends for any reason: the lock is an abstract socket, which the kernel closes. Throws
 * MusterError("state-in-use").
 */
export async function lockState(folder: string): Promise<{ release(): Promise<void> }> {
  const { dev, ino } = statSync(folder);
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve, reject) => {
    server.once("error", (error: NodeJS.ErrnoException) =>
      reject(error.code === "EADDRINUSE" ? new MusterError("state-in-use", `another agent uses ${folder}`) : error),
    );
    server.listen({ path: `\0muster-agent-state-${dev}-${ino}` }, resolve);
  });
  server.unref();
  return { release: () => new Promise((resolve) => server.close(() => resolve())) };
}
