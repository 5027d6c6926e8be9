/** Reads the end of an append-only file: whether it is whole, and marks by which two servers' files can be aligned. Pure. */
import { crc32 } from "node:zlib";

export interface LogTail {
  /** A checksum of each write that the server would load, up to the first damage. */
  readonly writes: readonly number[];
  /** `torn`: the last command or transaction is incomplete. */
  readonly state: "whole" | "torn" | "zeros" | "garbled";
  /** Where the readable commands end. */
  readonly end: number;
}

/** Longer than `*N` or `$N` with its line end. */
const HEADER_BYTES = 24;
const LONGEST_FRAMING = "SELECT".length;

/** `isWholeFile`: false if the bytes may begin within a command. */
export function parseLogTail(bytes: Buffer, isWholeFile: boolean): LogTail {
  if (isWholeFile) return readCommands(bytes, 0);
  const endsWell = bytes.toString("latin1", bytes.length - 2) === "\r\n";
  for (let from = bytes.indexOf("\r\n*"); from >= 0; ) {
    const { stoppedAt, ...tail } = readCommands(bytes, from + 2);
    const hasCommand = tail.end > from + 2;
    from = bytes.indexOf("\r\n*", Math.max(stoppedAt - 2, from + 1));
    // The value that the bytes begin in may look like commands for a while.
    if (hasCommand && (tail.state !== "garbled" || (from < 0 && !endsWell))) return tail;
  }
  return { writes: [], state: endsWell ? "whole" : bytes.at(-1) === 0 ? "zeros" : "torn", end: 0 };
}

/** A master and its replicas log the same writes, but not the same SELECT, MULTI, EXEC and timestamps. */
function readCommands(bytes: Buffer, from: number): LogTail & { readonly stoppedAt: number } {
  const reader = new CommandReader(bytes, from);
  const writes: number[] = [];
  let beforeTransaction: number | undefined;
  let end = from;
  for (let name = reader.read(); name !== null; name = reader.read()) {
    if (name === "MULTI") beforeTransaction = writes.length;
    else if (name === "EXEC") beforeTransaction = undefined;
    else if (name !== "SELECT" && name !== "#") writes.push(crc32(bytes.subarray(end, reader.at)));
    end = reader.at;
  }
  writes.length = beforeTransaction ?? writes.length;
  const isWhole = end === bytes.length && beforeTransaction === undefined;
  return { writes, end, stoppedAt: reader.at, state: isWhole ? "whole" : nameDamage(bytes[reader.at]) };
}

const nameDamage = (byte: number | undefined): LogTail["state"] =>
  byte === undefined ? "torn" : byte === 0 ? "zeros" : "garbled";

class CommandReader {
  readonly #bytes: Buffer;
  /** After a failure: the first byte that does not fit. */
  at: number;

  constructor(bytes: Buffer, at: number) {
    this.#bytes = bytes;
    this.at = at;
  }

  /** The beginning of the next command's name, or "#" for an annotation. Null if no whole command follows. */
  read(): string | null {
    if (this.#skip("#")) {
      while ((this.#bytes[this.at] ?? 0) >= " ".charCodeAt(0)) this.at++;
      return this.#skip("\r\n") ? "#" : null;
    }
    let name: string | null = null;
    for (let left = this.#readLength("*") ?? 0; left > 0; left--) {
      const length = this.#readLength("$");
      if (length === null) return null;
      name ??= this.#bytes.toString("latin1", this.at, this.at + Math.min(length, LONGEST_FRAMING + 1)).toUpperCase();
      this.at += length;
      if (!this.#skip("\r\n")) return null;
    }
    return name;
  }

  #readLength(prefix: string): number | null {
    if (!this.#skip(prefix)) return null;
    let length: number | null = null;
    for (const limit = this.at + HEADER_BYTES; this.at < limit; this.at++) {
      const digit = (this.#bytes[this.at] ?? 0) - "0".charCodeAt(0);
      if (digit < 0 || digit > 9) break;
      length = (length ?? 0) * 10 + digit;
    }
    return this.#skip("\r\n") ? length : null;
  }

  #skip(text: string): boolean {
    for (let i = 0; i < text.length; i++, this.at++) if (this.#bytes[this.at] !== text.charCodeAt(i)) return false;
    return true;
  }
}

const WRITES_IN_MARK = 3;
const LOWEST = 8;
const MAX_MARKS = 160;

/**
 * Maps 24 bits of a checksum of three successive writes to the number of writes that follow them. Where two files share a mark, the difference
 * of their numbers tells how far one is ahead. A place is marked if its checksum occurs once, and is among the eight lowest from there to the
 * end. So both servers choose the same places without knowing of each other, and 30,000 writes need about 75 marks.
 */
export function chooseMarks(writes: readonly number[]): Record<string, number> {
  const sums = new Uint32Array(Math.max(0, writes.length + 1 - WRITES_IN_MARK));
  for (let at = 0; at < sums.length; at++)
    for (let i = 0; i < WRITES_IN_MARK; i++) sums[at] = Math.imul((sums[at] ?? 0) ^ (writes[at + i] ?? 0), 0x9e3779b1);
  const repeated = new Set(sums.toSorted().filter((sum, at, sorted) => sum === sorted[at + 1]));
  const marks: [string, number][] = [];
  let lowest: number[] = [];
  for (const [following, sum] of sums.reverse().entries()) {
    if (repeated.has(sum) || sum > (lowest[LOWEST - 1] ?? sum)) continue;
    lowest = [...lowest, sum].sort((a, b) => a - b).slice(0, LOWEST);
    if (marks.push([`m${(sum % 2 ** 24).toString(16)}`, following]) === MAX_MARKS) break;
  }
  return Object.fromEntries(marks);
}
