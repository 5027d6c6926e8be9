/** `SEED` and `OUTAGES` search more: the first seed, and the number for each product. */

import { expect, test } from "vitest";
import { PRODUCTS, type Product } from "../histories/history-site.ts";
import { playOutage } from "./play-outage.ts";

const FIRST = Number(process.env.SEED ?? 1);
const seeds = Array.from({ length: Number(process.env.OUTAGES ?? 3) }, (_, i) => FIRST + i);
/** Seeds that have found a fault: an abort between two reboots, and a blackout during the tasks. */
const FOUND = [2, 107];
const cases = (Object.keys(PRODUCTS) as Product[]).flatMap((product) =>
  [...new Set([...seeds, ...FOUND])].map((seed) => ({ product, seed })),
);

test.for(cases)("outage $seed of $product keeps its order, and is finished", async ({ product, seed }) => {
  const { findings, story } = await playOutage(product, seed);
  expect(findings, story.join("\n")).toEqual([]);
});
