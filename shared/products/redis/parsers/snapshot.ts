/** Reads the beginning and the end of an RDB file. Pure. */

export interface Header {
  readonly fields: ReadonlyMap<string, string>;
  /** If no key follows: the size of the whole snapshot. */
  readonly emptyBytes: number | undefined;
}

const MAGIC_BYTES = 9;
const CHECKSUM_BYTES = 8;
const [FIELD, END, INTEGER, COMPRESSED] = [0xfa, 0xff, 0xc0, 0xc3];
/** A length below this is one byte. No field of a header is longer. */
const SHORT = 0x40;

/** The auxiliary fields with which an RDB file begins. Null if it is something else. */
export function parseHeader(bytes: Buffer): Header | null {
  if (!/^(REDIS\d{4}|VALKEY\d{3})$/.test(bytes.toString("latin1", 0, MAGIC_BYTES))) return null;
  let at = MAGIC_BYTES;
  const take = (count: number) => {
    at += count;
    return at < bytes.length ? bytes.subarray(at - count, at) : undefined;
  };
  const readString = (): string | undefined => {
    const kind = take(1)?.[0] ?? END;
    if (kind < SHORT) return take(kind)?.toString("latin1");
    // An id is only compared, so it may stay compressed.
    if (kind === COMPRESSED) return take(take(2)?.[0] ?? 0)?.toString("hex");
    const size = [1, 2, 4][kind - INTEGER];
    return size === undefined ? undefined : take(size)?.readIntLE(0, size).toString();
  };
  const fields = new Map<string, string>();
  while (bytes[at] === FIELD) {
    at++;
    const [name, value] = [readString(), readString()];
    if (name === undefined || value === undefined) return null;
    fields.set(name, value);
  }
  return { fields, emptyBytes: bytes[at] === END ? at + 1 + CHECKSUM_BYTES : undefined };
}

export const TRAILER_BYTES = 1 + CHECKSUM_BYTES;

export const isTrailer = (bytes: Buffer): boolean => bytes[0] === END;
