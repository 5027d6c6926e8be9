/**
 * A command's output: an append-only file that the command writes and the agent tails. Past the cap, the agent saves the end and truncates
 * the file, so that a chatty command neither fills the disk nor blocks. At least the last KEPT_BYTES are kept.
 */

import {
  closeSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tryOr } from "../../../shared/errors.ts";
import { listPids } from "../../../shared/proc-stat.ts";

/** Size at which the file is truncated. */
export const OUTPUT_CAP_BYTES = 1024 * 1024;
/** Saved when the file is truncated. */
export const KEPT_BYTES = 256 * 1024;
/** Size of one read, and of one message to a watcher. */
const CHUNK_BYTES = 64 * 1024;

/** Output from an offset, as far as known: truncation may miss what was written at that very moment. */
export interface Chunk {
  readonly offset: number;
  readonly bytes: Buffer;
}

export type OutputFile = Pick<Output, keyof Output>;

export class Output {
  readonly path: string;
  /** Offset of the file's first byte in the whole output. */
  #base: number;
  /** Saved bytes right before `#base`. */
  #kept: number;

  constructor(path: string) {
    this.path = path;
    ({ base: this.#base, kept: this.#kept } = readCut(path));
  }

  /** Creates the file. If the disk does not allow it, there is none: the output is dropped, never the command. */
  create(): void {
    try {
      closeSync(openSync(this.path, "a", 0o600));
    } catch {
      // `dropped` reports it.
    }
  }

  /** There is no file: the output is lost. */
  get dropped(): boolean {
    return this.#open(() => true) === null;
  }

  get capped(): boolean {
    return this.#base > this.#kept;
  }

  /** Bytes written so far, with truncated ones. */
  size(): number {
    return this.#open((file) => this.#base + fstatSync(file).size) ?? this.#base;
  }

  /** Truncates the file if it is past the cap. Loses what is written between its last two steps: microseconds' worth. */
  cap(): void {
    this.#open((file) => {
      if (fstatSync(file).size <= OUTPUT_CAP_BYTES) return;
      const { end, size } = takeEnd(file);
      this.#base += size;
      this.#kept = save(this.path, this.#base, end) ? end.length : 0;
    }, "r+");
  }

  /** From this offset, or from the first kept byte after it. Empty at the end of the output. */
  read(offset: number): Chunk {
    const from = Math.max(offset, this.#base - this.#kept);
    if (from < this.#base) {
      const saved = readSaved(this.path).subarray(this.#kept - (this.#base - from));
      return { offset: from, bytes: saved.subarray(0, CHUNK_BYTES) };
    }
    const bytes = this.#open((file) => {
      const chunk = Buffer.alloc(CHUNK_BYTES);
      return chunk.subarray(0, readSync(file, chunk, 0, CHUNK_BYTES, from - this.#base));
    });
    return { offset: from, bytes: bytes ?? Buffer.alloc(0) };
  }

  remove(): void {
    for (const path of [this.path, cutFile(this.path)]) rmSync(path, { force: true });
  }

  #open<T>(use: (file: number) => T, flags = "r"): T | null {
    let file: number;
    try {
      file = openSync(this.path, flags);
    } catch {
      return null;
    }
    try {
      return use(file);
    } finally {
      closeSync(file);
    }
  }
}

/**
 * Reads the last bytes and the size, with everything that arrives meanwhile, and truncates the file. Alternates between two buffers,
 * so that following a fast writer creates no garbage.
 */
function takeEnd(file: number): { end: Buffer; size: number } {
  let [last, before] = [Buffer.alloc(KEPT_BYTES), Buffer.alloc(KEPT_BYTES)];
  let [lastBytes, bytesBefore] = [0, 0];
  let at = fstatSync(file).size - KEPT_BYTES;
  for (;;) {
    const read = readSync(file, before, 0, KEPT_BYTES, at);
    if (read === 0) break;
    at += read;
    [last, before] = [before, last];
    [lastBytes, bytesBefore] = [read, lastBytes];
  }
  // Before any copying: what is written between the last read and this call is lost.
  ftruncateSync(file, 0);
  const end = Buffer.concat([before.subarray(0, bytesBefore), last.subarray(0, lastBytes)]).subarray(-KEPT_BYTES);
  return { end, size: at };
}

/** One file contains both the line `BASE` and the saved bytes, so that they stay consistent after a crash. */
const cutFile = (path: string) => `${path}.cut`;

function save(path: string, base: number, kept: Buffer): boolean {
  try {
    writeFileSync(cutFile(path), Buffer.concat([Buffer.from(`${base}\n`), kept]), { mode: 0o600 });
    return true;
  } catch {
    return false;
  }
}

function readCut(path: string): { base: number; kept: number } {
  const content = readCutFile(path);
  const line = content.indexOf(0x0a);
  const base = Number(content.subarray(0, line).toString());
  return Number.isSafeInteger(base) && line > 0 ? { base, kept: content.length - line - 1 } : { base: 0, kept: 0 };
}

function readSaved(path: string): Buffer {
  const content = readCutFile(path);
  return content.subarray(content.indexOf(0x0a) + 1);
}

const readCutFile = (path: string): Buffer => tryOr(() => readFileSync(cutFile(path)), Buffer.alloc(0));

// Cleans up output files of ended commands. A daemon may write to one as long as it lives. Each file is kept under the cap, and deleted
// once its run is closed and no process has it open.

const SUFFIX = ".out";

/** `known`: slugs that the ledger still has. */
export function sweepOutputs(
  folder: string,
  known: (slug: string) => boolean,
  listOpenFiles: () => ReadonlySet<string> = openFiles,
): void {
  const outputs = readdirSync(folder).filter((name) => name.endsWith(SUFFIX));
  for (const name of outputs) new Output(`${folder}/${name}`).cap();
  const done = outputs.filter((name) => !known(name.slice(0, -SUFFIX.length)));
  if (done.length === 0) return;
  const open = listOpenFiles();
  for (const name of done) if (!open.has(`${folder}/${name}`)) new Output(`${folder}/${name}`).remove();
}

/** All files that some process has open, as far as this user can see. */
function openFiles(): ReadonlySet<string> {
  // A process may end, and a file be closed, meanwhile.
  const listOpen = (folder: string) =>
    tryOr(() => readdirSync(folder), []).flatMap((fd) => tryOr(() => readlinkSync(`${folder}/${fd}`), []));
  return new Set(tryOr(listPids, []).flatMap((pid) => listOpen(`/proc/${pid}/fd`)));
}
