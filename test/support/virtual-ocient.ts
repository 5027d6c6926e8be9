/**
 * A virtual Ocient system of any shape with its controller and agents.
 */
import { fileURLToPath } from "node:url";
import type { Role, Setup } from "../../controller/simulator/products/ocient/world/state.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import { loadDefinition } from "../../shared/definition/load-definition.ts";
import { OcientHosts } from "./ocient-hosts.ts";
import { sceneOn, type VirtualScene } from "./virtual-scene.ts";

export const ocient = loadDefinition(
  fileURLToPath(new URL("../../shared/products/ocient/product.yaml", import.meta.url)),
);

export interface OcientOptions {
  /** The cluster file. */
  readonly text: string;
  readonly start?: "up" | "stopped";
  readonly setup?: Partial<Setup>;
  readonly faults?: readonly string[];
  /** Interval of the agents' periodic probes; 0 means never. */
  readonly beatMs?: number;
}

export type OcientScene = VirtualScene<OcientHosts>;

export function ocientScene({ text, start = "up", setup = {}, faults = [], beatMs = 0 }: OcientOptions): OcientScene {
  const { cluster } = readCluster("oc.yaml", text, new Map([["ocient", ocient]]));
  const nodes = Object.fromEntries(
    cluster.nodes.map(({ name, roles }) => [name, { roles: roles as readonly Role[], names: [name] }]),
  );
  const whole: Setup = {
    cluster: cluster.name,
    seed: 1,
    nodes,
    start,
    epochMs: Date.UTC(2026, 10, 21, 20),
    units: { rolehostd: "rolehostd", lat: "lat" },
    ports: { sql: 4050, lat: 8080 },
    parityWidth: Number(cluster.options.parityWidth ?? 1),
    stopTimeoutMs: 1_800_000,
    lat: true,
    ...setup,
  };
  return sceneOn(
    { cluster, definition: ocient, beatMs },
    (clock) => new OcientHosts(whole, ocient, cluster.options, clock),
    faults,
  );
}
