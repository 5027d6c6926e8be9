/** Shortens evidence and lists of names so that they fit into a sentence. The node's own line shows all of its evidence. Pure. */

import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { shortenText, splitItems } from "../../../../shared/shorten-text.ts";
import { formatCount } from "../../../../shared/text.ts";

/** A list with more items than this is shortened or replaced by counts. */
const MAX_ITEMS = 3;
/** Evidence is cut at this length, because nobody reads a longer sentence. */
const MAX_CHARACTERS = 160;

/** "a RUNNING, b RUNNING, c RUNNING, d STOPPING" becomes "3 RUNNING, 1 STOPPING"; other long lists keep their first items. */
export const truncateEvidence = memoizeLast((evidence: readonly string[]): string => {
  const text = evidence
    .filter((part) => part !== "")
    .map(shortened)
    .join(", ");
  return shortenText(text, MAX_CHARACTERS);
});

function shortened(part: string): string {
  const items = splitItems(part);
  if (items.length <= MAX_ITEMS) return part;
  const states = items.flatMap((item) => STATE.exec(item)?.[1] ?? []);
  if (states.length === items.length) return counted(states);
  return `${items.slice(0, MAX_ITEMS).join(", ")} and ${items.length - MAX_ITEMS} more`;
}

/** Matches a name and its state, as service managers print them. */
const STATE = /^\S+ ([A-Z]{2,})$/;

function counted(states: readonly string[]): string {
  const groups = [...Map.groupBy(states, (state) => state)].toSorted(([, a], [, b]) => b.length - a.length);
  const [[state = "", first = []] = [], ...rest] = groups;
  return [
    `${formatCount(first.length, "service")} ${state}`,
    ...rest.map(([name, all]) => `${all.length} ${name}`),
  ].join(", ");
}

/** A list with more names than this is shortened. Where each name matters, it has a line of its own next to the sentence. */
const MAX_LISTED = 12;
/** How many names a shortened list keeps. */
const FIRST_LISTED = 2;

/** Joins names as "a, b, c". A long list keeps only its first names: "a, b and 998 others". */
export function shortList(names: readonly string[], separator = ", "): string {
  if (names.length <= MAX_LISTED) return names.join(separator);
  return `${names.slice(0, FIRST_LISTED).join(separator)} and ${names.length - FIRST_LISTED} others`;
}

/** Joins names as "a", "a and b" or "a, b and c". A long list keeps only its first names. */
export function listed(names: readonly string[]): string {
  if (names.length > MAX_LISTED) return shortList(names);
  return names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}
