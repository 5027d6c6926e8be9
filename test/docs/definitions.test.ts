/** The reference in docs/definitions is complete. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { probeSchemas } from "../../shared/definition/schema/probe-schema.ts";
import { parserNames } from "../../shared/parsers/registry.ts";
import { cutSection } from "../support/cut-section.ts";

const file = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const page = readdirSync(new URL("../../docs/definitions", import.meta.url))
  .map((name) => file(`docs/definitions/${name}`))
  .concat(cutSection(file("docs/reference.md"), "the-cluster-file"))
  .join("\n");

test("every kind of probe has a row in the table of probes", () => {
  const rows = [...page.matchAll(/^\| [a-z]+ +\| `([a-z]+)[`:]/gm)].map(([, key]) => key);
  expect(rows).toEqual(expect.arrayContaining(Object.keys(probeSchemas)));
});

test("every format has a row in the table of formats", () => {
  const rows = [...page.matchAll(/^\| `([a-z-]+)` +\|/gm)].map(([, name]) => name);
  expect(rows).toEqual(expect.arrayContaining(parserNames));
});

test("every key of a definition and of a cluster file is named, as code or as a heading", () => {
  const code = [...page.matchAll(/`[^`\n]+`|^ {4}.*$|^#.*$/gm)].join(" ");
  const named = new Set(code.match(/\w+/g));
  const keys = ["product", "cluster"].flatMap((name) => [
    ...keysOf(JSON.parse(file(`docs/schema/${name}.schema.json`))),
  ]);
  expect(keys.length).toBeGreaterThan(150);
  expect(keys.filter((key) => !named.has(key))).toEqual([]);
});

/** Of every object in a JSON schema. */
function* keysOf(schema: unknown): Generator<string> {
  if (typeof schema !== "object" || schema === null) return;
  if ("properties" in schema) yield* Object.keys(schema.properties as object);
  for (const part of Object.values(schema)) yield* keysOf(part);
}
