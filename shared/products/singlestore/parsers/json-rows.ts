/**
 * Finds the rows of a JSON result: `{"rows": [...]}` from `memsqlctl query --json`, or a bare array. Skips the tool's other lines.
 */

import { firstOutputLine } from "../../../parsers/first-output-line.ts";
import { jsonInText } from "../../../parsers/json.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import { type DataRow, dataRows } from "../../../parsers/rows.ts";
import type { Result } from "../../../results/result.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";

/** Null if there is no JSON in the output. `key` holds the rows; the tool writes null for an empty list. */
export function jsonRows(stdout: string, key: string): ParseResult<DataRow[]> | null {
  const { values, broken } = jsonInText(stdout);
  if (broken) return { ok: false, reason: "its output is cut off, or is not valid JSON" };
  if (values.length === 0) return null;
  if (values.length > 1)
    return { ok: false, reason: `it printed ${values.length} JSON values, where one was expected` };
  const list = listIn(values[0], key);
  const rows = list === null ? null : dataRows(list);
  return rows === null ? { ok: false, reason: `its JSON has no list of ${key}` } : { ok: true, value: rows };
}

function listIn(value: unknown, key: string): readonly unknown[] | null {
  if (Array.isArray(value)) return value;
  if (typeof value !== "object" || value === null) return null;
  const field = Object.entries(value).find(([name]) => name.toLowerCase() === key);
  if (field === undefined) return null;
  if (field[1] === null) return [];
  return Array.isArray(field[1]) ? field[1] : null;
}

// Parses `memsqlctl query --json`.

type Rows = Result<(typeof formats)["memsql-rows"]>;

export function readRows(raw: RawOutput): ParseResult<Rows> {
  if (raw.exit !== 0) return { ok: false, reason: `it exited with ${raw.exit}: ${firstOutputLine(raw)}` };
  const read = jsonRows(raw.stdout, "rows");
  if (read === null) return { ok: false, reason: `no rows in the output: ${firstOutputLine(raw)}` };
  return read.ok ? { ok: true, value: { rows: read.value } } : read;
}
