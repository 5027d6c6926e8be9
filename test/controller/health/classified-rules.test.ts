import { expect, test } from "vitest";
import { listHealthRules } from "../../../controller/health/health-rules.ts";
import { loadBundled } from "../../simulation/products/model.ts";

const PRODUCTS = [
  "atscale",
  "ocient",
  "singlestore",
  "etcd",
  "patroni",
  "galera",
  "mysql",
  "mongodb",
  "redis",
  "rabbitmq",
];

test.for(PRODUCTS)("each rule and requirement of %s is either a problem, or ignored for a stated cause", (product) => {
  const { rules, requirements, health } = loadBundled(product);
  const asProblems = Object.values(health?.problems ?? {}).flatMap(({ from }) => from);
  const ignored = Object.values(health?.ignores ?? {}).flat();
  const all = [...Object.keys(rules), ...Object.keys(requirements)];
  expect(all.filter((name) => !asProblems.includes(name) && !ignored.includes(name))).toEqual([]);
  expect(asProblems.filter((name) => ignored.includes(name))).toEqual([]);
});

test("a definition without a section on health has the requirements of its roll as problems", () => {
  const rules = listHealthRules({ ...loadBundled("singlestore"), health: undefined });
  expect(rules.map(({ code, name }) => `${code} ${name}`)).toEqual(
    expect.arrayContaining(["unhealthy no-orphans", "unhealthy partitions-balanced"]),
  );
});
