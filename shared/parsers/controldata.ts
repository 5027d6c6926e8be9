/**
 * Parses `pg_controldata`: how far one copy of a PostgreSQL database has come, running or not. Source: PostgreSQL documentation,
 * pg_controldata. The labels are those of an English locale (LC_ALL=C).
 */
import type { FORMAT_RESULTS } from "../results/format-results.ts";
import type { Result } from "../results/result.ts";
import { shortenText } from "../shorten-text.ts";
import type { RawOutput } from "../state/observation.ts";
import type { ParseResult } from "./parser.ts";
import { sanitizeLines } from "./sanitize.ts";

export type ControlData = Result<(typeof FORMAT_RESULTS)["controldata"]>;

/** A checkpoint record has up to 120 bytes, and may span a page header of up to 40. */
const CHECKPOINT_BYTES = 160;

export function readControldata(raw: RawOutput): ParseResult<ControlData> {
  const damage = findDamage(raw);
  if (damage !== null) return { ok: false, reason: damage };
  const fields = new Map<string, string>();
  for (const line of sanitizeLines(raw.stdout)) {
    const colon = line.indexOf(":");
    if (colon > 0) fields.set(line.slice(0, colon).trim().toLowerCase(), line.slice(colon + 1).trim());
  }
  const systemId = fields.get("database system identifier") ?? "";
  const state = fields.get("database cluster state") ?? "";
  const checkpoint = end(fields, "latest checkpoint location", "latest checkpoint's timelineid");
  const recovery = end(fields, "minimum recovery ending location", "min recovery ending loc's timeline");
  if (!/^\d{1,20}$/.test(systemId) || state === "" || checkpoint === null) {
    const said = sanitizeLines(raw.stderr).find((line) => line.trim() !== "") ?? sanitizeLines(raw.stdout)[0] ?? "";
    return { ok: false, reason: `no control data in the output (exit ${raw.exit}): ${shortenText(said, 200)}` };
  }
  const mostAdvanced = recovery !== null && recovery.position > checkpoint.position ? recovery : checkpoint;
  // A leader that goes on logs its running transactions between a checkpoint's REDO location and its record.
  const followsShutdown =
    ["in archive recovery", "shut down in recovery"].includes(state) &&
    checkpoint.timeline === mostAdvanced.timeline &&
    fields.get("latest checkpoint's redo location") === checkpoint.location;
  const shutdown = followsShutdown && { shutdownEnd: checkpoint.position + CHECKPOINT_BYTES };
  return { ok: true, value: { systemId, state, ...mostAdvanced, ...shutdown } };
}

/** Why the control file tells nothing, with the remedy. After a wrong checksum pg_controldata still prints every field and exits 0. */
function findDamage({ stdout, stderr }: RawOutput): string | null {
  const said = [stderr, stdout].flatMap(sanitizeLines).join("\n");
  if (/calculated CRC checksum does not match|possible byte ordering mismatch/i.test(said))
    return "its control file is damaged, or pg_controldata is of another PostgreSQL version than the data";
  const [, folder, cause = ""] = UNREADABLE.exec(said) ?? [];
  if (folder === undefined) return null;
  if (cause.startsWith("No such file"))
    return `the data folder ${folder} is missing or empty (no global/pg_control): check the path, and that its volume is mounted`;
  if (cause.startsWith("Permission denied"))
    return `the data folder ${folder} cannot be opened (Permission denied): check its owner, and that its volume is mounted`;
  return `the control file in ${folder} is damaged: ${cause}`;
}

const UNREADABLE = /could not (?:open|read) file "([^"\n]{1,1024})\/global\/pg_control"(?: for reading)?: (.{0,200})/;

type End = Pick<ControlData, "timeline" | "location" | "position">;

/** Null if either is missing or invalid. The recovery location is `0/0` on a node that never was a replica. */
function end(fields: ReadonlyMap<string, string>, at: string, on: string): End | null {
  const location = fields.get(at) ?? "";
  const timeline = fields.get(on) ?? "";
  const position = positionOf(location);
  return position === null || !/^\d{1,10}$/.test(timeline) ? null : { timeline: Number(timeline), location, position };
}

/** `X/Y` in hexadecimal: the high and the low half of a 64-bit position. */
function positionOf(text: string): number | null {
  const match = /^([0-9A-Fa-f]{1,8})\/([0-9A-Fa-f]{1,8})$/.exec(text);
  if (!match) return null;
  const position = Number.parseInt(match[1] ?? "", 16) * 2 ** 32 + Number.parseInt(match[2] ?? "", 16);
  return Number.isSafeInteger(position) ? position : null;
}
