/**
 * Suggests what somebody most likely meant by a name that does not exist. Pure.
 */

/** One letter in this many may be wrong, but always at least one. Beyond that it is another word, and a suggestion only confuses. */
const LETTERS_PER_EDIT = 3;

/** No name has more letters. */
const LONGEST = 100;

/** Names listed in one message. A cluster may have thousands. */
const MAX_LISTED = 100;

export const listNames = (names: readonly string[]): string =>
  names.slice(0, MAX_LISTED).join(", ") + (names.length > MAX_LISTED ? ", ..." : "");

/** Enough of a text to find it. */
export const shorten = (text: string): string => (text.length > LONGEST ? `${text.slice(0, LONGEST)}...` : text);

/** The names nearest to the typed one, all equally near; empty if there are none. */
export function nearest(typed: string, names: Iterable<string>): string[] {
  if (typed.length > LONGEST) return [];
  const word = typed.toLowerCase();
  const ranked = [...new Set(names)].map((name) => ({ name, edits: editsBetween(word, name.toLowerCase()) }));
  const max = Math.max(1, Math.floor(word.length / LETTERS_PER_EDIT));
  const near = ranked.filter(({ name, edits }) => edits <= max && edits < name.length);
  const fewest = Math.min(...near.map(({ edits }) => edits));
  return near.filter(({ edits }) => edits === fewest).map(({ name }) => name);
}

/** What to write instead: the nearest name first, then all others. */
export function oneOf(typed: string, names: readonly string[], none = "none"): string {
  const similar = nearest(typed, names);
  const near =
    similar.length > 0 ? similar : names.filter((name) => name.split("-").includes(typed.toLowerCase())).slice(0, 3);
  const guess = near.length > 0 ? `did you mean ${near.join(" or ")}? ` : "";
  return `${guess}one of: ${listNames(names) || none}`;
}

/** Letters added, left out, changed, or swapped with their neighbour (optimal string alignment). */
function editsBetween(a: string, b: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const changed = (last[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const swapped = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? (beforeLast[j - 2] ?? Infinity) + 1 : Infinity;
      row.push(Math.min((last[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1, changed, swapped));
    }
    beforeLast = last;
    last = row;
  }
  return last[b.length] ?? 0;
}
