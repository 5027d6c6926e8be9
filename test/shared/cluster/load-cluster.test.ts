import { expect, test } from "vitest";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { InputError } from "../../../shared/errors.ts";
import { loadProducts } from "../../../shared/products/load-products.ts";

const { definitions } = loadProducts([BUNDLED_PRODUCTS]);

function problemsOf(text: string): string[] {
  try {
    readCluster("c.yaml", text, definitions);
    return [];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    for (const { fix } of error.problems) expect(fix).not.toBe("");
    return error.problems.map((p) => `${p.line}: ${p.message}`);
  }
}

const ONE_ENGINE = "cluster: bi\nproduct: atscale\nnodes: { c: { roles: [coordinator] }, e: { roles: [engine] } }\n";

test("a cluster may need a thousand others, and no more", () => {
  const needing = (count: number): string =>
    `${ONE_ENGINE}needs: [${Array.from({ length: count }, (_, i) => `c${i}`)}]`;
  expect(problemsOf(needing(1_000))).toEqual([]);
  expect(problemsOf(needing(1_001))).toEqual(["4: needs: name at most 1000 clusters"]);
});

test.each([
  ["options", `${ONE_ENGINE}options: { ? NAME : 1 }`],
  ["a node's options", ONE_ENGINE.replace("[engine]", "[engine], options: { ? NAME : 1 }")],
  ["product", ONE_ENGINE.replace("atscale", "NAME")],
])("a long name under %s is shortened in its error", (_, text) => {
  const problems = problemsOf(text.replace("NAME", "x".repeat(100_000)));
  expect(problems.map((problem) => problem.slice(-110))).toEqual([expect.stringContaining(`"${"x".repeat(100)}..."`)]);
});

test("a wrong key hides no wrong role: all errors are reported at once, sorted by line", () => {
  const text = [
    "cluster: Bi_Prod",
    "product: atscale",
    "nodes:",
    "  c1: { roles: [coordinater], hots: x }",
    "  e1: { roles: [engine, engine] }",
    "  e1: { roles: [engine] }",
    "optoins: {}",
    "options: { lagLimitMb: much }",
  ].join("\n");
  expect(problemsOf(text)).toEqual([
    "1: cluster: use lower-case letters, digits and hyphens, at most 63",
    "3: AtScale needs at least 1 coordinator, and this cluster has 0",
    '4: unknown key "hots" in nodes.c1',
    '4: node c1 has the unknown role "coordinater"',
    "6: duplicate key: e1",
    '7: unknown key "optoins" in the document',
    '8: option lagLimitMb is "much"',
  ]);
});

test.each([
  ["no coordinator", "e1: { roles: [engine] }", ["3: AtScale needs at least 1 coordinator, and this cluster has 0"]],
  ["no engine", "c1: { roles: [coordinator] }", ["3: AtScale needs at least 1 engine, and this cluster has 0"]],
  ["no roles", "c1: { roles: [] }", ["4: nodes.c1.roles: name at least one role"]],
  ["roles of the wrong type", "c1: { roles: engine database }", ['4: node c1 has the unknown role "engine database"']],
  ["an empty node", "c1:", ["4: nodes.c1 is empty"]],
])("a cluster with %s is refused", (_, node, expected) => {
  expect(problemsOf(`cluster: bi\nproduct: atscale\nnodes:\n  ${node}`)).toEqual(expected);
});

test("a cluster without nodes is refused", () => {
  expect(problemsOf("cluster: bi\nproduct: atscale\nnodes: {}")).toContain("3: the cluster has no nodes");
  expect(problemsOf("cluster: bi\nproduct: atscale")).toEqual(["1: nodes is missing"]);
});

test("an unknown product is reported with the known ones", () => {
  const text = "cluster: bi\nproduct: oracle\nnodes:\n  c1: { roles: [coordinator] }";
  expect(problemsOf(text)).toEqual(['2: unknown product "oracle"']);
});

test("two nodes on one host need ids", () => {
  const text =
    "cluster: bi\nproduct: atscale\nnodes:\n  c1: { roles: [coordinator], host: h }\n  e1: { roles: [engine], host: H, id: A1 }";
  expect(problemsOf(text)).toEqual(["4: host h carries c1, e1, and c1 has no id"]);
});

test("invalid YAML is reported with its line, without guesses about the rest", () => {
  const [first, ...others] = problemsOf("cluster: bi\nproduct: [atscale\nnodes: {}");
  expect(first).toMatch(/^\d+: /);
  expect(others.every((problem) => !problem.includes("unknown product"))).toBe(true);
});

test("a valid file yields its nodes in file order with every default filled in", () => {
  const text =
    "cluster: bi\nproduct: atscale\nnodes:\n  c1: { roles: [coordinator] }\n  e1: { roles: [engine], host: e1.example.com, member: E1 }";
  const { cluster } = readCluster("c.yaml", text, definitions);
  expect(cluster.nodes.map((n) => [n.name, n.host, n.member])).toEqual([
    ["c1", "c1", null],
    ["e1", "e1.example.com", "E1"],
  ]);
  expect(cluster.options.root).toBe("/opt/atscale");
});

test.each([
  ["a role", "cluster: bi\nproduct: atscale\nnodes:\n  c1: { roles: [cordinator] }", "coordinator"],
  ["a product", "cluster: bi\nproduct: at-scale\nnodes:\n  c1: { roles: [coordinator] }", "atscale"],
  ["a key", "cluster: bi\nproduct: atscale\nnode:\n  c1: { roles: [coordinator] }", "nodes"],
  ["a node's key", "cluster: bi\nproduct: atscale\nnodes:\n  c1: { roles: [coordinator], hots: a }", "host"],
  ["an option", "cluster: bi\nproduct: atscale\nnodes: {}\noptions: { lagLimit: 3 }", "lagLimitMb"],
])("%s that is misspelt gets the correct one as a suggestion", (_, text, right) => {
  let fixes: string[] = [];
  try {
    readCluster("c.yaml", text, definitions);
  } catch (error) {
    if (error instanceof InputError) fixes = error.problems.map(({ fix }) => fix);
  }
  expect(fixes.join("\n")).toContain(`did you mean ${right}? `);
});

test.each(["91E7012345", "0123456789", "12e3", "0x1F", "1234567890123456789012345678901234567890"])(
  "%s, which YAML takes for a number, stays as written wherever text is meant",
  (text) => {
    const file = `
cluster: 007
product: singlestore
nodes:
  m: { roles: [master-aggregator], host: &host ${text}, id: A }
  ${text}: { roles: [leaf], host: *host, id: ${text}, member: 1.10, port: 3307 }
options: { sqlUser: ${text}, recoveredStates: [${text}], redundancy: 2 }`;
    expect(readCluster("c.yaml", file, definitions).cluster).toMatchObject({
      name: "007",
      nodes: [{ host: text }, { name: text, host: text, id: text, member: "1.10", port: 3307 }],
      options: { sqlUser: text, recoveredStates: [text], redundancy: 2 },
    });
  },
);
