/** The whole table of changes: see docs/internals/testing.md. */

import { randomInt } from "node:crypto";
import { expect, test } from "vitest";
import { canDrain } from "../../controller/cluster/plan/drain/roll-halves.ts";
import { VERBS } from "../simulation/changes/changed-run.ts";
import { CHANGES, drawRollout, playTable } from "../simulation/changes/table.ts";
import { dice } from "../simulation/kernel/dice.ts";
import { allProducts } from "../simulation/products/all.ts";

const models = (await allProducts()).filter(({ definition }) => canDrain(definition));
const cells = models.flatMap((model) => {
  const changes = CHANGES.filter((change) => change !== "lead" || Object.keys(model.definition.bindings).length > 0);
  return VERBS.flatMap((verb) => changes.map((change) => [model.name, verb, change, model] as const));
});

const seed = Number(process.env.SEED ?? randomInt(100_000_000));
const draw = dice(seed);
const guarded = cells.filter(([, verb]) => verb !== "drain").map((cell) => [...cell, drawRollout(draw)] as const);

test.for(guarded)("guarded %s %s %s", { timeout: 20 * 60_000 }, async ([, verb, change, model, rollout]) => {
  const { rows, faults } = await playTable(model, verb, change, {}, rollout);
  expect(faults, `SEED=${seed} ${JSON.stringify(rollout)}`).toEqual([]);
  expect(rows).toBeGreaterThan(0);
});

test.for(cells)("%s %s %s", { timeout: 20 * 60_000 }, async ([name, verb, change, model]) => {
  const { rows, faults } = await playTable(model, verb, change);
  console.log(`${name} ${verb} ${change}: ${rows} rows`);
  expect(faults).toEqual([]);
  expect(rows).toBeGreaterThan(0);
});
