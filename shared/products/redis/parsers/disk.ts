/** Parses the `KEY VALUE` lines that the probe `disk` of earlier definitions prints: a server's configuration, and the data files that its next start would load. */

import { firstOutputLine } from "../../../parsers/first-output-line.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import { sanitizeLines } from "../../../parsers/sanitize.ts";
import type { Result } from "../../../results/result.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";
import { type Header, parseHeader } from "./snapshot.ts";

const parseHex = (hex: readonly string[]): Header | null => parseHeader(Buffer.from(hex.join(""), "hex"));

export function readDisk(raw: RawOutput): ParseResult<Result<(typeof formats)["redis-disk"]>> {
  const rows = sanitizeLines(raw.stdout).map((line) => line.trim().split(/\s+/));
  const find = (name: string) => rows.findLast(([key]) => key === name)?.slice(1);
  const isOn = (name: string) => find(name)?.[0]?.toLowerCase() === "yes";
  const unreadable = find("unreadable");
  if (unreadable)
    return { ok: false, reason: `${unreadable.join(" ")} cannot be read: check the options config and user` };
  const logs = rows.flatMap(([key, size, seconds, ...header]) =>
    key === "log" ? [{ size: Number(size), written: new Date(Number(seconds) * 1000), header: parseHex(header) }] : [],
  );
  if (raw.exit !== 0 || !find("end") || logs.some(({ size, written }) => Number.isNaN(size + written.getTime())))
    return { ok: false, reason: `its data files cannot be read: ${firstOutputLine(raw)}` };
  const appendOnly = isOn("appendonly");
  const snapshot = parseHex(find("snapshot") ?? []);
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
