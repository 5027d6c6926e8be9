/** Finds why a start of a node could lose data or cannot work. It reads the product's model alone, and nothing of Muster's. */
import { candidatesOf } from "../../../controller/rehearsal/simulator/any-product/world/bindings.ts";
import { asOf } from "../../../controller/rehearsal/simulator/products/atscale/world/copies.ts";
import { postgresNodes } from "../../../controller/rehearsal/simulator/products/atscale/world/topology.ts";
import type { REBOOT_EXCUSES } from "../excuses/reboot-excuses.ts";
import { AnyHosts } from "../products/any-product.ts";
import { AtscaleHosts } from "../products/atscale.ts";
import { SingleStoreHosts } from "../products/singlestore.ts";
import type { ClusterStage } from "../stage.ts";

export interface Obstacle {
  readonly name: keyof typeof REBOOT_EXCUSES | "command-interrupted";
  readonly cause: string;
}

/** By product: the roles of which a majority must run. */
const VOTERS: Readonly<Record<string, readonly string[]>> = {
  etcd: ["member"],
  mongodb: ["member", "arbiter"],
  ocient: ["administrator"],
};

/** `held`: the nodes that are down and must stay so. */
export function findObstacle(stage: ClusterStage, node: string, held: readonly string[]): Obstacle | null {
  const { world } = stage;
  const lacking = findLackingRole(stage, held);
  if (lacking) return lacking;
  if (world instanceof AnyHosts) return judgeCopies(world, held);
  if (world instanceof AtscaleHosts) return judgePostgres(world, node, held);
  return world instanceof SingleStoreHosts ? judgeLeaves(stage, world, held) : null;
}

/** What a command of autostart costs although the model records no harm: that takes every stop and every `--without` for a person's choice. */
export function findLoss(
  { world }: ClusterStage,
  node: string,
  action: string,
  without: readonly string[],
): string | null {
  if (world instanceof AtscaleHosts) return action === "stop" && world.world.store.leader === node ? "it leads" : null;
  const obstacle = world instanceof AnyHosts ? judgeCopies(world, without) : null;
  return obstacle?.name === "newest-copy-stays-down" ? obstacle.cause : null;
}

const listWithRoles = ({ scene }: ClusterStage, wanted: readonly string[]): string[] =>
  scene.declared.nodes.flatMap(({ name, roles }) => (roles.some((role) => wanted.includes(role)) ? name : []));

export function findLackingRole(stage: ClusterStage, held: readonly string[]): Obstacle | null {
  for (const [role, { min = 0 }] of Object.entries(stage.model.definition.roles))
    if (min > 0 && listWithRoles(stage, [role]).every((node) => held.includes(node)))
      return { name: "needed-node-stays-down", cause: `every ${role} stays down` };
  const voters = listWithRoles(stage, VOTERS[stage.model.name] ?? []);
  const away = voters.filter((node) => held.includes(node));
  if (away.length === 0 || 2 * away.length < voters.length) return null;
  return { name: "needed-node-stays-down", cause: `there is no majority without ${away}` };
}

function judgeCopies({ world, isRunning }: AnyHosts, held: readonly string[]): Obstacle | null {
  const [name = "", binding] = Object.entries(world.setup.definition.bindings).find(([, one]) => one.furthest) ?? [];
  const copies = candidatesOf(world, name);
  const away = copies.filter((node) => held.includes(node));
  if (away.length === 0 || copies.some(isRunning)) return null;
  if (binding?.furthest?.afterStart)
    return { name: "copy-needs-its-server", cause: `only a server on ${away} could show its copy` };
  return findNewestHeld(copies, held, (node) => world.hosts[node]?.writes ?? 0);
}

function judgePostgres({ world }: AtscaleHosts, node: string, held: readonly string[]): Obstacle | null {
  const isLed = world.store.leader !== null;
  const damage = world.faults.find((one) => one.name.startsWith("volume-") && (!isLed || one.node === node));
  if (damage) return { name: "volume-damaged", cause: `${damage.node}: ${damage.name}` };
  return isLed ? null : findNewestHeld(postgresNodes(world), held, (one) => asOf(world, one));
}

function findNewestHeld(
  copies: readonly string[],
  held: readonly string[],
  measure: (node: string) => number,
): Obstacle | null {
  const reach = Math.max(...copies.filter((node) => !held.includes(node)).map(measure));
  const newest = copies.find((node) => measure(node) > reach);
  return newest ? { name: "newest-copy-stays-down", cause: `only ${newest} has the last writes` } : null;
}

function judgeLeaves(stage: ClusterStage, hosts: SingleStoreHosts, held: readonly string[]): Obstacle | null {
  const { metadata, setup } = hosts.world;
  const away = listWithRoles(stage, ["leaf"]).filter((node) => held.includes(node));
  if (away.length > 0 && setup.redundancy === 1)
    return { name: "needed-node-stays-down", cause: `${away} holds the only copy of its partitions` };
  const lastMs = Math.max(...Object.values(metadata.leaves).map(({ sinceMs }) => sinceMs));
  const isAnyOnline = Object.values(metadata.leaves).some(({ state }) => state === "online");
  const fellWithOthers = away.filter((node) => {
    const { state, sinceMs } = metadata.leaves[node] ?? {};
    return state === "online" || (state === "offline" && sinceMs === lastMs && !isAnyOnline);
  });
  if (fellWithOthers.length === 0 || hosts.isRunning(metadata.master)) return null;
  const cause = `only the master could show whether ${fellWithOthers} has master partitions, and would fail them over`;
  return { name: "copy-needs-its-server", cause };
}

/** One more than the boots in a row after which autostart starts a node. */
const LOOP_BOOTS = 6;
/** The ten minutes up that end a row, and five more for the outage and the start. */
const LOOP_GAP_MS = 900_000;

export function isInBootLoop({ hosts, scene }: ClusterStage, node: string): boolean {
  const times = hosts.get(scene.hosts[node] ?? "")?.bootTimesMs.slice(-LOOP_BOOTS) ?? [];
  return times.length === LOOP_BOOTS && times.every((atMs, index) => atMs - (times[index - 1] ?? atMs) < LOOP_GAP_MS);
}
