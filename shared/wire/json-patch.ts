/** Makes and applies JSON Patches (RFC 6902), so that a stream sends only what has changed. Both take linear time. Pure. */

export type JsonPatch = readonly Operation[];

type Operation =
  | { readonly op: "add" | "replace"; readonly path: string; readonly value: unknown }
  | { readonly op: "remove"; readonly path: string };

type Container = Record<string, unknown>;

const isContainer = (value: unknown): value is Container => typeof value === "object" && value !== null;

/** Returns the operations that turn `before` into `after`. Lists are compared by position, because their entries rarely move. */
export function createPatch(before: object, after: object): JsonPatch {
  const patch: Operation[] = [];
  const compare = (was: unknown, now: unknown, path: string): void => {
    if (!isContainer(was) || !isContainer(now) || Array.isArray(was) !== Array.isArray(now)) {
      patch.push({ op: "replace", path, value: now });
      return;
    }
    // The last entry goes first, so that a removal from a list moves no other entry.
    for (const key of Object.keys(was).toReversed())
      if (!Object.hasOwn(now, key)) patch.push({ op: "remove", path: extendPath(path, key) });
    for (const [key, value] of Object.entries(now)) {
      if (!Object.hasOwn(was, key)) patch.push({ op: "add", path: extendPath(path, key), value });
      else if (was[key] !== value) compare(was[key], value, extendPath(path, key));
    }
  };
  compare(before, after, "");
  return patch;
}

const extendPath = (path: string, key: string): string => `${path}/${key.replaceAll("~", "~0").replaceAll("/", "~1")}`;

/** Returns the patched value. `before` stays as it is, and shares what has not changed. Throws TypeError if the patch does not fit. */
export function applyPatch<T extends object>(before: T, patch: JsonPatch): T {
  const copies = new Set<Container>();
  const copy = (value: unknown): Container => {
    if (!isContainer(value)) throw new TypeError("a patch does not fit the state before it");
    if (copies.has(value)) return value;
    const made = (Array.isArray(value) ? [...value] : { ...value }) as Container;
    copies.add(made);
    return made;
  };
  const after = copy(before);
  for (const operation of patch) {
    const keys = operation.path.split("/").slice(1).map(readKey);
    const last = keys.pop() ?? "";
    let parent = after;
    for (const key of keys) {
      const child = copy(parent[key]);
      parent[key] = child;
      parent = child;
    }
    change(parent, last, operation);
  }
  return after as T;
}

function readKey(written: string): string {
  if (written === "__proto__") throw new TypeError("a patch names a prototype");
  return written.replaceAll("~1", "/").replaceAll("~0", "~");
}

function change(parent: Container, key: string, operation: Operation): void {
  if (!Array.isArray(parent) || operation.op === "replace") {
    if (operation.op === "remove") delete parent[key];
    else parent[key] = operation.value;
  } else if (operation.op === "remove") parent.splice(Number(key), 1);
  else parent.splice(Number(key), 0, operation.value);
}
