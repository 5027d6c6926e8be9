/** A plan evaluates a guard once for all ordinary members, so their results must not differ. */
import fc from "fast-check";
import { expect, test } from "vitest";
import {
  assume,
  evaluateRequirement,
  isOrdinaryMember,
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

test("a requirement holds or fails in the same words for every ordinary member", () => {
  let compared = 0;
  const property = fc.property(cases, ({ of, enough, self, seen, without, down, waived }) => {
    const requirement = { of, enough, self, show: "up" } as RequirementDefinition;
    const evaluate = (node: string) => assume(seen[names.indexOf(node)] ?? "unknown", `as seen on ${node}`);
    const common = { cluster, definition: atscale, without, down, waived, relaxed: false, boundNodes: {}, evaluate };
    const [first, ...others] = names
      .map((name) => ({ ...common, self: name }))
      .filter((question) => isOrdinaryMember(question, requirement))
      .map((question) => evaluateRequirement(question, requirement))
      .map(({ holds, evidence }) => ({ holds, evidence }));
    for (const other of others) expect(other).toEqual(first);
    compared += others.length;
  });
  fc.assert(property, { seed: 1, numRuns: 2_000 });
  expect(compared).toBeGreaterThan(100);
});
