/**
 * Parses tables drawn with `+---+` rules whose header may have several lines, as printed by memsqlctl, sdb-admin and the SQL client.
 */
import { cellsOf, extendRow } from "../../../parsers/ascii-table.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import { sanitizeLines } from "../../../parsers/sanitize.ts";
import { squashed } from "./words.ts";

/** Normalised column name -> trimmed text of the cell. */
export type TableRow = ReadonlyMap<string, string>;

/**
 * The rows of the one table with the column `key`; null if there is none. Skips text outside of tables. A table without its closing rule, a
 * row of another width, and two such tables are errors: an incomplete list does not tell who is missing. `ownColumn`: a row
 * with a value there stands for itself even without a key.
 */
export function readRuledTable(text: string, key: string, ownColumn = key): ParseResult<TableRow[]> | null {
  const tables = tablesIn(text).filter(({ columns }) => columns.includes(key));
  const [table] = tables;
  if (table === undefined) return null;
  if (tables.length > 1) return { ok: false, reason: `it printed ${tables.length} lists, where one was expected` };
  if (!table.closed) return { ok: false, reason: "the table is cut off: its bottom border is missing" };
  const rows: Map<string, string>[] = [];
  for (const cells of table.body) {
    if (cells.length !== table.columns.length)
      return { ok: false, reason: `a row has ${cells.length} cells where the header has ${table.columns.length}` };
    const above = rows.at(-1);
    // Any other row without a key continues the row above: one of its cells has several lines.
    if (above && [key, ownColumn].every((column) => !cells[table.columns.indexOf(column)]))
      extendRow(above, table.columns, cells);
    else rows.push(new Map(table.columns.map((column, i) => [column, cells[i] ?? ""])));
  }
  return { ok: true, value: rows };
}

interface Table {
  readonly columns: readonly string[];
  readonly body: readonly (readonly string[])[];
  readonly closed: boolean;
}

/** Rule, header lines, rule, rows, rule. Skips rules between rows. */
function tablesIn(text: string): Table[] {
  const tables: Table[] = [];
  let block: string[] = [];
  for (const untrimmed of [...sanitizeLines(text), ""]) {
    const line = untrimmed.trim();
    if (RULE.test(line) || line.startsWith("|")) block.push(line);
    else {
      const table = tableOf(block);
      if (table) tables.push(table);
      block = [];
    }
  }
  return tables;
}

const RULE = /^\+[-+=]*\+$/;

function tableOf(block: readonly string[]): Table | null {
  const first = block.findIndex((line) => RULE.test(line));
  const second = block.findIndex((line, at) => at > first && RULE.test(line));
  if (first < 0 || second < 0) return null;
  const columns = columnsOf(block.slice(first + 1, second));
  const below = block.slice(second + 1);
  const body = below.filter((line) => !RULE.test(line)).map(cellsOf);
  return { columns, body, closed: body.length === 0 || RULE.test(below.at(-1) ?? "") };
}

/** As many as the header's first line has; their names go on in the lines below it. */
function columnsOf(header: readonly string[]): string[] {
  const names = cellsOf(header[0] ?? "").map(() => "");
  for (const line of header) for (const [i, cell] of cellsOf(line).slice(0, names.length).entries()) names[i] += cell;
  return names.map(squashed);
}
