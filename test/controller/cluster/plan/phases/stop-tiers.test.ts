import { expect, test } from "vitest";
import type { BoundNodes } from "../../../../../controller/cluster/plan/phases/select.ts";
import { listStopTiers } from "../../../../../controller/cluster/plan/phases/stop-tiers.ts";
import { loadCluster } from "../../../../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../../../../shared/config/parts.ts";
import { loadProducts } from "../../../../../shared/products/load-products.ts";

const { definitions } = loadProducts([BUNDLED_PRODUCTS]);

function listTiers(example: string, bound: BoundNodes, options = {}): string[] {
  const { cluster, definition } = loadCluster(`docs/examples/${example}.yaml`, definitions);
  const tiers = listStopTiers({ ...cluster, options: { ...cluster.options, ...options } }, definition, bound);
  return tiers.map(({ mode, nodes }) => `${mode} ${nodes.join(" ")}`);
}

test.each([
  ["bi-prod", { leader: "bi-02" }, ["serial bi-04 bi-05", "serial bi-03", "serial bi-02", "serial bi-01"]],
  ["bi-prod", {}, ["serial bi-04 bi-05", "unknown bi-02 bi-03", "serial bi-01"]],
  ["oc-prod", {}, ["parallel l-1 l-2", "parallel f-1 f-2 f-3 f-4", "parallel adm-1 sql-1 sql-2"]],
  ["wh-prod", {}, ["serial agg-1", "parallel agg-2 agg-3", "parallel leaf-1 leaf-2 leaf-3 leaf-4"]],
  ["mysql-prod", { primary: "my-1" }, ["serial my-2 my-3", "serial my-1"]],
  ["mysql-prod", {}, ["unknown my-1 my-2 my-3"]],
  ["redis-prod", { leader: "redis-2" }, ["parallel redis-1 redis-3", "serial redis-2"]],
  ["etcd-lab", {}, ["serial etcd-1 etcd-2 etcd-3"]],
])("puts the nodes of %s with %j in the vendor's order", (example, bound, tiers) => {
  expect(listTiers(example, bound)).toEqual(tiers);
});

test("follows the options that choose between phases", () => {
  expect(listTiers("oc-prod", {}, { graceful: true })[1]).toBe("serial f-1 f-2 f-3 f-4");
});

test("keeps the nodes of a product without a stop", () => {
  const { cluster, definition } = loadCluster("docs/examples/etcd-lab.yaml", definitions);
  expect(listStopTiers(cluster, { ...definition, procedures: {} }, {})).toEqual([
    { name: "Nodes", mode: "none", nodes: ["etcd-1", "etcd-2", "etcd-3"] },
  ]);
});
