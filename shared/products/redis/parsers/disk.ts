/** Parses the `KEY VALUE` lines of the probe `disk`: a server's configuration, and the data files that its next start would load. */
import { firstOutputLine } from "../../../parsers/first-output-line.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import { sanitizeLines } from "../../../parsers/sanitize.ts";
import type { RawOutput } from "../../../state/observation.ts";

export function readDisk(raw: RawOutput): ParseResult<object> {
  const rows = sanitizeLines(raw.stdout).map((line) => line.trim().split(/\s+/));
  const find = (name: string) => rows.findLast(([key]) => key === name)?.slice(1);
  const isOn = (name: string) => find(name)?.[0]?.toLowerCase() === "yes";
  const unreadable = find("unreadable");
  if (unreadable)
    return { ok: false, reason: `${unreadable.join(" ")} cannot be read: check the options config and user` };
  const logs = rows.flatMap(([key, size, seconds, ...header]) =>
    key === "log"
      ? [{ size: Number(size), written: new Date(Number(seconds) * 1000), header: parseHeader(header) }]
      : [],
  );
  if (raw.exit !== 0 || !find("end") || logs.some(({ size, written }) => Number.isNaN(size + written.getTime())))
    return { ok: false, reason: `its data files cannot be read: ${firstOutputLine(raw)}` };
  const appendOnly = isOn("appendonly");
  const snapshot = parseHeader(find("snapshot") ?? []);
  const hasSnapshot = find("snapshot") !== undefined && snapshot?.emptyBytes === undefined;
  const offset = snapshot?.fields.get("repl-offset") ?? "";
  const writtenMs = logs.reduce((newest, { written }) => Math.max(newest, written.getTime()), 0);
  const [master = null, port = "one"] = find("replicaof") ?? [];
  const value = {
    master: port.toLowerCase() === "one" ? null : master,
    includedReplicaof: find("replicaof-in")?.join(" ") ?? "",
    addresses: [...(find("replica-announce-ip") ?? []), ...(find("addresses") ?? [])],
    cluster: isOn("cluster-enabled"),
    rewritable: isOn("rewritable"),
    writable: isOn("writable"),
    filesystem: find("filesystem")?.[0] ?? "",
    path: find("path")?.join(" ") ?? "",
    appendOnly,
    empty: appendOnly ? logs.every(({ size, header }) => size === (header?.emptyBytes ?? 0)) : !hasSnapshot,
    ignoresSnapshot: appendOnly && logs.length === 0 && hasSnapshot,
    offset: /^\d{1,16}$/.test(offset) ? Number(offset) : null,
    history: snapshot?.fields.get("repl-id") ?? null,
    syncsAlways: find("appendfsync")?.[0]?.toLowerCase() === "always",
    ending: (appendOnly && find("ending")?.[0]) || null,
    writtenMs,
    written: new Date(writtenMs).toISOString(),
  };
  return { ok: true, value };
}

interface Header {
  readonly fields: ReadonlyMap<string, string>;
  /** If no key follows: the size of the whole snapshot. */
  readonly emptyBytes: number | undefined;
}

const MAGIC_BYTES = 9;
const CHECKSUM_BYTES = 8;
const [FIELD, END, INTEGER, COMPRESSED] = [0xfa, 0xff, 0xc0, 0xc3];
/** A length below this is one byte. No field of a header is longer. */
const SHORT = 0x40;

/** The auxiliary fields with which an RDB file begins, from its bytes in hexadecimal. Null if it is something else. */
function parseHeader(hex: readonly string[]): Header | null {
  const bytes = Buffer.from(hex.join(""), "hex");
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
