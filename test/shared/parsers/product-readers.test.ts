import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { mergeParsers, productParsers } from "../../../shared/parsers/product-readers.ts";
import { parserNames } from "../../../shared/parsers/registry.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const silent = () => ({ ok: false, reason: "." }) as const;

test("a bundled product's parsers are found in its folder, and a product without any is fine", async () => {
  const folder = createTemporaryFolder();
  mkdirSync(join(folder, "plain"));
  mkdirSync(join(folder, "toy/parsers"), { recursive: true });
  const file = join(folder, "toy/parsers/index.ts");
  writeFileSync(file, 'export const readers = { "toy-list": () => ({ ok: true, value: {} }) };\n');
  const groups = await productParsers(folder);
  expect(groups.map(({ from, readers }) => [from, Object.keys(readers)])).toEqual([[file, ["toy-list"]]]);
});

test("two parsers with the same name are an error that names both places", () => {
  const groups = [
    { from: "here", readers: { list: silent } },
    { from: "there", readers: { list: silent } },
  ];
  expect(() => mergeParsers(groups)).toThrow("two readers are named list: in here and in there");
});

test("a definition may use the shared parsers and those of bundled products", () => {
  expect(parserNames).toEqual(
    expect.arrayContaining(["supervisorctl", "systemctl-show", "pyocient-rows", "memsql-rows"]),
  );
});
