/** A plan evaluates a guard once for all nodes in the same state, so their results must not differ. */
import fc from "fast-check";
import { expect, test } from "vitest";
import {
  assume,
  createGuardEvaluator,
  evaluateRequirement,
} from "../../../../../controller/cluster/plan/checks/requirement.ts";
import type { RequirementDefinition } from "../../../../../shared/definition/schema.ts";
import { atscale, clusterOf } from "../../../../support/atscale-sight.ts";

const cluster = clusterOf();
const names = cluster.nodes.map(({ name }) => name);
const some = fc.subarray(names, { maxLength: 2 });
const cases = fc.record({
  of: fc.constantFrom("all", { roles: ["engine", "query-engine"] }),
  enough: fc.constantFrom("all", "planned", "majority", "told", "none", 2),
  self: fc.constantFrom("counted", "down", "out", "only"),
  seen: fc.array(fc.constantFrom("yes", "yes", "no", "unknown"), { minLength: names.length, maxLength: names.length }),
  ...{ without: some, down: some, waived: some },
});

test("a requirement holds or fails in the same words as if it were evaluated for each node", () => {
  let shared = 0;
  const property = fc.property(cases, ({ of, enough, self, seen, without, down, waived }) => {
    const requirement = { of, enough, self, show: "up" } as RequirementDefinition;
    const evaluate = (node: string) => assume(seen[names.indexOf(node)] ?? "unknown", `as seen on ${node}`);
    const common = { cluster, definition: atscale, without, down, waived, relaxed: false, boundNodes: {}, evaluate };
    const results = names.map(createGuardEvaluator(common, requirement));
    const words = ({ holds, evidence }: (typeof results)[number]) => ({ holds, evidence });
    const oneByOne = names.map((name) => evaluateRequirement({ ...common, self: name }, requirement));
    expect(results.map(words)).toEqual(oneByOne.map(words));
    shared += names.length - new Set(results).size;
  });
  fc.assert(property, { seed: 1, numRuns: 2_000 });
  expect(shared).toBeGreaterThan(100);
});
