/**
 * Parses the machine formats of `patronictl list`: -f json, -f yaml, -f tsv. Rows differ in shape: a key exists only if it has a value.
 */
import { parseJson } from "../document/parse-json.ts";
import { parseYaml, toData } from "../document/parse-yaml.ts";
import { LIMITS } from "../limits.ts";
import { columnName, type Row } from "./ascii-table.ts";
import { isMemberHeader } from "./patroni-member.ts";

/** The rows, or null if the lines have none of these formats. Skips log lines and a banner above. */
export function readMachineRows(lines: readonly string[]): Row[] | null {
  const said = lines.filter((line) => line.trim() !== "" && !LOG_LINE.test(line));
  const data = said.slice(said.findIndex((line) => BEGINNING.test(line)));
  const first = data[0] ?? "";
  if (first.startsWith("[")) return rowsOf(parsedJson(data.join("\n")));
  if (first.startsWith("- ")) return rowsOf(parsedYaml(data.join("\n")));
  if (first.includes("\t")) return tsvRows(data);
  return null;
}

/** How a list begins in JSON, in YAML and as tab-separated values. */
const BEGINNING = /^(?:\[\s*(?:\{\s*(?:"|$)|\]|$)|- (?:\{|[\w ]+:))|(?:^|\t) *Member *\t/i;

/** Python's log format as Patroni configures it: `2023-01-13 14:59:59,465 - WARNING - text`. */
const LOG_LINE = /^\s*\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d\S*\s+(?:-\s*)?[A-Z]+\b/;

function parsedJson(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return null;
  }
}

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
