import { expect, test } from "vitest";
import { spokenState } from "../../controller/cluster/plan/node-states.ts";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";
import { loadProducts } from "../../shared/products/load-products.ts";

test("no bundled product says that it waits for an identifier", () => {
  const states = [...loadProducts([BUNDLED_PRODUCTS]).definitions.values()].flatMap((definition) => {
    const awaited = JSON.stringify([definition.procedures, definition.actions]).matchAll(/"(?:until|goal)":"(.+?)"/g);
    return [...awaited].map(([, condition = ""]) => spokenState(definition, "n1", condition).state);
  });
  expect(states).toContain("stopped");
  expect(states.filter((state) => /^\S*[-_]\S*$/.test(state))).toEqual([]);
});
