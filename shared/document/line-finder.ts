/** Finds the line of any part of a YAML document. Each map is searched once, so that a thousand errors cost no more than one. */
import { memoizeLast } from "../memoize-last.ts";
import type { YamlNode } from "./compose-yaml.ts";
import { listEntries } from "./parse-yaml.ts";

/** Position of the value at this path, or of its nearest parent if it is missing. */
export function findPosition(root: YamlNode, path: readonly PropertyKey[]): number {
  let [node, at] = [root, root.at];
  for (const part of path) {
    const item = node.kind === "list" ? node.items[Number(part)] : undefined;
    const [, value = item, key = item] = indexEntries(node).get(String(part)) ?? [];
    if (!value || !key) break;
    [node, at] = [value, key.at];
  }
  return at;
}

/** The first of equal keys. */
const indexEntries = memoizeLast(
  (map: YamlNode) => new Map([...listEntries(map)].reverse().map((entry) => [entry[0], entry])),
);

const BLOCK = 1024;

/** Returns the line, from 1, of a position. Keeps one number for each block of text: a capture may have millions of lines. */
export function createLineCounter(text: string): (at: number) => number {
  const firstLines = [1];
  const countFrom = (block: number, end: number): number => {
    let line = firstLines[block] ?? 1;
    for (let i = block * BLOCK; i < end; i += 1) if (text[i] === "\n") line += 1;
    return line;
  };
  return (at) => {
    for (let next = firstLines.length; next * BLOCK <= at; next += 1)
      firstLines.push(countFrom(next - 1, next * BLOCK));
    return countFrom(Math.floor(at / BLOCK), at);
  };
}
