/** The parsers for the output of Ocient's own tools. */

import type { ParsersOf } from "../../../parsers/parser.ts";
import type { formats } from "../results.ts";
import { readAges } from "./ages.ts";
import { readQueries } from "./queries.ts";
import { readRights } from "./rights.ts";
import { readRows } from "./rows.ts";

export const readers: ParsersOf<typeof formats> = {
  "ps-ages": readAges,
  "pyocient-queries": readQueries,
  "pyocient-rights": readRights,
  "pyocient-rows": readRows,
};
