/**
 * Sets of numbered transactions from several sources, written as GTID sets are: `a:1-5:8,b:1-3:tag:1`. A word among the ranges is a tag,
 * which begins a sequence of its own. Numbers are exact. Pure.
 */
import { LIMITS } from "../../limits.ts";

type Range = [first: bigint, last: bigint];
/** By sequence: ranges in ascending order that neither overlap nor touch. */
export type RangeSet = ReadonlyMap<string, readonly Readonly<Range>[]>;

const SOURCE = /^[\w.-]{1,128}$/;
const TAG = /^[a-z_]\w{0,31}$/;
const RANGE = /^(\d{1,20})(?:-(\d{1,20}))?$/;

/** Null if the text is no such set. Sources may repeat, so two sets joined with a comma are their union. Case is ignored. */
export function parseRangeSet(text: string): RangeSet | null {
  if (text.length > LIMITS.rangeSetCharacters) return null;
  const found = new Map<string, Range[]>();
  for (const entry of text.toLowerCase().split(",")) {
    if (entry.trim() === "") continue;
    const [source = "", ...words] = entry.trim().split(":");
    if (!SOURCE.test(source) || !RANGE.test(words.at(-1) ?? "")) return null;
    let sequence = source;
    for (const word of words) {
      if (TAG.test(word)) {
        sequence = `${source}:${word}`;
        continue;
      }
      const [, first, last = first] = RANGE.exec(word) ?? [];
      if (first === undefined || last === undefined || BigInt(first) > BigInt(last)) return null;
      const ranges = found.get(sequence) ?? [];
      ranges.push([BigInt(first), BigInt(last)]);
      found.set(sequence, ranges);
    }
  }
  return new Map([...found].map(([sequence, ranges]) => [sequence, mergeRanges(ranges)]));
}

function mergeRanges(ranges: readonly Range[]): Range[] {
  const merged: Range[] = [];
  for (const [first, last] of ranges.toSorted(([a], [b]) => Number(a - b))) {
    const previous = merged.at(-1);
    if (!previous || first > previous[1] + 1n) merged.push([first, last]);
    else if (last > previous[1]) previous[1] = last;
  }
  return merged;
}

/** What `mine` contains and `theirs` lacks. */
export function subtractSet(mine: RangeSet, theirs: RangeSet): RangeSet {
  const difference = new Map<string, Range[]>();
  for (const [sequence, ranges] of mine) {
    const cuts = theirs.get(sequence) ?? [];
    const left: Range[] = [];
    let at = 0;
    for (let [first, last] of ranges) {
      for (let cut = cuts[at]; cut && cut[0] <= last; cut = cuts[++at]) {
        if (cut[0] > first) left.push([first, cut[0] - 1n]);
        if (cut[1] >= first) first = cut[1] + 1n;
        // It may cover the next range too.
        if (cut[1] > last) break;
      }
      if (first <= last) left.push([first, last]);
    }
    if (left.length > 0) difference.set(sequence, left);
  }
  return difference;
}

export const countSet = (set: RangeSet): bigint =>
  [...set.values()].flat().reduce((sum, [first, last]) => sum + last - first + 1n, 0n);

/** Equal sets yield the same text. */
export function formatSet(set: RangeSet): string {
  const formatRange = ([first, last]: Readonly<Range>) => (first === last ? `${first}` : `${first}-${last}`);
  return [...set]
    .map(([sequence, ranges]) => `${sequence}:${ranges.map(formatRange).join(":")}`)
    .sort()
    .join(",");
}
