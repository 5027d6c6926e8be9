/** Packs the bundled definitions of a release, to be shipped with later ones. See test/fixtures/released/README.md. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";
import { readScripts } from "../../shared/definition/load-definition.ts";
import { loadProducts } from "../../shared/products/load-products.ts";

const [checkout = "", release = ""] = process.argv.slice(2);
assert(/^\d+$/.test(release), "name the folder in which the release is checked out, and its number");
const { definitions, problems } = loadProducts([join(checkout, "shared/products")]);
assert.deepEqual(problems, []);
for (const [product, definition] of definitions) {
  const packed = { text: readFileSync(definition.file, "utf8"), scripts: Object.fromEntries(readScripts(definition)) };
  const name = `${release}-${definition.digest}.json.gz`;
  writeFileSync(join(BUNDLED_PRODUCTS, product, name), gzipSync(JSON.stringify(packed), { level: 9 }));
  console.log(`${product} ${name}`);
}
