/**
 * What a power cut may take from a program's files, by strace's record of its writes and syncs. Only contents are lost: files that were
 * created, renamed or deleted stay so.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";

/** Put before a command; the name of the record comes next. */
export const STRACE = [
  ...["strace", "--follow-forks", "--seccomp-bpf", "--decode-fds=path", "--string-limit=16", "-x", "--signal=none"],
  ...["--trace=openat,write,pwrite64,ftruncate,fsync,fdatasync,/^renameat,unlinkat", "--output"],
];

interface Contents {
  readonly size: number;
  /** The first bytes, as far as they are known: NATS rewrites a short file in place, and appends to all others. */
  readonly head: Buffer;
}

interface WrittenFile {
  written: Contents;
  synced: Contents;
  writesThrough: boolean;
}

const EMPTY: Contents = { size: 0, head: Buffer.alloc(0) };

export function readFiles(folder: string): Map<string, Buffer> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return new Map(files.map(({ parentPath, name }) => [join(parentPath, name), readFileSync(join(parentPath, name))]));
}

/** What is certainly on disk of each file. `before`: the files when the record began. */
export function findSynced(record: string, before: ReadonlyMap<string, Buffer>): Map<string, Contents> {
  const files = new Map<string, WrittenFile>();
  for (const [path, head] of before) {
    const synced = { size: head.length, head };
    files.set(path, { written: synced, synced, writesThrough: false });
  }
  const unfinished = new Map<string, { call: string; finish: (result: number) => void }>();
  for (const line of record.split("\n")) {
    const [, thread = "", call = ""] = /^(\d+) +(.*)/.exec(line) ?? [];
    if (/^\w+\(/.test(call)) unfinished.set(thread, { call, finish: beginCall(call, files) });
    const [, result] = /.*\) += (-?\d+)/.exec(call) ?? [];
    if (!result) continue;
    if (Number(result) >= 0) unfinished.get(thread)?.finish(Number(result));
    unfinished.delete(thread);
  }
  // The program may have been killed between a rename and its result.
  for (const { call, finish } of unfinished.values()) {
    const [, from] = /^renameat.*?"(.*?)"/.exec(call) ?? [];
    if (from && !existsSync(from)) finish(0);
  }
  return new Map([...files].map(([path, { synced }]) => [path, synced]));
}

/** Returns what the call does if it succeeds. A sync covers only what was written before it began. */
function beginCall(call: string, files: Map<string, WrittenFile>): (result: number) => void {
  const [, name = "", opened = ""] = /^(\w+)\((?:\d+<(.*?)>(?!\(deleted))?/.exec(call) ?? [];
  const [path = "", newPath = ""] = call.matchAll(/"(.*?)"/g).map(([, text]) => text);
  if (name === "openat") return () => openFile(files, path, call);
  if (name === "unlinkat") return () => files.delete(join(opened, path));
  if (name.startsWith("renameat")) return () => moveFiles(files, path, newPath);
  const file = files.get(opened);
  if (!file) return () => {};
  const atStart = file.written;
  const offset = name === "write" ? atStart.size : Number(/.*, (\d+)(\)| <unfinished)/.exec(call)?.[1]);
  return (count) => {
    if (name.endsWith("sync")) file.synced = shorten(atStart, file.written.size);
    else if (name === "ftruncate")
      [file.written, file.synced] = [shorten(file.written, offset), shorten(file.synced, offset)];
    else writeBytes(file, offset, count, call);
    if (file.writesThrough) file.synced = file.written;
  };
}

const shorten = ({ size, head }: Contents, to: number): Contents => ({
  size: Math.min(size, to),
  head: head.subarray(0, to),
});

function writeBytes(file: WrittenFile, offset: number, count: number, call: string): void {
  const { written, synced } = file;
  if (offset < synced.size && (offset > 0 || count > synced.head.length))
    throw new Error(`unknown bytes were overwritten, which cannot be undone: ${call}`);
  const [, hex = ""] = /, "((?:\\x\w\w)+)"/.exec(call) ?? [];
  const head = offset === 0 ? Buffer.from(hex.replaceAll("\\x", ""), "hex") : written.head;
  file.written = { size: Math.max(written.size, offset + count), head };
}

function openFile(files: Map<string, WrittenFile>, path: string, call: string): void {
  if (call.includes("O_RDONLY")) return;
  const file = (!call.includes("O_TRUNC") && files.get(path)) || { written: EMPTY, synced: EMPTY };
  files.set(path, Object.assign(file, { writesThrough: /O_D?SYNC/.test(call) }));
}

function moveFiles(files: Map<string, WrittenFile>, from: string, to: string): void {
  for (const [path, file] of [...files]) {
    if (path !== from && !path.startsWith(`${from}/`)) continue;
    files.delete(path);
    files.set(to + path.slice(from.length), file);
  }
}

/** Shortens each file by a share of its unsynced bytes; above a half, also undoes a rewrite. Returns a line for each loss. */
export function loseTails(folder: string, synced: ReadonlyMap<string, Contents>, drawShare: () => number): string[] {
  return [...readFiles(folder)].flatMap(([path, bytes]) => {
    const { size, head } = synced.get(path) ?? EMPTY;
    const share = drawShare();
    const kept = Buffer.from(bytes.subarray(0, bytes.length - Math.ceil((bytes.length - size) * share)));
    if (share > 0.5) head.copy(kept);
    if (kept.equals(bytes)) return [];
    writeFileSync(path, kept);
    return `${relative(folder, path)}: ${bytes.length} bytes written, ${size} synced, ${kept.length} kept`;
  });
}
