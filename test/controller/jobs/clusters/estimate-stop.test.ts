import { expect, test } from "vitest";
import type { RunSummary } from "../../../../controller/cluster/run/earlier/summarize-run.ts";
import { estimateStop } from "../../../../controller/jobs/clusters/estimate-stop.ts";
import type { Cluster } from "../../../../shared/cluster/cluster.ts";
import { loadBundled } from "../../../simulation/products/model.ts";

const definition = loadBundled("singlestore");
const declare = (name: string, ...needs: string[]) => ({
  definition,
  cluster: { name, needs, nodes: [{ roles: ["leaf"] }], options: { snapshot: true } } as unknown as Cluster,
});
/** With the 2 s of planning it takes `seconds`, and the snapshot 100 s more. */
const stopIn = (seconds: number, snapshot = true, nodes = 1) => {
  const phases = [
    ["Snapshots", snapshot ? 100_000 : 0],
    ["Leaves", (seconds - 2) * 1000],
  ];
  return { startedAtMs: 0, stop: { flags: { snapshot }, whole: { nodes, phases } } } as unknown as RunSummary;
};

test("the longest chain of needs counts, with the slowest stop of each cluster", () => {
  const runs: Record<string, RunSummary[]> = {
    a: [stopIn(5), stopIn(10)],
    b: [stopIn(20)],
    c: [stopIn(30)],
    alone: [stopIn(70)],
  };
  const site = [declare("b", "c"), declare("alone"), declare("a", "b"), declare("c")];
  expect(estimateStop(site, (name) => runs[name] ?? [])).toMatchObject({
    ...{ fullMs: 360_000, shortestMs: 70_000 },
    clusters: { a: { afterMs: 50_000 }, b: { chainMs: 360_000 }, alone: { chainMs: 170_000 } },
  });
  expect(estimateStop(site, (name) => runs[name] ?? [], true).shortestMs).toBe(130_000);
});

test("a stop that did less work says nothing about a whole one", () => {
  expect(estimateStop([declare("a")], () => [stopIn(10, false)])).toMatchObject({ fullMs: null, shortestMs: 10_000 });
  expect(estimateStop([declare("a")], () => [stopIn(10, true, 2)])).toMatchObject({
    shortestMs: null,
    unmeasured: ["a"],
  });
});
