/** Whether a client could use all the data, by the simulator's own state. */

import { dataAvailable, quorumReady } from "../../controller/rehearsal/simulator/products/ocient/world/availability.ts";
import { isReady } from "../../controller/rehearsal/simulator/products/ocient/world/scene.ts";
import { isRecovered } from "../../controller/rehearsal/simulator/products/singlestore/world/cluster.ts";
import type { Product } from "../simulation/histories/history-site.ts";
import type { AtscaleHosts } from "../simulation/products/atscale.ts";
import type { ProductWorld } from "../simulation/products/model.ts";
import type { OcientHosts } from "../simulation/products/ocient.ts";
import type { SingleStoreHosts } from "../simulation/products/singlestore.ts";

export function modelServes(product: Product, hosts: ProductWorld): boolean {
  if (product === "atscale") {
    const { world } = hosts as AtscaleHosts;
    return world.store.leader !== null && Object.values(world.hosts).some(({ ping }) => ping === "warm");
  }
  if (product === "ocient") {
    const { world } = hosts as OcientHosts;
    return quorumReady(world) && (isReady(world, "s1") || isReady(world, "s2")) && dataAvailable(world);
  }
  const { world } = hosts as SingleStoreHosts;
  const hasAggregator = ["m1", "c1", "c2"].some((node) => world.nodes[node]?.online);
  const isServed = (leaf: string) => isRecovered(world, leaf) && world.nodes[leaf]?.online;
  return hasAggregator && world.metadata.partitions.every(({ master }) => isServed(master));
}
