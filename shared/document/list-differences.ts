/** Compares the data of two documents, key by key. Pure. */

/** `before` and `after` are JSON, and empty where the key is absent. */
export interface Difference {
  readonly key: string;
  readonly before: string;
  readonly after: string;
}

/** `ordered`: the keys of the maps in which the order of the entries matters. */
export function listDifferences(before: unknown, after: unknown, ordered: readonly string[], key = ""): Difference[] {
  if (!isMap(before) || !isMap(after)) {
    const texts = { before: JSON.stringify(before) ?? "", after: JSON.stringify(after) ?? "" };
    return texts.before === texts.after ? [] : [{ key, ...texts }];
  }
  const [earlier, later] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  const inner = [...new Set([...earlier.keys(), ...later.keys()])].flatMap((name) =>
    listDifferences(earlier.get(name), later.get(name), ordered, key === "" ? name : `${key}.${name}`),
  );
  if (!ordered.includes(key)) return inner;
  const listCommon = (map: object) => Object.keys(map).filter((name) => earlier.has(name) && later.has(name));
  return [...inner, ...listDifferences(listCommon(before), listCommon(after), [], `${key} (order)`)];
}

const isMap = (value: unknown): value is object => typeof value === "object" && value !== null && !Array.isArray(value);
