/**
 * Parses `pyocient ... -f json`: arrays of rows, one per block (30000 rows by default), with server warnings before and, depending on
 * options, statistics after them. Source: the command's own source (PyPI package pyocient).
 */

import { firstOutputLine } from "../../../parsers/first-output-line.ts";
import { jsonInText } from "../../../parsers/json.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import { dataRows } from "../../../parsers/rows.ts";
import { listLines } from "../../../parsers/sanitize.ts";
import type { Result } from "../../../results/result.ts";
import { shortenText } from "../../../shorten-text.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";

export type Rows = Result<(typeof formats)["pyocient-rows"]>;

/**
 * All rows, or why there are none. Zero rows print nothing at all, and the server's warnings are plain text on stdout, without a prefix.
 * The exit code covers only the last statement, and a failing socket is reported on stdout, so anything that looks like an error counts.
 */
export function readRows(raw: RawOutput): ParseResult<Rows> {
  if (raw.exit !== 0) {
    const said = firstOutputLine(raw);
    const reason = `pyocient exited with ${meaning(raw.exit)}: ${said}`;
    return /authenticat|password|login failed/i.test(said) ? { ok: false, reason, code: "login-refused" } : no(reason);
  }
  const { values, rest, broken } = jsonInText(raw.stdout);
  const around = listLines(rest).filter((line) => !TRAILER.test(line));
  const error = [...around, ...listLines(raw.stderr)].find((line) => ERROR.test(line));
  if (error !== undefined) return no(`pyocient says: ${shortenText(error, 200)}`);
  if (broken) return no("the rows are cut off");
  if (values.length === 0) {
    if (around.some((line) => ROWS_BEGIN.test(line))) return no("the rows are cut off");
    const said = [
      ...around.filter((line) => NO_RESULT_SET.test(line)),
      ...listLines(raw.stderr).filter((line) => !/warning/i.test(line)),
    ];
    return said[0] === undefined
      ? { ok: true, value: { rows: [] } }
      : no(`no rows in the output: ${firstOutputLine(raw)}`);
  }
  const rows = values.every(Array.isArray) ? dataRows(values.flat()) : null;
  return rows === null ? no("its output is not a JSON list of rows") : { ok: true, value: { rows } };
}

/** Printed on stdout below the rows with options -u and -t. */
const TRAILER = /^(?:Query UUID:|Execution time:)/;
/** The beginning of an array of rows, which no warning of the server has. */
const ROWS_BEGIN = /^\s*\[\s*(?:\{|$)/;
/** The answer to a statement that returns no result set. */
const NO_RESULT_SET = /^(?:OK$|Modified )/;
/** `I/O Error: ...`, `Error: ...`. Text of a row is never on its own line. */
const ERROR = /^(?:\S+ )?error:/i;

/** sysexits.h, as the command uses it. */
const EXITS = new Map([
  [64, "a usage error"],
  [65, "an SQL or login error"],
  [69, "no connection"],
  [71, "an operating system error"],
  [74, "an I/O error"],
]);

function meaning(exit: number): string {
  const word = EXITS.get(exit);
  return word === undefined ? String(exit) : `${exit}, ${word}`;
}

const no = (reason: string): ParseResult<never> => ({ ok: false, reason });
