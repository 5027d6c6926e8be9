/**
 * Parses find's listing of marker files under RABBITMQ_MNESIA_BASE, one `SECONDS NODE/FILE` per line. A node rewrites `rabbit_serial` at every
 * boot, with Mnesia and with Khepri; `rabbitmqctl force_boot` creates `force_load`.
 */

import type { ParseResult } from "../../../parsers/parser.ts";
import { listLines } from "../../../parsers/sanitize.ts";
import type { Result } from "../../../results/result.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";

export type NodeFolder = Result<(typeof formats)["rabbitmq-folders"]>["nodes"][number];

const NEVER = -1;
const LINE = /^(\d{1,12})(?:\.\d+)? ([^/]+)(?:\/(.+))?$/;

/** The most recently used folder comes first: a renamed node leaves its old one behind. */
export function readFolders({ exit, stdout, stderr }: RawOutput): ParseResult<{ nodes: readonly NodeFolder[] }> {
  const lines = listLines(stdout);
  if (exit !== 0) {
    const [error = "nothing printed", ...more] = listLines(stderr);
    const isMissing = exit === 1 && lines.length + more.length === 0 && error.endsWith(": No such file or directory");
    return isMissing ? { ok: true, value: { nodes: [] } } : { ok: false, reason: `it exited with ${exit}: ${error}` };
  }
  const folders = new Map<string, { name: string; booted: number; forced: boolean; stores: string[] }>();
  const isListing = lines.some((line) => LINE.test(line));
  for (const line of lines) {
    const [, seconds, name, file = ""] = LINE.exec(line) ?? [];
    if (!name && !isListing) return { ok: false, reason: `unexpected line: ${line.slice(0, 200)}` };
    // A stray folder may have a line break in its name.
    if (!name) continue;
    const folder = folders.get(name) ?? { name, booted: NEVER, forced: false, stores: [] };
    folders.set(name, folder);
    if (file === "rabbit_serial") folder.booted = Number(seconds);
    if (file === "force_load") folder.forced = true;
    if (file.startsWith("coordination/")) folder.stores.push(file.slice(file.lastIndexOf("/") + 1));
  }
  const nodes = [...folders.values()].filter(({ booted }) => booted !== NEVER);
  return { ok: true, value: { nodes: nodes.sort((a, b) => b.booted - a.booted) } };
}
