/**
 * npm run bench -- ok-to-stop: the CPU time of the decision in a fleet of 5,000 nodes, from finding the hosts' clusters to the verdict.
 * Every observation is new before each call, so no result comes from a cache. The probes themselves are not included.
 */
import {
  emptyObservations,
  freshObservations,
  recordObservation,
} from "../../controller/cluster/observations/observation-store.ts";
import { EMPTY_CLUSTER_RECORD } from "../../controller/cluster/plan/plan-types.ts";
import { needsOf } from "../../controller/cluster/related/needs.ts";
import { decideOkToStop, findClustersOn } from "../../controller/cluster/related/ok-to-stop.ts";
import type { Cluster } from "../../shared/cluster/cluster.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";
import { loadDefinition } from "../../shared/definition/load-definition.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { defineService, FLOOR, OTHERS, observePatroni, observeService } from "../support/hosts-down.ts";
import { figures } from "./figures.ts";

const NODES = 5_000;
const CALLS = 15;

export interface StopTimes {
  /** 1,000 Patroni clusters of five; the hosts of ten leaders. */
  readonly manyMs: number;
  /** One cluster whose roll needs a majority and every other node; ten hosts. */
  readonly hugeMs: number;
}

export function measureOkToStop(): StopTimes {
  const patroni = loadDefinition(`${BUNDLED_PRODUCTS}/patroni/product.yaml`);
  const observeMembers = ({ nodes }: Cluster) => observePatroni(nodes.map(({ name }) => ({ name })));
  const observeServices = ({ nodes }: Cluster) => nodes.map((_, i) => observeService("active", i + 1));
  return {
    manyMs: measureFleet(patroni, 5, observeMembers),
    hugeMs: measureFleet(defineService({ FLOOR, OTHERS }), NODES, observeServices),
  };
}

/** The median of the calls. */
function measureFleet(definition: Definition, size: number, observe: (cluster: Cluster) => readonly object[]): number {
  const { product, digest } = definition;
  const fleet = Array.from({ length: NODES / size }, (_, c) => {
    const nodes = Array.from({ length: size }, (_, n) => `  h-${c * size + n}: { roles: [member] }\n`);
    const text = `cluster: c-${c}\nproduct: ${product}\nnodes:\n${nodes.join("")}`;
    return readCluster("bench.yaml", text, new Map([[product, definition]]));
  });
  const hosts = Array.from({ length: 10 }, (_, i) => `h-${i * 500}`);
  const store = emptyObservations();
  const record = (cluster: Cluster, sequence: number) => {
    for (const [i, values] of observe(cluster).entries())
      for (const [probe, value] of Object.entries(values)) {
        const node = cluster.nodes[i]?.name ?? "";
        const about = { cluster: cluster.name, node, host: node, probe, token: sequence, asker: "", digest };
        const life = { boot: "b", start: "s", sequence, atMs: 0, tookMs: 5 };
        const yields = { result: "seen" as const, value: { sequence, ...value } };
        recordObservation(store, { observation: { ...about, ...life, yields }, receivedAt: 0, retained: false });
      }
  };
  for (const { cluster } of fleet) record(cluster, 1);
  const times = Array.from({ length: CALLS }, (_, call) => {
    const floor = call + 2;
    for (const { cluster } of findClustersOn(fleet, hosts)) record(cluster, floor);
    const before = process.threadCpuUsage();
    const clusters = findClustersOn(fleet, hosts).map((known) => ({
      ...known,
      readObservation: freshObservations(store, known.cluster.name, { watermark: floor, maxAgeMs: 1, now: 0, digest }),
      probing: "live" as const,
      clusterRecord: EMPTY_CLUSTER_RECORD,
      busy: null,
    }));
    const needs = needsOf(fleet.map(({ cluster }) => cluster));
    const { ok, reasons } = decideOkToStop({ hosts, clusters, needs, drained: new Set() });
    const { user, system } = process.threadCpuUsage(before);
    if (!ok) throw new Error(reasons[0]?.message);
    return (user + system) / 1000;
  });
  return figures(times).p50;
}

if (import.meta.main) {
  const { manyMs, hugeMs } = measureOkToStop();
  console.log(`ok-to-stop for 10 hosts among ${NODES} nodes, CPU of the decision, median of ${CALLS}`);
  console.log(`1000 clusters: ${manyMs.toFixed(1)} ms\none cluster: ${hugeMs.toFixed(1)} ms`);
}
