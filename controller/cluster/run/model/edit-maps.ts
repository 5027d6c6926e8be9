/**
 * Copies of maps for code that never changes its input. Where only the last of a series of results is kept, one copy takes all changes: with
 * a copy for each, the work on a phase would grow with the square of its nodes.
 */
export type EditMap = <K, V>(map: ReadonlyMap<K, V>) => Map<K, V>;

/** A new copy for each change. */
export const copyAlways: EditMap = (map) => new Map(map);

/** Copies a map before its first change, and returns that copy for every later one. */
export function copyOnce(): EditMap {
  const copies = new Set<unknown>();
  return (map) => {
    if (copies.has(map)) return map as Map<never, never>;
    const copy = new Map(map);
    copies.add(copy);
    return copy;
  };
}
