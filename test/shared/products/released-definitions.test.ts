/** test/released/state.test.ts compares the shipped definitions with those that the releases had. */
import { globSync } from "node:fs";
import { expect, test } from "vitest";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { readReleasedDefinition } from "../../../shared/products/released-definitions.ts";

test("every shipped definition has the digest that names it", { tags: ["long"] }, () => {
  const files = globSync("*/*.gz", { cwd: BUNDLED_PRODUCTS }).map((path) => path.split(/[/.-]/));
  for (const [product = "", , digest = ""] of files)
    expect(readReleasedDefinition(product, digest)).toMatchObject({ product, digest });
  expect(files).toHaveLength(12);
});
