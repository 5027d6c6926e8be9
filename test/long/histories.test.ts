/** Random histories, after which a person follows the advice. `SEED` repeats a search, and `HISTORIES` sets the number for each product. */

import { randomInt } from "node:crypto";
import { expect, test } from "vitest";
import { PRODUCTS, type Product } from "../simulation/histories/history-site.ts";
import { playHistory } from "../simulation/histories/play-history.ts";

const FIRST = Number(process.env.SEED ?? randomInt(1e9));
const COUNT = Number(process.env.HISTORIES ?? 40);

test.for(Object.keys(PRODUCTS) as Product[])(
  `%s: no advice is refused or futile in ${COUNT} histories from seed ${FIRST}`,
  { timeout: COUNT * 60_000 },
  async (product) => {
    const failures: string[] = [];
    const helped = new Map<string, number>();
    let advised = 0;
    for (let seed = FIRST; seed < FIRST + COUNT; seed += 1) {
      const { findings, story, typed, helps } = await playHistory(product, seed);
      if (findings.length > 0) failures.push([`seed ${seed}`, ...story, ...typed, ...findings].join("\n"));
      for (const help of new Set(helps)) helped.set(help, (helped.get(help) ?? 0) + 1);
      advised += typed.filter((line) => !/^(status|why) /.test(line)).length;
    }
    const needs = [...helped].map(([help, count]) => `${help}: ${count}`).join(", ") || "none";
    process.stdout.write(`${product}: ${advised} advised commands. Histories that needed help: ${needs}\n`);
    expect(failures).toEqual([]);
  },
);
