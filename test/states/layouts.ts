/** The small cluster of each product in the table of states, and what its model says about serving and starting. */

import { isUp } from "../../controller/rehearsal/simulator/products/atscale/world/scene.ts";
import { dataAvailable, quorumReady } from "../../controller/rehearsal/simulator/products/ocient/world/availability.ts";
import { isReady } from "../../controller/rehearsal/simulator/products/ocient/world/scene.ts";
import { isRecovered } from "../../controller/rehearsal/simulator/products/singlestore/world/cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import type { AnyHosts } from "../simulation/products/any-product.ts";
import type { AtscaleHosts } from "../simulation/products/atscale.ts";
import { loadBundled, type ProductWorld } from "../simulation/products/model.ts";
import type { OcientHosts } from "../simulation/products/ocient.ts";
import type { SingleStoreHosts } from "../simulation/products/singlestore.ts";

export type Product = "atscale" | "ocient" | "singlestore" | "patroni" | "galera";

export interface Layout {
  /** The role of each node. Every node has a host of its own name. */
  readonly roles: Readonly<Record<string, string>>;
  /** Two nodes that can be exchanged. */
  readonly twins?: readonly [string, string];
  /** The vendor's order of a stop. */
  readonly stopOrder: readonly string[];
  /** The nodes that can lead, with the newest copy first. */
  listLeaders?(world: ProductWorld): readonly string[];
  /** Whether a client can use all the data. */
  serves(world: ProductWorld): boolean;
  /** Whether the cluster can serve without these hosts, and lose no write. */
  allowsStart(world: ProductWorld, off: readonly string[]): boolean;
}

/** Node a leads at first. */
const THREE_MEMBERS: Layout = {
  roles: { a: "member", b: "member", c: "member" },
  twins: ["b", "c"],
  stopOrder: ["b", "c", "a"],
  listLeaders: (hosts) => [...Object.values((hosts as AnyHosts).world.bound), "a", "c", "b"],
  serves: (world) => ["a", "b", "c"].some((node) => world.isRunning?.(node)),
  allowsStart(hosts, off) {
    const copies = Object.entries((hosts as AnyHosts).world.hosts);
    const newest = Math.max(...copies.map(([, { writes }]) => writes));
    return copies.some(([node, { writes }]) => writes === newest && !off.includes(node));
  },
};

export const LAYOUTS: Readonly<Record<Product, Layout>> = {
  atscale: {
    roles: { c1: "coordinator", e1: "engine", e2: "engine", q1: "query-engine" },
    stopOrder: ["q1", "e2", "e1", "c1"],
    listLeaders: (hosts) => [(hosts as AtscaleHosts).world.store.lastLeader, "e1", "e2"],
    serves(hosts) {
      const { world } = hosts as AtscaleHosts;
      return world.store.leader !== null && isUp(world, world.store.leader);
    },
    allowsStart: (hosts, off) => !off.includes("c1") && !off.includes((hosts as AtscaleHosts).world.store.lastLeader),
  },
  ocient: {
    roles: { a1: "administrator", s1: "sql", f1: "foundation", f2: "foundation", l1: "loader" },
    twins: ["f1", "f2"],
    stopOrder: ["l1", "f1", "f2", "s1", "a1"],
    serves(hosts) {
      const { world } = hosts as OcientHosts;
      return quorumReady(world) && isReady(world, "s1") && dataAvailable(world);
    },
    allowsStart: (_, off) => !off.includes("a1") && !off.includes("s1") && !(off.includes("f1") && off.includes("f2")),
  },
  singlestore: {
    roles: { m1: "master-aggregator", c1: "child-aggregator", l1: "leaf", l2: "leaf" },
    twins: ["l1", "l2"],
    stopOrder: ["m1", "c1", "l1", "l2"],
    serves(hosts) {
      const { world } = hosts as SingleStoreHosts;
      const hasAggregator = ["m1", "c1"].some((node) => world.nodes[node]?.online);
      const isServed = (leaf: string) => isRecovered(world, leaf) && world.nodes[leaf]?.online;
      return hasAggregator && world.metadata.partitions.every(({ master }) => isServed(master));
    },
    allowsStart: (_, off) => !off.includes("m1") && !(off.includes("l1") && off.includes("l2")),
  },
  patroni: THREE_MEMBERS,
  galera: THREE_MEMBERS,
};

export const PRODUCTS = Object.keys(LAYOUTS) as Product[];
export const DEFINITIONS = Object.fromEntries(PRODUCTS.map((name) => [name, loadBundled(name)])) as Record<
  Product,
  Definition
>;
