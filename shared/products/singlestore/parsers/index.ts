/** The parsers for the output of SingleStore's own tools. */

import type { ParsersOf } from "../../../parsers/parser.ts";
import type { formats } from "../results.ts";
import { readDatabases } from "./databases.ts";
import { readRows } from "./json-rows.ts";
import { readAllNodes, readNodes } from "./nodes.ts";
import { readNumbers } from "./numbers.ts";

export const readers: ParsersOf<typeof formats> = {
  "memsql-nodes": readNodes,
  "memsql-all-nodes": readAllNodes,
  "memsql-numbers": readNumbers,
  "memsql-databases": readDatabases,
  "memsql-rows": readRows,
};
