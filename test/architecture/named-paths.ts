/** Paths of the project that documents and comments name. */
import { existsSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { files, ROOT, read } from "./source-files.ts";

const FOLDERS = "agent|controller|shared|systemd|test|docs|proto";
/** A path below one of the project's folders, or any name of a TypeScript file or document. */
const PATH = new RegExp(
  `(?<![\\w/.~:@$}-])(?:(?:${FOLDERS})/[\\w*./-]*[\\w*/]|(?:\\.{0,2}/)?(?:[\\w*.-]+/)*[\\w*-][\\w*.-]*\\.(?:ts|md))(?![\\w-])`,
  "g",
);

const folders = new Set(files.flatMap(parents));

/** "FILE: PATH" for each path that does not exist. */
export function missingPaths(file: string): string[] {
  const text = file.endsWith(".md") ? read(file) : comments(file);
  const named = new Set([...text.matchAll(PATH)].map(([path]) => path.replace(/\/$/, "")));
  return [...named].filter((path) => !exists(path, file)).map((path) => `${file}: ${path}`);
}

function comments(file: string): string {
  const pattern = file.endsWith(".ts") ? /^\s*\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/ .*$/gm : /^\s*(?:#|\/\/) .*$/gm;
  return (read(file).match(pattern) ?? []).join("\n");
}

/** From the root, from the file's folder, or as the end of a path. `*` and words in capitals, as in products/NAME, stand for any name. */
function exists(path: string, from: string): boolean {
  // Generated documents are not in git.
  if (path.startsWith("docs/") && existsSync(join(ROOT, path))) return true;
  const near = normalize(join(dirname(from), path));
  if ([path, near].some((one) => files.includes(one) || folders.has(one))) return true;
  const pattern = path
    .replace(/^(\.{1,2}\/)+/, "")
    .split("/")
    .map((part) =>
      part
        .replaceAll(".", "\\.")
        .replaceAll(/\*+|[A-Z]{3,}/g, (word) => (files.some((file) => file.includes(word)) ? word : "[^/]+")),
    )
    .join("/");
  const matches = new RegExp(`(^|/)${pattern}$`);
  return files.some((file) => matches.test(file)) || [...folders].some((folder) => matches.test(folder));
}

function parents(file: string): string[] {
  const folder = dirname(file);
  return folder === "." ? [] : [folder, ...parents(folder)];
}
