/**
 * Parses find's listing of marker files under RABBITMQ_MNESIA_BASE, one `SECONDS NODE/FILE` per line. A node rewrites `rabbit_serial` at every
 * boot, with Mnesia and with Khepri; `rabbitmqctl force_boot` creates `force_load`.
 */
import type { ParseResult } from "../../../parsers/parser.ts";
import { sanitizeLines } from "../../../parsers/sanitize.ts";
import type { RawOutput } from "../../../state/observation.ts";

export interface NodeFolder {
  readonly name: string;
  /** When a node last booted from it, in seconds by its host's clock. */
  readonly booted: number;
  readonly forced: boolean;
}

const LINE = /^(\d{1,12})(?:\.\d+)? ([^/]+)\/(rabbit_serial|force_load)$/;

/** The most recently used folder comes first: a renamed node leaves its old one behind. */
export function readFolders({ exit, stdout, stderr }: RawOutput): ParseResult<{ nodes: readonly NodeFolder[] }> {
  const lines = listLines(stdout);
  if (exit !== 0) {
    const [error = "nothing printed", ...more] = listLines(stderr);
    const isMissing = exit === 1 && lines.length + more.length === 0 && error.endsWith(": No such file or directory");
    return isMissing ? { ok: true, value: { nodes: [] } } : { ok: false, reason: `it exited with ${exit}: ${error}` };
  }
  const boots = new Map<string, number>();
  const forced = new Set<string>();
  for (const line of lines) {
    const [, seconds, name, file] = LINE.exec(line) ?? [];
    if (name === undefined) return { ok: false, reason: `unexpected line: ${line.slice(0, 200)}` };
    if (file === "force_load") forced.add(name);
    else boots.set(name, Number(seconds));
  }
  const nodes = [...boots].map(([name, booted]) => ({ name, booted, forced: forced.has(name) }));
  return { ok: true, value: { nodes: nodes.sort((a, b) => b.booted - a.booted) } };
}

const listLines = (text: string): string[] =>
  sanitizeLines(text)
    .map((line) => line.trim())
    .filter((line) => line !== "");
