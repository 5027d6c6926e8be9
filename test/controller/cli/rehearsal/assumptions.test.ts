import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { knownProducts } from "../../../../controller/cli/offline/known-products.ts";
import { listAssumptions } from "../../../../controller/cli/rehearsal/assumptions.ts";
import { loadCluster } from "../../../../shared/cluster/load-cluster.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";

function assume(verb: string, example: string, boundNodes: Record<string, string> = {}) {
  const text = readFileSync(join(import.meta.dirname, "../../../../docs/examples/fleet", example), "utf8");
  const file = join(createTemporaryFolder(), example);
  writeFileSync(file, text.replace(/^.*child-aggregator.*\n/m, ""));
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
