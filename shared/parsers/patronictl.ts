/**
 * Parses `patronictl list`: the members of one Patroni cluster, from its configuration store. Products wrap it in their own programs.
 * Source: Patroni's ctl; the table of 2.1 (with the title in either place), of 4.1 (two lags), and -f json, yaml, tsv.
 */

import { parseJson } from "../document/parse-json.ts";
import { parseYaml, toData } from "../document/parse-yaml.ts";
import { tryOr } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import type { FORMAT_RESULTS } from "../results/format-results.ts";
import type { Result } from "../results/result.ts";
import type { RawOutput } from "../state/observation.ts";
import { type AsciiTable, columnName, type Row, readAsciiTables } from "./ascii-table.ts";
import { firstOutputLine } from "./first-output-line.ts";
import type { ParseResult } from "./parser.ts";
import { sanitizeLines } from "./sanitize.ts";

export type PatroniList = Result<(typeof FORMAT_RESULTS)["patronictl"]>;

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
  return { ok: false, reason: `no member table in the output (exit ${raw.exit}): ${quoteFailure(raw)}` };
}

/** Python names the cause in the last line of a traceback. The warning about Consul's service name is printed by healthy calls too. */
function quoteFailure({ stdout, stderr }: RawOutput): string {
  const lines = sanitizeLines(stderr).filter((line) => line.trim() !== "" && !line.includes("as consul service name"));
  const hasTraceback = lines.some((line) => line.startsWith("Traceback "));
  return firstOutputLine({ stdout, stderr: (hasTraceback ? lines.slice(-1) : lines).join("\n") || stderr });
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

// Parses the machine formats of `patronictl list`: -f json, -f yaml, -f tsv. Rows differ in shape: a key exists only if it has a value.

/** The rows, or null if the lines have none of these formats. Skips log lines and a banner above. */
export function readMachineRows(lines: readonly string[]): Row[] | null {
  const said = lines.filter((line) => line.trim() !== "" && !LOG_LINE.test(line));
  const data = said.slice(said.findIndex((line) => BEGINNING.test(line)));
  const first = data[0] ?? "";
  if (first.startsWith("[")) return rowsOf(tryOr(() => parseJson(data.join("\n")), null));
  if (first.startsWith("- ")) return rowsOf(parsedYaml(data.join("\n")));
  if (first.includes("\t")) return tsvRows(data);
  return null;
}

/** How a list begins in JSON, in YAML and as tab-separated values. */
const BEGINNING = /^(?:\[\s*(?:\{\s*(?:"|$)|\]|$)|- (?:\{|[\w ]+:))|(?:^|\t) *Member *\t/i;

/** Python's log format as Patroni configures it: `2023-01-13 14:59:59,465 - WARNING - text`. */
const LOG_LINE = /^\s*\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d\S*\s+(?:-\s*)?[A-Z]+\b/;

/** Every scalar stays text as written. */
function parsedYaml(text: string): unknown {
  const { root, errors } = parseYaml(text, LIMITS.listedYaml, "failsafe");
  return errors.length > 0 ? null : toData(root);
}

function rowsOf(value: unknown): Row[] | null {
  if (!Array.isArray(value)) return null;
  const rows = value.map(rowOf);
  return rows.every((row) => row !== null) ? rows : null;
}

function rowOf(value: unknown): Row | null {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return null;
  const row = new Map(Object.entries(value).map(([key, cell]) => [columnName(key), cellText(cell)]));
  return row.has("member") ? row : null;
}

function cellText(cell: unknown): string {
  if (cell === null || cell === undefined) return "";
  return typeof cell === "object" ? JSON.stringify(cell) : String(cell).trim();
}

function tsvRows(data: readonly string[]): Row[] | null {
  const [header = "", ...lines] = data;
  const columns = header.split("\t").map(columnName);
  if (!isMemberHeader(columns)) return null;
  const rows = lines.map((line) => line.split("\t").map((cell) => cell.trim()));
  if (rows.some((cells) => cells.length > columns.length)) return null;
  // Thousands of columns over thousands of short lines are no table, and would fill the memory.
  if (rows.length * columns.length > data.join().length) return null;
  return rows.map((cells) => new Map(columns.map((column, i) => [column, cells[i] ?? ""])));
}

// Parses one row of a Patroni member list by column name, because columns differ between versions.

export type PatroniMember = PatroniList["members"][number];

function memberOf(row: Row): PatroniMember {
  const text = (column: string) => row.get(column) ?? "";
  return {
    // `patronictl topology` draws its tree in front of the names.
    member: text("member").replace(/^\+\s+/, ""),
    host: text("host"),
    role:
      ROLES.get(
        text("role")
          .toLowerCase()
          .replaceAll(/[\s_]+/g, " "),
      ) ?? "unknown",
    state: text("state"),
    timeline: timelineOf(text("tl")),
    lagMb: readLag(row),
  };
}

/** Whether these are the columns of a member list. One without role or state is not enough. */
function isMemberHeader(columns: readonly string[]): boolean {
  return ["member", "role", "state"].every((column) => columns.includes(column));
}

const ROLES = new Map<string, PatroniMember["role"]>([
  ["leader", "leader"],
  ["replica", "replica"],
  ["sync standby", "sync_standby"],
  ["quorum standby", "quorum_standby"],
  ["standby leader", "standby_leader"],
]);
/** One column up to 4.0; two from 4.1, each after its own position. */
const LAG_COLUMNS = ["lag in mb", "receive lag", "replay lag"];

function timelineOf(cell: string): number | null {
  return /^\d{1,15}$/.test(cell) ? Number(cell) : null;
}

/**
 * Any word in a lag cell means "unknown", whatever the number in the other cell says. Patroni 4.1 also writes that word as the position, and
 * leaves its lag blank. A replay lag alone is enough, because it includes what was not received; a receive lag alone is not.
 */
function readLag(row: Row): number | null | "unknown" {
  const filled = LAG_COLUMNS.map((column) => row.get(column) ?? "").filter((cell) => cell !== "");
  if (row.get("replay lsn") === "unknown" || (row.get("receive lag") && !row.get("replay lag"))) return "unknown";
  if (filled.length === 0) return null;
  if (!filled.every((cell) => /^\d{1,15}(?:\.\d+)?$/.test(cell))) return "unknown";
  return Math.max(...filled.map(Number));
}
