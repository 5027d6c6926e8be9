/** The lines of all values of a document, in a form that is cheap to send to another thread. Pure. */
import type { YamlNode } from "./compose-yaml.ts";
import { listEntries } from "./parse-yaml.ts";

/** One row for each value, each before those within it. The first row is the document. */
export interface LineIndex {
  /** Its key, or its position in a list. */
  readonly keys: (string | number)[];
  readonly lines: number[];
  /** The first row after those within it. */
  readonly ends: number[];
}

export function buildLineIndex(root: YamlNode, lineAt: (at: number) => number): LineIndex {
  const index: LineIndex = { keys: [], lines: [], ends: [] };
  const add = (key: string | number, at: number, node: YamlNode): void => {
    const row = index.keys.push(key) - 1;
    index.lines.push(lineAt(at));
    index.ends.push(0);
    if (node.kind === "list") for (const [i, item] of node.items.entries()) add(i, item.at, item);
    for (const [name, value, nameNode] of listEntries(node)) add(name, nameNode.at, value);
    index.ends[row] = index.keys.length;
  };
  add("", root.at, root);
  return index;
}

/** Line, from 1, of the value at this path, or of its nearest parent if it is missing. */
export function findLine({ keys, lines, ends }: LineIndex, path: readonly PropertyKey[]): number {
  let row = 0;
  for (const part of path) {
    const end = ends[row] ?? 0;
    let inner = row + 1;
    while (inner < end && String(keys[inner]) !== String(part)) inner = ends[inner] ?? end;
    if (inner >= end) break;
    row = inner;
  }
  return lines[row] ?? 1;
}
