/** The agent reads units and settings. The scripts of bundled definitions only call their product's tools, and so stay small. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";

const MAX_LINES = 550;

const readFiles = (pattern: string): { readonly name: string; readonly text: string }[] =>
  globSync(pattern, { cwd: BUNDLED_PRODUCTS }).map((name) => ({
    name,
    text: readFileSync(join(BUNDLED_PRODUCTS, name), "utf8"),
  }));

/** The command lines of a definition that start a shell or awk. */
function listInlineScripts(part: unknown): string[] {
  if (typeof part !== "object" || part === null) return [];
  const words = Array.isArray(part) ? part.filter((word) => typeof word === "string") : [];
  if (words.some((word) => /^(\S*\/)?(sh|bash|awk)$/.test(word))) return [words.join(" ")];
  return Object.values(part).flatMap(listInlineScripts);
}

const scripts = [
  ...readFiles("**/*.{sh,bash,awk}"),
  ...readFiles("*/product.yaml").flatMap(({ name, text }) =>
    listInlineScripts(parse(text)).map((script) => ({ name, text: script })),
  ),
];

test(`all definitions together have at most ${MAX_LINES} lines of shell and awk`, () => {
  const lines = scripts.flatMap(({ text }) => text.trimEnd().split("\n"));
  expect(lines.length).toBeGreaterThan(0);
  expect(lines.length).toBeLessThanOrEqual(MAX_LINES);
});

// systemd 239 prints [unprintable] for a variable with a blank, and no version keeps the quotes of ExecStart.
test("no script reads a unit with systemctl", () => {
  const readers = scripts.filter(({ text }) => /^(?!\s*#).*systemctl\b.*\b(show|cat)\b/im.test(text));
  expect(readers.map(({ name }) => name)).toEqual([]);
});
