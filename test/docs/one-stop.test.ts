/**
 * docs/internals/architecture.md leads a new reader through one `stop`, file by file: every function that it names is in the file that it names.
 */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const root = new URL("../../", import.meta.url);
const NAMED = /`((?:agent|controller|shared)\/[\w./-]+\.ts)` `(\w+)`/g;

test("every function of the walk through one stop is where the document says", () => {
  const text = readFileSync(fileURLToPath(new URL("docs/internals/architecture.md", root)), "utf8");
  const named = [...text.matchAll(NAMED)].map(([, path = "", name = ""]) => ({ path, name }));
  expect(named.length).toBeGreaterThan(30);
  const missing = named.filter(({ path, name }) => {
    const source = readFileSync(fileURLToPath(new URL(path, root)), "utf8");
    return !new RegExp(`(function\\*? |const )${name}\\b|^ {2}(static |async )*#?${name}\\(`, "m").test(source);
  });
  expect(missing).toEqual([]);
});
