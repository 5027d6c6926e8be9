/** Reads etcd's configuration file, and the headers of its data files. Pure. */
import { findSetting, InvalidSettings, parseSettings } from "../../inspection/settings.ts";

/** Throws `InvalidSettings` only if etcd would refuse the file too. */
export function parseConfigFile(file: string, content: string): unknown {
  const text = content.replaceAll(/\r\n?/g, "\n");
  let settings: unknown;
  try {
    settings = parseSettings(file, text, "yaml");
  } catch (cause) {
    if (!(cause instanceof InvalidSettings)) throw cause;
    // Unlike the standard, etcd's library accepts a quoted value or a list that continues without indentation.
    parseSettings(file, text.replaceAll(/^(?![ \t]*(?:[\w-]+:\s|-))[ \t]*/gm, "        "), "yaml");
    throw new Error(`${cause.message}, though etcd may accept it`, { cause });
  }
  if (typeof settings === "object" && !Array.isArray(settings)) return settings;
  throw new InvalidSettings(`${file} has no lines of the form KEY: VALUE`);
}

const onBothSides = (...names: string[]): string[] =>
  names.flatMap((name) => [`client-transport-security.${name}`, `peer-transport-security.${name}`]);

/** The common keys. etcd reads YAML 1.1, so `1_000` and `yes`, which arrive here as text, are a number and a boolean. */
const TYPES: readonly { name: string; keys: readonly string[]; fits(value: unknown): boolean }[] = [
  {
    name: "a whole number without quotes or a unit",
    keys: [
      ...["snapshot-count", "heartbeat-interval", "election-timeout", "quota-backend-bytes"],
      ...["max-wals", "max-txn-ops", "max-request-bytes"],
    ],
    fits: (value) =>
      typeof value === "string"
        ? String(Number(value)) !== value && value !== "" && Number.isInteger(Number(value.replaceAll("_", "")))
        : Number.isInteger(value),
  },
  {
    name: "true or false without quotes",
    keys: [
      ...["force-new-cluster", "strict-reconfig-check", "pre-vote", "enable-pprof", "enable-grpc-gateway"],
      ...onBothSides("client-cert-auth", "auto-tls"),
    ],
    fits: (value) =>
      typeof value === "boolean" ||
      (/^(y|n|yes|no|on|off|true|false)$/i.test(String(value)) && value !== "true" && value !== "false"),
  },
  {
    name: "text, not a list or a map",
    keys: [
      ...["name", "data-dir", "wal-dir", "initial-cluster", "listen-client-urls", "listen-peer-urls"],
      ...["advertise-client-urls", "initial-advertise-peer-urls"],
      ...onBothSides("cert-file", "key-file", "trusted-ca-file"),
    ],
    fits: (value) => typeof value !== "object",
  },
  { name: "a list", keys: ["log-outputs", "cipher-suites"], fits: Array.isArray },
];

/** Throws for a value that etcd 3.4 refuses, and that another version may convert. */
export function findWrongType(file: string, settings: unknown): string | null {
  for (const { name, keys, fits } of TYPES) {
    const wrong = keys.find((key) => findSetting(settings, key) !== undefined && !fits(findSetting(settings, key)));
    if (wrong) return `${wrong} in ${file} must be ${name}`;
  }
  const unquoted = ["name", "initial-cluster-token", "auto-compaction-retention"].find(
    (key) => typeof findSetting(settings, key) === "number",
  );
  if (unquoted) throw new Error(`${unquoted} in ${file} is a number, which etcd 3.4 refuses: put it in quotes`);
  return null;
}

/** bbolt keeps a header in each of its first two pages, and needs one of them. The size of a page depends on the machine. */
const HEADER_OFFSETS = [0, 4096, 16_384, 65_536];
const HEADER = { magic: 16, pageSize: 24, pages: 56, end: 80 };
const MAGIC = 0xed0cdaed;
export const DATABASE_HEAD_BYTES = Math.max(...HEADER_OFFSETS) + HEADER.end;

/** The size that the database must have at least. Null if it has no header. */
export function readDatabaseSize(head: Buffer): number | null {
  const sizes = HEADER_OFFSETS.filter(
    (at) => at + HEADER.end <= head.length && head.readUInt32LE(at + HEADER.magic) === MAGIC,
  ).map((at) => head.readUInt32LE(at + HEADER.pageSize) * Number(head.readBigUInt64LE(at + HEADER.pages)));
  return sizes.length === 0 ? null : Math.min(...sizes);
}

export const LOG_HEAD_BYTES = 10;
export const LOG_METADATA_BYTES = 96;

/** The second record of each file of the log holds the ids of the member and its cluster. Null if they are not there. */
export function readLogMetadata(head: Buffer): { readonly member: string; readonly cluster: string } | null {
  if (head.length < LOG_METADATA_BYTES || !hasLogHeader(head)) return null;
  // A record is padded to eight bytes, like the length before it.
  let at = 8 + Math.ceil(head.readUInt32LE(0) / 8) * 8 + 8;
  const readNumber = (): bigint => {
    let value = 0n;
    for (let shift = 0n; at < head.length; shift += 7n) {
      const byte = head[at++] ?? 0;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) break;
    }
    return value;
  };
  const readField = (tag: number): bigint | null => (head[at++] === tag ? readNumber() : null);
  // In protobuf: the record's type, its checksum and the length of its data, then the two ids.
  const [type, , , member, cluster] = [0x08, 0x10, 0x1a, 0x08, 0x10].map(readField);
  return type === 1n && member && cluster ? { member: member.toString(16), cluster: cluster.toString(16) } : null;
}

/** Each file of the log begins with a length of eight bytes, and a record whose first field is the type 4, a checksum. */
export const hasLogHeader = (head: Buffer): boolean => head[8] === 0x08 && head[9] === 4;
