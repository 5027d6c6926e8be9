/**
 * Copies maps for code that never changes its input. Where only the last of a series of results is kept, one copy takes all changes: with a
 * copy for each change, the work on a phase would grow with the square of its nodes.
 */
export type EditMap = <K, V>(map: ReadonlyMap<K, V>) => Map<K, V>;

/** Makes a new copy for each change. */
export const copyAlways: EditMap = (map) => new Map(map);

/** Returns a function that copies a map before its first change, and reuses that copy for every later change. */
export function copyOnce(): EditMap {
  const copies = new Set<unknown>();
  return (map) => {
    if (copies.has(map)) return map as Map<never, never>;
    const copy = new Map(map);
    copies.add(copy);
    return copy;
  };
}
