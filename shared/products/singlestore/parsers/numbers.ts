/**
 * Parses the cluster's numbers for the nodes of a host (`NodeId` in SHOW LEAVES) from `list-nodes --json`. Tables have no such column.
 * Source: docs.singlestore.com, list-nodes.
 */

import { firstOutputLine } from "../../../parsers/first-output-line.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import type { Result } from "../../../results/result.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";
import { jsonRows } from "./json-rows.ts";
import { squashed, textOf } from "./words.ts";

export type NodeNumbers = Result<(typeof formats)["memsql-numbers"]>;

/** A node without its MemSQL ID is left out. */
export function readNumbers(raw: RawOutput): ParseResult<NodeNumbers> {
  if (raw.exit !== 0) return { ok: false, reason: `it exited with ${raw.exit}: ${firstOutputLine(raw)}` };
  const json = jsonRows(raw.stdout, "nodes");
  if (json === null)
    return { ok: false, reason: `no JSON in the output, and only JSON has the node IDs: ${firstOutputLine(raw)}` };
  if (!json.ok) return json;
  const numbers = json.value.flatMap((row) => {
    const cells = new Map(Object.entries(row).map(([key, cell]) => [squashed(key), textOf(cell)]));
    const id = cells.get("memsqlid") ?? null;
    const port = Number(cells.get("port") ?? Number.NaN);
    const number = cells.get("nodeid") ?? null;
    return id === null
      ? []
      : [{ id, port: Number.isInteger(port) ? port : null, number: isNumber(number) ? number : null }];
  });
  return { ok: true, value: { numbers } };
}

const isNumber = (text: string | null) => text !== null && /^[1-9]\d*$/.test(text);
