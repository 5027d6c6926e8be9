/**
 * Parses `SHOW DATABASES EXTENDED`, the databases of one node: from `memsqlctl query --json`, or from the SQL client as batch output (tabs,
 * with header line) or as a table. Source: docs.singlestore.com, database states.
 */

import { firstOutputLine } from "../../../parsers/first-output-line.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import { sanitizeLines } from "../../../parsers/sanitize.ts";
import type { Result } from "../../../results/result.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";
import { jsonRows } from "./json-rows.ts";
import { readRuledTable } from "./ruled-table.ts";
import { DATABASE_STATES, squashed, textOf } from "./words.ts";

type ListedDatabase = DatabaseList["databases"][number];

export type DatabaseList = Result<(typeof formats)["memsql-databases"]>;

export function readDatabases(raw: RawOutput): ParseResult<DatabaseList> {
  if (raw.exit !== 0) return { ok: false, reason: `it exited with ${raw.exit}: ${firstOutputLine(raw)}` };
  const read = cellsOf(raw.stdout);
  if (read === null) return { ok: false, reason: `no list of databases in the output: ${firstOutputLine(raw)}` };
  if (!read.ok) return read;
  return { ok: true, value: { databases: read.value.map(databaseOf) } };
}

type Cells = ReadonlyMap<string, unknown>;

/** Null if the output has none of the formats. */
function cellsOf(stdout: string): ParseResult<Cells[]> | null {
  const json = jsonRows(stdout, "rows");
  if (json?.ok)
    return {
      ok: true,
      value: json.value.map((row) => new Map(Object.entries(row).map(([key, cell]) => [squashed(key), cell]))),
    };
  return json ?? readRuledTable(stdout, "database") ?? tabbed(stdout);
}

/** Reads from the header line on. Every line below it must have a cell for each column; a truncated one does not. */
function tabbed(stdout: string): ParseResult<Cells[]> | null {
  const lines = sanitizeLines(stdout).map((line) => line.split("\t"));
  const begin = lines.findIndex((cells) => cells.length > 1 && cells.some((cell) => squashed(cell) === "database"));
  if (begin < 0) return null;
  const columns = (lines[begin] ?? []).map(squashed);
  const rows = lines.slice(begin + 1).filter((cells) => cells.some((cell) => cell.trim() !== ""));
  const odd = rows.find((cells) => cells.length !== columns.length);
  if (odd) return { ok: false, reason: `a row has ${odd.length} cells where the header has ${columns.length}` };
  return { ok: true, value: rows.map((cells) => new Map(columns.map((column, i) => [column, cells[i]]))) };
}

function databaseOf(cells: Cells): ListedDatabase {
  const name = textOf(cells.get("database") ?? cells.get("databasename"));
  // Such a row holds up every gate that waits for all databases, and hides no other row.
  if (name === null) return { name: "(no name)", role: null, state: "unknown" };
  const role = textOf(cells.get("role"));
  const state = squashed(textOf(cells.get("state")) ?? "");
  return {
    name,
    role: role === null ? null : (ROLES.get(squashed(role).replace(/^a?sync/, "")) ?? "unknown"),
    state: DATABASE_STATES.find((known) => known === state) ?? RENAMED_STATES.get(state) ?? "unknown",
  };
}

const ROLES = new Map<string, NonNullable<ListedDatabase["role"]>>([
  ["master", "master"],
  ["replica", "replica"],
  ["slave", "replica"],
  ["reference", "reference"],
  ["orphan", "orphan"],
]);
const RENAMED_STATES = new Map<string, ListedDatabase["state"]>([
  ["transitioning", "transition"],
  ["replicationpaused", "replication-paused"],
]);
