import { expect, test } from "vitest";
import { noObservations } from "../../../../controller/cluster/observations/observation-reader.ts";
import { plan } from "../../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import { sequencePowerOn } from "../../../../controller/jobs/power/sequence-power.ts";
import { loadCluster } from "../../../../shared/cluster/load-cluster.ts";
import { loadBundled } from "../../../simulation/products/model.ts";

/** The hosts that boot together. */
function listWaves(example: string, product: string, leader: string | null): string[] {
  const { cluster, definition } = loadCluster(
    `docs/examples/${example}.yaml`,
    new Map([[product, loadBundled(product)]]),
  );
  const options = { overrides: [], without: [], leader };
  const made = plan({
    cluster,
    definition,
    options,
    verb: "start",
    clusterRecord: EMPTY_CLUSTER_RECORD,
    readObservation: noObservations,
    probing: "none",
  });
  const hosts = cluster.nodes.toReversed().map(({ host }) => ({ host, clusters: [cluster.name] }));
  const steps = sequencePowerOn([{ cluster: cluster.name, verb: "start", after: [] }], hosts, [made]);
  return [...Map.groupBy(steps, ({ after }) => after.length).values()].map((wave) =>
    wave.map(({ host, verb }) => host ?? verb).join(" "),
  );
}

test("Ocient's hosts boot in the vendor's order", () => {
  expect(listWaves("oc-prod", "ocient", null)).toEqual(["adm-1 sql-1 sql-2", "f-1 f-2 f-3 f-4", "l-1 l-2", "start"]);
});

test("the leader's host boots before those of its replicas", () => {
  expect(listWaves("bi-prod", "atscale", "bi-03")).toEqual(["bi-01", "bi-03", "bi-02", "bi-04 bi-05", "start"]);
});

test("a cluster does not wait for the needs of one with which it shares a host", () => {
  const hostOf = { store: "h1", db: "h2", other: "h2" };
  const starts = Object.keys(hostOf).map((cluster) => ({
    cluster,
    verb: "start" as const,
    after: cluster === "db" ? [0] : [],
  }));
  const plans = Object.entries(hostOf).map(([cluster, host]) => ({
    cluster,
    phases: [],
    bindings: {},
    nodes: [{ node: host, host }],
  }));
  const hosts = [
    { host: "h1", clusters: ["store"] },
    { host: "h2", clusters: ["db", "other"] },
  ];
  const steps = sequencePowerOn(starts, hosts, plans as never);
  expect(steps.map(({ cluster, host, after }) => `${host ?? cluster}:${after}`)).toEqual([
    "h1:",
    "store:0",
    "h2:",
    "other:2",
    "db:1,2",
  ]);
});
