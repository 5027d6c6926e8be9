/**
 * Parses `memsqlctl list-nodes` and `sdb-admin list-nodes`, with --json or as a table. Source: docs.singlestore.com, list-nodes and
 * describe-node; the spelling of recovery states besides Online varies.
 */

import { firstOutputLine } from "../../../parsers/first-output-line.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import { sanitizeLines } from "../../../parsers/sanitize.ts";
import type { Result } from "../../../results/result.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";
import { jsonRows } from "./json-rows.ts";
import { readRuledTable } from "./ruled-table.ts";
import { squashed, textOf } from "./words.ts";

type ListedNode = NodeList["nodes"][number];

export type NodeList = Result<(typeof formats)["memsql-nodes"]>;

/** The complete list, or why there is none: an unreachable host makes the tool fail, and an incomplete list is unusable. */
export function readAllNodes(raw: RawOutput): ParseResult<NodeList> {
  if (raw.exit !== 0) return { ok: false, reason: `it exited with ${raw.exit}: ${firstOutputLine(raw)}` };
  const json = jsonRows(raw.stdout, "nodes");
  // A node that has lost its data folder has no MemSQL ID, but still its port.
  const read = json?.ok
    ? { ok: true as const, value: json.value.map((row) => new Map(Object.entries(row).map(byWord))) }
    : (json ?? readRuledTable(raw.stdout, "memsqlid", "port"));
  if (read === null)
    return saysNone(raw.stdout)
      ? { ok: true, value: { nodes: [] } }
      : { ok: false, reason: `no list of nodes in the output: ${firstOutputLine(raw)}` };
  if (!read.ok) return read;
  return { ok: true, value: { nodes: read.value.filter((cells) => !isSummary(cells)).map(nodeOf) } };
}

/** For definitions that would take an empty id for the beginning of every other. */
export function readNodes(raw: RawOutput): ParseResult<NodeList> {
  const all = readAllNodes(raw);
  return all.ok ? { ok: true, value: { nodes: all.value.nodes.filter(({ id }) => id !== "") } } : all;
}

type Cells = ReadonlyMap<string, unknown>;

const byWord = ([key, cell]: [string, unknown]): [string, unknown] => [squashed(key), cell];

const saysNone = (stdout: string) => sanitizeLines(stdout).some((line) => /^\W*no nodes found\W*$/i.test(line));

/** The table's last row, an entry of an interactive menu. */
const isSummary = (cells: Cells) => squashed(textOf(cells.get("memsqlid")) ?? "") === "allnodes";

function nodeOf(cells: Cells): ListedNode {
  const word = <T>(column: string, words: ReadonlyMap<string, T>) =>
    words.get(squashed(textOf(cells.get(column)) ?? "")) ?? ("unknown" as const);
  return {
    id: textOf(cells.get("memsqlid")) ?? "",
    role: word("role", ROLES),
    host: textOf(cells.get("host")),
    port: portOf(textOf(cells.get("port"))),
    process: word("processstate", PROCESS_STATES),
    connectable: truth(cells.get("isconnectable") ?? cells.get("connectable")),
    recovery: word("recoverystate", RECOVERY_STATES),
  };
}

const ROLES = new Map<string, ListedNode["role"]>([
  ["master", "master"],
  ["masteraggregator", "master"],
  ["aggregator", "aggregator"],
  ["childaggregator", "aggregator"],
  ["leaf", "leaf"],
]);
const PROCESS_STATES = new Map<string, ListedNode["process"]>([
  ["running", "running"],
  ["stopped", "stopped"],
]);
const RECOVERY_STATES = new Map<string, ListedNode["recovery"]>([
  ["online", "online"],
  ["recovering", "recovering"],
  ["recoveryfailed", "recovery_failed"],
]);

function portOf(text: string | null): number | null {
  if (text === null || !/^\d{1,5}$/.test(text)) return null;
  const port = Number(text);
  return port >= 1 && port <= 65535 ? port : null;
}

function truth(cell: unknown): boolean | null {
  if (typeof cell === "boolean") return cell;
  const word = squashed(textOf(cell) ?? "");
  if (word === "true") return true;
  return word === "false" ? false : null;
}
