/**
 * Replaces a file atomically and durably: after a crash, also of the host, it has either the old content or the new. A draft that a crash
 * left behind is overwritten by the next one.
 */
import { closeSync, constants, fsyncSync, openSync, renameSync, writeFileSync } from "node:fs";
import { open, rename } from "node:fs/promises";
import { dirname, join } from "node:path";

/** The steps that replacing needs, so that a simulation can inject faults. */
export interface DurableFiles {
  /** Creates or empties the file, writes, fsyncs. */
  create(path: string, content: Uint8Array): Promise<void>;
  /** Durable only after `syncFolder`. */
  rename(from: string, to: string): Promise<void>;
  syncFolder(path: string): Promise<void>;
}

const FOLDER = constants.O_RDONLY | constants.O_DIRECTORY;
const draftOf = (path: string) => `${path}.new`;

/** Resolves when the new content is on disk. */
export async function replaceFile(path: string, content: string | Uint8Array, files: DurableFiles): Promise<void> {
  await files.create(draftOf(path), typeof content === "string" ? Buffer.from(content) : content);
  await files.rename(draftOf(path), path);
  await files.syncFolder(dirname(path));
}

/** How many files are written at the same time: the file system then syncs several at once. More would only keep more files open. */
const LANES = 16;

/**
 * Replaces many files of one folder, each atomically. Resolves when all are on disk. Much faster than one after the other: on an ordinary
 * disk each sync takes milliseconds.
 */
export async function replaceFiles(
  folder: string,
  contents: Iterable<readonly [name: string, text: string]>,
  files: DurableFiles,
): Promise<void> {
  const waiting = contents[Symbol.iterator]();
  const lane = async () => {
    for (let next = waiting.next(); !next.done; next = waiting.next()) {
      const [name, text] = next.value;
      const path = join(folder, name);
      await files.create(draftOf(path), Buffer.from(text));
      await files.rename(draftOf(path), path);
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  await files.syncFolder(folder);
}

/** Replaces a private file whose caller cannot wait. Blocks the process: only for small files that rarely change. */
export function replaceFileSync(path: string, text: string): void {
  writeFileSync(draftOf(path), text, { mode: PRIVATE, flush: true });
  renameSync(draftOf(path), path);
  const folder = openSync(dirname(path), FOLDER);
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}

const onDisk = (mode: number): DurableFiles => ({
  create: async (path, content) => {
    await using file = await open(path, "w", mode);
    await file.writeFile(content);
    await file.sync();
  },
  rename,
  syncFolder: async (path) => {
    await using folder = await open(path, FOLDER);
    await folder.sync();
  },
});

/** Only the service's user may read them. */
const PRIVATE = 0o600;
export const privateFiles = onDisk(PRIVATE);
/** The service's group may read them too. */
export const groupReadableFiles = onDisk(0o640);
