/**
 * The lines probe: finds the newest line with a given text in a growing, rotated log. It searches from the end, so the cost does not depend
 * on the length of the log.
 */

import { constants } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { withoutSecrets } from "../../../shared/parsers/without-secrets.ts";
import type { linesResult } from "../../../shared/results/kind-results.ts";
import type { Result } from "../../../shared/results/result.ts";
import { type ProbeAnswer, seen, unknown } from "../probe-answer.ts";

type LogSearchValue = Result<typeof linesResult>;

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
export const logSearchProbe = (search: LogSearch, signal: AbortSignal): Promise<ProbeAnswer> =>
  withinDeadline(search.withinMs, search.file, signal, (deadline) => look(search, deadline));

/** Reads from a dead mount never return, but the probe must end. */
export async function withinDeadline(
  withinMs: number,
  what: string,
  signal: AbortSignal,
  read: (deadline: AbortSignal) => Promise<ProbeAnswer>,
): Promise<ProbeAnswer> {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(withinMs)]);
  const late = Promise.withResolvers<ProbeAnswer>();
  const tooLate = () => late.resolve(no(`${what} could not be searched within ${withinMs} ms`));
  deadline.addEventListener("abort", tooLate, { once: true });
  try {
    return await Promise.race([read(deadline), late.promise]);
  } finally {
    deadline.removeEventListener("abort", tooLate);
  }
}

class NotALog extends Error {}

/** `id`: `DEVICE:INODE`. The caller closes the handle. */
export async function openLog(file: string, owner?: number): Promise<{ handle: FileHandle; id: string; size: number }> {
  // Without O_NONBLOCK, opening a pipe without a writer would block forever.
  const handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const stat = await handle.stat({ bigint: true });
    if (!stat.isFile()) throw new NotALog(`${file} is not a file`);
    if (owner !== undefined && Number(stat.uid) !== owner && (stat.mode & EVERYBODY_READS) === 0n)
      throw new NotALog(`${file} is a file of user ${stat.uid}, and not everybody may read it`);
    return { handle, id: `${stat.dev}:${stat.ino}`, size: Number(stat.size) };
  } catch (error) {
    await handle.close();
    throw error;
  }
}

async function look({ file, find, withinMs, owner }: LogSearch, deadline: AbortSignal): Promise<ProbeAnswer> {
  let handle: FileHandle | null = null;
  try {
    deadline.throwIfAborted();
    const log = await openLog(file, owner);
    handle = log.handle;
    const found = await newest(handle, log.size, Buffer.from(find), deadline);
    return { yields: seen({ exists: true, file: log.id, size: log.size, ...found } satisfies LogSearchValue) };
  } catch (error) {
    if (error instanceof NotALog) return no(error.message);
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
