/** The sites that are measured, each at a usual size and at ten times that. */
import { fileURLToPath } from "node:url";
import { stringify } from "yaml";
import type { ClusterNode } from "../../../shared/cluster/cluster.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import { Unseen } from "../../support/atscale-sight.ts";
import { PLAYED_ATSCALE, type PlayedProduct } from "../acting-agents.ts";

export interface Shape {
  readonly name: "many" | "large" | "degraded" | "shared" | "history";
  /** The usual size, and what it counts. */
  readonly size: number;
  readonly unit: string;
  readonly product: PlayedProduct;
  writeFiles(size: number): string[];
}

/** The cluster that a row names. The recorded runs of the history are its runs. */
export const CLUSTER = "bi";
const PRODUCTS = fileURLToPath(new URL("product", import.meta.url));

const quorum = loadDefinition(`${PRODUCTS}/quorum/product.yaml`);
const MAY_RUN = { ok: true, reason: "", argv: ["true"] };
const ZONES = 3;
const readNumber = ({ name }: ClusterNode): number => Number(name.split("-").at(-1));
const PLAYED_QUORUM: PlayedProduct = {
  definition: quorum,
  folder: PRODUCTS,
  readValues: (_cluster, node, isUp) => ({
    "roll-call": { digest: quorum.digest, runner: "detached", actions: { stop: MAY_RUN, start: MAY_RUN } },
    state: { status: isUp ? 200 : 404, body: `${readNumber(node) % ZONES}`, reachable: "yes" },
  }),
};

/** Every fifth node is unknown. */
const PLAYED_DEGRADED: PlayedProduct = {
  ...PLAYED_QUORUM,
  readValues: (cluster, node, isUp) => ({
    ...PLAYED_QUORUM.readValues(cluster, node, isUp),
    ...(readNumber(node) % 5 === 4 && { state: new Unseen("no answer within 5 s") }),
  }),
};

const listAtscaleRoles = (i: number): string[] => [["coordinator", "engine", "engine"][i] ?? "query-engine"];

/** By product, the roles of node number `i`. MongoDB and MySQL are missing, since they allow only a few nodes. */
export const ROLES: Readonly<Record<string, (i: number) => string[]>> = {
  atscale: listAtscaleRoles,
  ocient: (i) => (i < 3 ? ["administrator", "sql"] : [i % 10 === 0 ? "loader" : "foundation"]),
  singlestore: (i) => [i === 0 ? "master-aggregator" : i % 10 === 1 ? "child-aggregator" : "leaf"],
  redis: (i) => (i < 3 ? ["server", "sentinel"] : ["server"]),
  ...Object.fromEntries(["etcd", "patroni", "galera", "rabbitmq"].map((product) => [product, () => ["member"]])),
};

export function writeClusterFile(product: string, size: number, n = 0, nameHost?: (i: number) => string): string {
  const cluster = n === 0 ? CLUSTER : `${CLUSTER}${n}`;
  const nodes = Array.from({ length: size }, (_, i) => [
    `${cluster}-${i}`,
    { roles: ROLES[product]?.(i) ?? ["member"], ...(nameHost && { host: nameHost(i) }) },
  ]);
  return stringify({ cluster, product, labels: { env: n % 2 ? "test" : "prod" }, nodes: Object.fromEntries(nodes) });
}

export const SHAPES: readonly Shape[] = [
  {
    ...{ name: "many", size: 20, unit: "clusters of 3 nodes", product: PLAYED_QUORUM },
    writeFiles: (size) => Array.from({ length: size }, (_, n) => writeClusterFile("quorum", 3, n)),
  },
  {
    ...{ name: "large", size: 50, unit: "nodes in one cluster", product: PLAYED_QUORUM },
    writeFiles: (size) => [writeClusterFile("quorum", size)],
  },
  {
    ...{ name: "degraded", size: 50, unit: "nodes in one cluster, a fifth of them unknown", product: PLAYED_DEGRADED },
    writeFiles: (size) => [writeClusterFile("quorum", size)],
  },
  {
    ...{ name: "shared", size: 15, unit: "clusters of 3 nodes, 3 nodes on each host", product: PLAYED_QUORUM },
    // Each cluster shares hosts with its neighbours, so that all are connected.
    writeFiles: (size) =>
      Array.from({ length: size }, (_, n) => writeClusterFile("quorum", 3, n, (i) => `${CLUSTER}-${(n + i) % size}`)),
  },
  {
    ...{ name: "history", size: 500, unit: "ended runs", product: PLAYED_ATSCALE },
    writeFiles: () => [writeClusterFile("atscale", 3)],
  },
];
