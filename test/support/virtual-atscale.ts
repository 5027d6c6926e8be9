/**
 * A virtual AtScale cluster of any shape with its controller and agents, and helpers to judge it.
 */

import type { RunEvent } from "../../controller/run/model/run-events.ts";
import type { Role } from "../../controller/simulator/products/atscale/world/state.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import { withFeatureFlags } from "../../shared/definition/feature-flags.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { atscale } from "./atscale-sight.ts";
import { VirtualHosts } from "./virtual-hosts.ts";
import { repeatedIds, sceneOn, type VirtualScene } from "./virtual-scene.ts";

export interface SceneOptions {
  /** By node: its roles. */
  readonly nodes?: Readonly<Record<string, readonly Role[]>>;
  readonly leader?: string;
  readonly start?: "up" | "stopped";
  readonly seed?: number;
  readonly beatMs?: number;
  /** Whether a load balancer is in front of the query engines. */
  readonly balancer?: boolean;
  /** The product's definition, if a test changes it. */
  readonly definition?: Definition;
}

/** Here `begun` gives "COMMAND NODE", e.g. "stop q1". */
export type Scene = VirtualScene<VirtualHosts>;

/** The smallest cluster in which the whole order matters: two query engines, a replica, the leader, the coordinator. */
export const FIVE: NonNullable<SceneOptions["nodes"]> = {
  c1: ["coordinator"],
  e1: ["engine"],
  e2: ["engine"],
  q1: ["query-engine"],
  q2: ["query-engine"],
};
/** The smallest one with a replica. */
export const THREE: NonNullable<SceneOptions["nodes"]> = { c1: ["coordinator"], e1: ["engine"], e2: ["engine"] };

export function atscaleScene({
  nodes = FIVE,
  leader = "e1",
  start = "up",
  seed = 1,
  beatMs = 0,
  balancer = false,
  definition = atscale,
}: SceneOptions = {}): Scene {
  const lines = Object.entries(nodes).map(([name, roles]) => `  ${name}: { roles: [${roles.join(", ")}] }`);
  const text = `cluster: bi\nproduct: atscale\noptions: { balancer: ${balancer} }\nnodes:\n${lines.join("\n")}\n`;
  const { cluster } = readCluster("bi.yaml", text, new Map([["atscale", definition]]));
  const members = Object.fromEntries(Object.entries(nodes).map(([name, roles]) => [name, { roles, member: name }]));
  const looks = { layout: "stock", columns: "old", replicaState: "running" } as const;
  const epochMs = Date.UTC(2026, 10, 21, 20);
  const setup = { cluster: "bi", seed, nodes: members, leader, start, balancer, ...looks, epochMs };
  const here = withFeatureFlags(definition, cluster.options);
  const scene = sceneOn({ cluster, definition: here, beatMs }, (clock) => new VirtualHosts(setup, here, clock));
  return {
    ...scene,
    begun: () => scene.hosts.begun.map(({ node, command }) => `${command.replace("atscale_", "")} ${node}`),
  };
}

/** Ids that were journalled as issued more than once, and commands that began twice on a node without the opposite one in between. */
export function twice(scene: Scene): string[] {
  const found = repeatedIds(scene);
  const last = new Map<string, string>();
  for (const command of scene.begun()) {
    const [verb = "", node = ""] = command.split(" ");
    if (last.get(node) === verb) found.push(`begun twice: ${command}`);
    last.set(node, verb);
  }
  return found;
}

export const endedOf = (events: readonly RunEvent[]) =>
  events.flatMap((event) => (event.type === "command-ended" ? [`${event.id} ${event.ended.outcome}`] : []));
