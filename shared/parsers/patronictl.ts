/**
 * Parses `patronictl list`: the members of one Patroni cluster, from its configuration store. Products wrap it in their own programs.
 * Source: Patroni's ctl; the table of 2.1 (with the title in either place), of 4.1 (two lags), and -f json, yaml, tsv.
 */
import type { RawOutput } from "../state/observation.ts";
import { type AsciiTable, type Row, readAsciiTables } from "./ascii-table.ts";
import { firstOutputLine } from "./first-output-line.ts";
import type { ParseResult } from "./parser.ts";
import { isMemberHeader, memberOf, type PatroniMember } from "./patroni-member.ts";
import { readMachineRows } from "./patronictl-machine.ts";
import { sanitizeLines } from "./sanitize.ts";

export type { PatroniMember } from "./patroni-member.ts";

export interface PatroniList {
  /** Name of the scope; empty if an empty list names none. */
  readonly cluster: string;
  /** Postgres's system identifier; null if not printed, or if the cluster is not initialised yet. */
  readonly systemId: string | null;
  /** Maintenance mode. Only the table shows it; the machine formats never do, and read as false. */
  readonly paused: boolean;
  readonly members: readonly PatroniMember[];
}

/** A complete member list, or why there is none. Never a part of one, because a missing row would look like a missing member. */
export function readPatronictl(raw: RawOutput): ParseResult<PatroniList> {
  const lines = sanitizeLines(raw.stdout);
  const tables = readAsciiTables(lines, isMemberHeader, "member");
  const rows = tables.length > 0 ? tables.flatMap((table) => table.rows) : readMachineRows(lines);
  // Each Citus group is a Patroni cluster of its own, with its own leader, under one scope.
  const groups = [...new Set(rows?.flatMap((row) => row.get("group") ?? []))];
  if (groups.length > 1) return { ok: false, reason: severalClusters(groups.map((group) => `Citus group ${group}`)) };
  if (tables.length > 0) return fromTables(tables);
  if (rows !== null) return fromRows(rows);
  return { ok: false, reason: `no member table in the output (exit ${raw.exit}): ${firstOutputLine(raw)}` };
}

function fromTables(tables: readonly AsciiTable[]): ParseResult<PatroniList> {
  const names = new Set(tables.map(clusterOf));
  if (names.size > 1) return { ok: false, reason: severalClusters([...names]) };
  // One cluster printed twice (before and after a switchover): the last one is current.
  const table = tables.at(-1);
  if (!table) return { ok: false, reason: "no member table in the output" };
  if (table.broken) return { ok: false, reason: `the member table is broken off: ${table.broken}` };
  const systemId = /\((?:group: \d+, )?(\d{10,20})\)/.exec(table.title ?? "")?.[1] ?? null;
  const modes = table.footer.filter((line) => /^\W*maintenance.{0,12}mode/i.test(line));
  const paused = modes.some((line) => /mode\W+on\b/i.test(line));
  if (!paused && modes.some((line) => !/mode\W+off\b/i.test(line)))
    return { ok: false, reason: "the line about maintenance mode says neither on nor off" };
  return listed({ cluster: clusterOf(table), systemId, paused, members: table.rows.map(memberOf) });
}

/** From the title; older versions have a column for it instead. */
function clusterOf(table: AsciiTable): string {
  return /cluster:\s*([^\s+-]\S*)/i.exec(table.title ?? "")?.[1] ?? table.rows[0]?.get("cluster") ?? "";
}

function fromRows(rows: readonly Row[]): ParseResult<PatroniList> {
  const names = [...new Set(rows.map((row) => row.get("cluster") ?? ""))];
  if (names.length > 1) return { ok: false, reason: severalClusters(names) };
  return listed({ cluster: names[0] ?? "", systemId: null, paused: false, members: rows.map(memberOf) });
}

function listed(value: PatroniList): ParseResult<PatroniList> {
  const { systemId: _, ...shown } = value;
  return { ok: true, value, shown };
}

const severalClusters = (names: readonly string[]) => `the list is of several clusters: ${names.join(", ")}`;
