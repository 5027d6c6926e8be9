/** The copy of a definition that its rehearsal runs by. */
import { globSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { rehearsedDefinition } from "../../../../../controller/rehearsal/simulator/any-product/rehearsed-definition.ts";
import { loadDefinition, readDefinition } from "../../../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../../../shared/definition/schema.ts";

const root = fileURLToPath(new URL("../../../../..", import.meta.url));
const FILES = globSync(["shared/products/*/product.yaml"], { cwd: root });

describe.each(FILES)("of %s", (file) => {
  const original = loadDefinition(join(root, file));
  const copy = readDefinition(file, JSON.stringify(rehearsedDefinition(original)));

  test("is valid, and has the same phases, requirements and conditions in the same order", () => {
    expect(outline(copy)).toEqual(outline(original));
  });

  test("runs nothing but the simulator, and asks nothing else", () => {
    const runs = [...Object.values(copy.actions), ...Object.values(copy.probes)].map(
      (one) => "run" in one && one.run[0],
    );
    expect(new Set(runs)).toEqual(new Set(["{simulatedProgram}"]));
  });
});

const outline = ({ procedures, requirements, conditions, bindings, rules }: Definition) => ({
  procedures: Object.entries(procedures).map(([name, procedure]) => [
    name,
    "phases" in procedure
      ? procedure.phases.map(({ phase, on, do: act, mode, within, requires, why }) => [
          ...[phase, on, act, mode, within],
          ...[requires, why],
        ])
      : procedure,
  ]),
  requirements,
  names: [conditions, bindings, rules].map(Object.keys),
  says: Object.values(conditions).map(({ says }) => says),
});
