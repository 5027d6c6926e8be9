/** Reads a server's snapshot and append-only files. They can have many GB, so only their beginnings and ends are read. */
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { FileEntry, InspectedHost } from "../../inspection/inspection.ts";
import { LIMITS } from "../../limits.ts";
import type { Configuration } from "./configuration.ts";
import { splitWords } from "./parsers/directives.ts";
import { parseLogTail } from "./parsers/log-tail.ts";
import { type Header, isTrailer, parseHeader, TRAILER_BYTES } from "./parsers/snapshot.ts";

export interface DataFile extends FileEntry {
  readonly path: string;
  /** `other`: a base that consists of commands, or the only append-only file from before Redis 7. */
  readonly kind: "snapshot" | "increment" | "other";
}

const HEADER_BYTES = 512;
const PART_BYTES = LIMITS.outputBytes / 2;

/** The append-only files, in the order in which they are loaded. */
export async function listLogs(host: InspectedHost, { folder, get }: Configuration): Promise<DataFile[]> {
  const name = get("appendfilename") || "appendonly.aof";
  const logFolder = join(folder, get("appenddirname") || "appendonlydir");
  const manifest = await host.readFile(join(logFolder, `${name}.manifest`));
  if (manifest === null) {
    const single = await host.stat(join(folder, name));
    return single ? [{ ...single, path: join(folder, name), kind: "other" }] : [];
  }
  const entries = new Map((await host.listFolder(logFolder))?.map((entry) => [entry.name, entry]));
  return manifest.split("\n").flatMap((line): DataFile[] => {
    const [key, file = "", , , , type] = splitWords(line.trim()) ?? [];
    if (key !== "file" || type === "h") return [];
    const [entry, path] = [entries.get(file), join(logFolder, file)];
    if (!entry) throw new Error(`its data files cannot be read: the manifest lists ${path}, which is missing`);
    return [{ ...entry, path, kind: type === "i" ? "increment" : file.endsWith(".aof") ? "other" : "snapshot" }];
  });
}

export interface Snapshot {
  readonly header: Header | null;
  /** "" if none was found. */
  readonly damage: string;
}

export async function readSnapshot(host: InspectedHost, path: string, size: number): Promise<Snapshot> {
  const first = await readRange(host, path, 0, HEADER_BYTES);
  const last = size <= HEADER_BYTES ? first : await readRange(host, path, size - TRAILER_BYTES, size);
  const isWhole = isTrailer(last.subarray(-TRAILER_BYTES));
  return { header: parseHeader(first), damage: isWhole ? "" : `${path} is an incomplete snapshot` };
}

export interface LastWrites {
  readonly writes: readonly number[];
  readonly damage: string;
}

const DAMAGES = { torn: "an incomplete command", zeros: "zeros in place of a command", garbled: "an invalid command" };

/** The writes in the last `maxBytes` of the log. `mayBeTorn`: an incomplete last command is no damage. */
export async function readLastWrites(
  host: InspectedHost,
  logs: readonly DataFile[],
  maxBytes: number,
  mayBeTorn: boolean,
): Promise<LastWrites> {
  let read: LastWrites = { writes: [], damage: "" };
  let left = maxBytes;
  for (const log of logs.filter(({ kind, size }) => kind === "increment" && size > 0).reverse()) {
    const from = Math.max(0, log.size - left);
    const { writes, state, end } = parseLogTail(await readRange(host, log.path, from, log.size), from === 0);
    // The server forgives an incomplete command only in its last file.
    if (state === "whole" || (state === "torn" && mayBeTorn && log === logs.at(-1)))
      read = { ...read, writes: writes.concat(read.writes) };
    else read = { writes, damage: `${log.path} has ${DAMAGES[state]} in its last ${log.size - from - end} bytes` };
    left -= log.size;
    if (left < HEADER_BYTES) break;
  }
  return read;
}

async function readRange(host: InspectedHost, path: string, from: number, to: number): Promise<Buffer> {
  const parts: Buffer[] = [];
  for (let at = from; at < to; at += PART_BYTES) {
    const part = await host.readBytes(path, at, Math.min(PART_BYTES, to - at));
    if (part === null) throw new Error(`its data files cannot be read: ${path} has just been removed`);
    parts.push(part);
  }
  return Buffer.concat(parts);
}

/** 16 bits of a checksum of the log's last bytes. Null if nothing was logged since the last rewrite. */
export async function readEnding(host: InspectedHost, logs: readonly DataFile[]): Promise<string | null> {
  const log = logs.findLast(({ kind, size }) => kind === "increment" && size > 0);
  if (!log) return null;
  return String(crc32(await readRange(host, log.path, Math.max(0, log.size - HEADER_BYTES), log.size)) % 2 ** 16);
}
