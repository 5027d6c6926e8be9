import { join } from "node:path";
import { expect, test } from "vitest";
import { knownProducts } from "../../../../controller/cli/offline/known-products.ts";
import { listAssumptions } from "../../../../controller/cli/rehearsal/assumptions.ts";
import { loadCluster } from "../../../../shared/cluster/load-cluster.ts";

function assume(verb: string, example: string, boundNodes: Record<string, string> = {}) {
  const file = join(import.meta.dirname, "../../../../docs/examples/fleet", example);
  return listAssumptions({ verb, file, flags: {} }, { ...loadCluster(file, knownProducts(file)), boundNodes });
}

test("a patch that needs an outage says why the cluster cannot roll", { tags: ["long"] }, () => {
  expect(assume("patch", "wh.yaml")).toEqual([
    { flags: { outage: ["wh"] }, says: expect.stringMatching(/^wh cannot roll: .*aggregator/) },
  ]);
});

test("a start that can compare the copies is given no --leader", { tags: ["long"] }, () => {
  expect(assume("start", "bi.yaml", { leader: "bi-2" })).toEqual([]);
});
