import { expect, it } from "vitest";
import { needsProblems } from "../../../../controller/cluster/related/needs.ts";

const TEXT = "cluster: bi\nproduct: atscale\nnodes: {}\nneeds: [wh]\n";

it("a dependency cycle is reported with the line that closes it", () => {
  const [problem] = needsProblems("bi.yaml", TEXT, { name: "bi", needs: ["wh"] }, new Map([["wh", ["bi"]]]));
  expect(problem).toMatchObject({
    file: "bi.yaml",
    line: 4,
    message: expect.stringContaining("bi needs wh, wh needs bi"),
  });
});

it("the previous version of the file does not count: one that leaves the cycle is valid", () => {
  const needs = new Map([
    ["wh", ["bi"]],
    ["bi", ["wh"]],
  ]);
  expect(needsProblems("bi.yaml", TEXT, { name: "bi", needs: [] }, needs)).toEqual([]);
});

it("a chain of needs may be longer than the call stack", () => {
  const needs = new Map(Array.from({ length: 50_000 }, (_, i) => [`c${i}`, [`c${i + 1}`]]));
  const cluster = { name: "bi", needs: ["c0"] };
  expect(needsProblems("bi.yaml", TEXT, cluster, needs)).toEqual([]);
  expect(needsProblems("bi.yaml", TEXT, cluster, needs.set("c50000", ["bi"]))).toMatchObject([{ line: 4 }]);
});
