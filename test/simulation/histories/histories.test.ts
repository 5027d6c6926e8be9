/** A few histories of each product. `npm run long -- test/long/histories.test.ts` searches more. */

import { expect, test } from "vitest";
import { PRODUCTS, type Product } from "./history-site.ts";
import { playHistory } from "./play-history.ts";

const cases = (Object.keys(PRODUCTS) as Product[]).flatMap((product) => [1, 2, 3].map((seed) => ({ product, seed })));

test.for(cases)("the advice leads on after history $seed of $product", async ({ product, seed }) => {
  const { findings, story, typed } = await playHistory(product, seed);
  expect(findings, [...story, ...typed].join("\n")).toEqual([]);
});
