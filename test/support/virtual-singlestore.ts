/**
 * A virtual SingleStore cluster of any shape with its controller and agents.
 */
import { fileURLToPath } from "node:url";
import { setupOf, worldSchema } from "../../controller/simulator/products/singlestore/config.ts";
import type { Setup } from "../../controller/simulator/products/singlestore/world/state.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import { loadDefinition } from "../../shared/definition/load-definition.ts";
import { SingleStoreHosts } from "./singlestore-hosts.ts";
import { sceneOn, type VirtualScene } from "./virtual-scene.ts";

export const singlestore = loadDefinition(
  fileURLToPath(new URL("../../shared/products/singlestore/product.yaml", import.meta.url)),
);

export interface SingleStoreOptions {
  /** The cluster file. */
  readonly text: string;
  readonly start?: "up" | "stopped";
  readonly setup?: Partial<Setup>;
  readonly faults?: readonly string[];
  /** attach_rebalance_delay_seconds; the vendor's 120 if left out. */
  readonly attachDelaySeconds?: number;
}

export type SingleStoreScene = VirtualScene<SingleStoreHosts>;

export function singlestoreScene({
  text,
  start = "up",
  setup = {},
  faults = [],
  attachDelaySeconds = 120,
}: SingleStoreOptions): SingleStoreScene {
  const { cluster } = readCluster("wh.yaml", text, new Map([["singlestore", singlestore]]));
  const config = worldSchema.parse({
    cluster: cluster.name,
    dir: "/virtual",
    start,
    attachDelaySeconds,
    options: cluster.options,
    nodes: Object.fromEntries(
      cluster.nodes.map(({ name, roles, host, id, port }, i) => [
        name,
        { roles, host, address: `127.9.9.${i + 1}`, ...(id ? { id } : {}), ...(port ? { port } : {}) },
      ]),
    ),
  });
  const whole: Setup = { ...setupOf(config, Date.UTC(2026, 10, 21, 20)), ...setup };
  return sceneOn(
    { cluster, definition: singlestore },
    (clock) => new SingleStoreHosts(whole, singlestore, cluster, clock),
    faults,
  );
}
