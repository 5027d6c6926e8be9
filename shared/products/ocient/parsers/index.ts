/** The parsers for the output of Ocient's own tools. */

import type { Parser } from "../../../parsers/parser.ts";
import { readAges } from "./ages.ts";
import { readQueries } from "./queries.ts";
import { readRights } from "./rights.ts";
import { readRows } from "./rows.ts";

export const readers: Readonly<Record<string, Parser>> = {
  "ps-ages": readAges,
  "pyocient-queries": readQueries,
  "pyocient-rights": readRights,
  "pyocient-rows": readRows,
};
