/**
 * The lines probe: finds the newest line with a given text in a growing, rotated log. It searches from the end, so the cost does not depend
 * on the length of the log.
 */

import { constants } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { withoutSecrets } from "../../../shared/parsers/without-secrets.ts";
import { type ProbeAnswer, seen, unknown } from "../probe-answer.ts";

interface LogSearchValue {
  readonly exists: boolean;
  /** `DEVICE:INODE`: a change means that the log was rotated. */
  readonly file: string | null;
  /** Size in bytes when the search began. */
  readonly size: number;
  /** Offset of the newest matching line; null if there is none since `searchedFrom`. */
  readonly lastAt: number | null;
  /**
   * The line without its line end, as far as it is written; invalid UTF-8 becomes U+FFFD. Left out if longer than 4 KiB, or if something in
   * it looks like a secret.
   */
  readonly line?: string | null;
  /** Then, for people: the first 4 KiB, without secrets. */
  readonly shown?: string;
  /** Lines that begin before this byte were not searched. */
  readonly searchedFrom: number;
}

export interface LogSearch {
  readonly file: string;
  /** Without line breaks. */
  readonly find: string;
  readonly withinMs: number;
  /** User id: the file must be this user's, or readable for everybody. */
  readonly owner?: number | undefined;
}

const CHUNK = 256 * 1024;
/** Enough for a person to recognise the line. */
const LINE_BYTES = 4096;
const NEWLINE = 0x0a;
const EVERYBODY_READS = 0o004n;

/** A missing file is a result. A file that cannot be read, is not a regular file, or shrinks meanwhile is unknown. */
export async function logSearchProbe(search: LogSearch, signal: AbortSignal): Promise<ProbeAnswer> {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(search.withinMs)]);
  const late = Promise.withResolvers<ProbeAnswer>();
  const tooLate = () => late.resolve(no(`${search.file} could not be searched within ${search.withinMs} ms`));
  deadline.addEventListener("abort", tooLate, { once: true });
  try {
    // Reads from a dead mount never return, but the probe must end.
    return await Promise.race([look(search, deadline), late.promise]);
  } finally {
    deadline.removeEventListener("abort", tooLate);
  }
}

async function look({ file, find, withinMs, owner }: LogSearch, deadline: AbortSignal): Promise<ProbeAnswer> {
  let handle: FileHandle | null = null;
  try {
    deadline.throwIfAborted();
    // Without O_NONBLOCK, opening a pipe without a writer would block forever.
    handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK);
    const stat = await handle.stat({ bigint: true });
    if (!stat.isFile()) return no(`${file} is not a file`);
    if (owner !== undefined && Number(stat.uid) !== owner && (stat.mode & EVERYBODY_READS) === 0n)
      return no(`${file} is a file of user ${stat.uid}, and not everybody may read it`);
    const size = Number(stat.size);
    const found = await newest(handle, size, Buffer.from(find), deadline);
    return { yields: seen({ exists: true, file: `${stat.dev}:${stat.ino}`, size, ...found } satisfies LogSearchValue) };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return { yields: seen(NOT_THERE) };
    if (deadline.aborted) return no(`${file} could not be searched within ${withinMs} ms`);
    return no(`${file} cannot be read: ${code ?? message}`);
  } finally {
    await handle?.close().catch(() => {});
  }
}

const NONE = { lastAt: null, line: null };
const NOT_THERE: LogSearchValue = { exists: false, file: null, size: 0, ...NONE, searchedFrom: 0 };

type Found = Pick<LogSearchValue, "lastAt" | "line" | "shown" | "searchedFrom">;

async function newest(handle: FileHandle, size: number, find: Buffer, deadline: AbortSignal): Promise<Found> {
  const searchedFrom = Math.max(0, size - LIMITS.searchedBytes);
  // Overlap between chunks, so that a text across their border is found.
  const overlap = find.length - 1;
  for (let end = size; end > searchedFrom; ) {
    const begin = Math.max(searchedFrom, end - CHUNK);
    const chunk = await readAt(handle, begin, Math.min(size, end + overlap) - begin, deadline);
    const at = chunk.lastIndexOf(find);
    if (at >= 0) {
      const lastAt = await lineBegin(handle, begin + at, searchedFrom, deadline);
      if (lastAt === null) break;
      return { lastAt, ...(await lineFrom(handle, lastAt, size, deadline)), searchedFrom };
    }
    end = begin;
  }
  return { ...NONE, searchedFrom };
}

/** Start of the line that contains this byte; null if it lies before the searched part. */
async function lineBegin(
  handle: FileHandle,
  at: number,
  searchedFrom: number,
  deadline: AbortSignal,
): Promise<number | null> {
  for (let end = at; end > searchedFrom; ) {
    const begin = Math.max(searchedFrom, end - CHUNK);
    const newline = (await readAt(handle, begin, end - begin, deadline)).lastIndexOf(NEWLINE);
    if (newline >= 0) return begin + newline + 1;
    end = begin;
  }
  return searchedFrom === 0 ? 0 : null;
}

async function lineFrom(handle: FileHandle, begin: number, size: number, deadline: AbortSignal) {
  const bytes = await readAt(handle, begin, Math.min(LINE_BYTES + 1, size - begin), deadline);
  const newline = bytes.indexOf(NEWLINE);
  const isWhole = newline >= 0 || bytes.length <= LINE_BYTES;
  const line = sanitize(bytes.subarray(0, newline < 0 ? LINE_BYTES : newline).toString("utf8"));
  const shown = withoutSecrets(line);
  return isWhole && shown === line ? { line } : { shown };
}

/** Reads exactly this many bytes. Throws if the file became shorter, because earlier matches are then outdated. */
async function readAt(handle: FileHandle, position: number, length: number, deadline: AbortSignal): Promise<Buffer> {
  const buffer = Buffer.alloc(length);
  for (let filled = 0; filled < length; ) {
    deadline.throwIfAborted();
    const { bytesRead } = await handle.read(buffer, filled, length - filled, position + filled);
    if (bytesRead === 0) throw new Error("the file was truncated during the read");
    filled += bytesRead;
  }
  return buffer;
}

const no = (reason: string): ProbeAnswer => ({ yields: unknown(reason) });
