import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";

const TYPE_IMPORT = /^(?:import|export) type \{[^;]*;/gm;

/** Path -> text of the given files, the files in the given folders, and every module that they load or name by a relative path. */
export function readWithImports(root, paths) {
  const texts = new Map();
  const found = new Set(paths);
  for (const path of found) {
    const stat = statSync(join(root, path), { throwIfNoEntry: false });
    if (stat?.isDirectory()) for (const name of readdirSync(join(root, path))) found.add(join(path, name));
    if (!stat?.isFile()) continue;
    const text = readFileSync(join(root, path), "utf8");
    texts.set(path, text);
    for (const [, named] of text.replace(TYPE_IMPORT, "").matchAll(/"(\.\.?\/[^"\n]+\.ts)"/g))
      found.add(join(dirname(path), named));
  }
  return texts;
}
