/**
 * Big clusters on a screen: nodes that say the same share a row, and exceptions keep their own. `-o json` has every node.
 */

import { shortList } from "../../../cluster/run/model/truncate-evidence.ts";

/** A longer table is not read row by row. */
export const MAX_ROWS = 40;
/** A group of as few is listed: it is an exception. */
const FEW = 3;

/** Each group is one row, in the order of its first member. */
export function alike<T>(all: readonly T[], key: (one: T) => string): (readonly T[])[] {
  if (all.length <= MAX_ROWS) return all.map((one) => [one]);
  const groups = [...Map.groupBy(all, key).values()];
  return groups.flatMap((group) => (group.length > FEW ? [group] : group.map((one) => [one])));
}

/** "l-001", "l-001 and 997 others". */
export const nameOfGroup = ([first = "", ...others]: readonly string[]): string =>
  others.length === 0 ? first : `${first} and ${others.length} other${others.length === 1 ? "" : "s"}`;

/** "a has X" and "b has X" become "each of a, b has X". Texts that begin with no node's name stay as they are. */
export function mergeFindings(texts: readonly string[], nodes: readonly string[]): string[] {
  const known = new Set(nodes);
  const findings = texts.map((text) => {
    const [node = ""] = text.split(" ", 1);
    return { text, node, says: known.has(node) ? text.slice(node.length) : null };
  });
  return [...Map.groupBy(findings, ({ says }, i) => says ?? i)].map(([says, group]) =>
    group.length === 1 ? (group[0]?.text ?? "") : `each of ${shortList(group.map(({ node }) => node))}${says}`,
  );
}
