import { join } from "node:path";
import type { Cluster, ClusterNode } from "../../shared/cluster/cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { candidates } from "../cluster/observations/bindings.ts";
import { linkPaths } from "./paths.ts";
import { installHostCommands } from "./simulator/calls/host-commands.ts";
import { listHostFaults } from "./staged-faults.ts";

/** One simulated cluster. */
export interface StagedCluster {
  readonly cluster: Cluster;
  readonly definition: Definition;
  /** Text of the cluster file, imported by the controller. */
  readonly text: string;
  /** Initial state of the simulated cluster. */
  readonly start: "up" | "stopped";
  /** NODE:FAULT, as the product's simulator defines them. */
  readonly faults: readonly string[];
  /** Initial bound node of each binding; the first candidate if left out. */
  readonly boundNodes: Readonly<Record<string, string>>;
  /** Additional keys for the simulator. */
  readonly simulator?: Readonly<Record<string, unknown>>;
}

/** A cluster and its simulator's directory. */
export interface Scene extends StagedCluster {
  readonly worldDir: string;
}

export function scenesOf(first: StagedCluster, beside: readonly StagedCluster[], dir: string): [Scene, ...Scene[]] {
  const scene = (staged: StagedCluster, folder: string): Scene => ({
    ...staged,
    boundNodes: { ...firstBoundNodes(staged), ...staged.boundNodes },
    worldDir: join(dir, folder),
  });
  return [scene(first, "world"), ...beside.map((staged) => scene(staged, `world-${staged.cluster.name}`))];
}

export function sceneOf(scenes: readonly Scene[], name: string): Scene {
  const scene = scenes.find(({ cluster }) => cluster.name === name);
  if (!scene) throw new TypeError(`no cluster ${name} is on this stage`);
  return scene;
}

/** A host has one file tree, named after its first node. */
export const treesOf = ({ cluster }: Scene): string[] => [
  ...new Set(cluster.nodes.map(({ host }) => firstOn(cluster, host)?.name ?? host)),
];

export function sysrootOf(scenes: readonly Scene[], host: string): string {
  const scene = scenes.find(({ cluster }) => firstOn(cluster, host) !== undefined);
  // The host of a proxy.
  if (!scene) return join(scenes[0]?.worldDir ?? "", "..", "proxy-hosts", host);
  return join(scene.worldDir, "hosts", firstOn(scene.cluster, host)?.name ?? host);
}

export async function prepareTree(scene: Scene, node: string): Promise<void> {
  const { cluster, definition, worldDir } = scene;
  installHostCommands(worldDir, node, listFaultsOn(scene, cluster.nodes.find(({ name }) => name === node)?.host));
  await linkPaths(cluster, definition, join(worldDir, "hosts", node));
}

export function listFaultsOn({ cluster, faults }: StagedCluster, host: string | undefined): string[] {
  const nodes = cluster.nodes.flatMap((node) => (node.host === host ? [node.name] : []));
  return listHostFaults(faults, nodes);
}

function firstBoundNodes({ cluster, definition, boundNodes }: StagedCluster): Record<string, string> {
  const found = Object.entries(definition.bindings).flatMap(([name, binding]) => {
    const [first] = candidates(cluster, binding);
    return first ? [[name, boundNodes[name] ?? first.name]] : [];
  });
  return Object.fromEntries(found) as Record<string, string>;
}

/** A host's file tree has the name of the first node declared on it. */
export const firstOn = ({ nodes }: Cluster, host: string): ClusterNode | undefined =>
  nodes.find((node) => node.host === host);
