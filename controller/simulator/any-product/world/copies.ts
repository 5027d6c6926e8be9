/** The copies of the data, for a definition that compares them as sets. Nodes that are up take writes, and the others fall behind. */
import { hasFault } from "../../world/faults.ts";
import { harm } from "../../world/scene.ts";
import { candidatesOf } from "./bindings.ts";
import { phasesOf, standing } from "./goals.ts";
import { hostOf, isUp } from "./shows.ts";
import type { Scene, World } from "./state.ts";

const findCompared = ({ setup }: World) => Object.entries(setup.definition.bindings).find(([, one]) => one.furthest);
const hasOwnWrite = (world: World, node: string) => hasFault(world, node, "diverged") && !isUp(world, node);

export function replicateWrite(world: World): void {
  if (!findCompared(world)) return;
  const up = Object.keys(world.hosts).flatMap((node) => (isUp(world, node) ? [hostOf(world, node)] : []));
  const next = Math.max(...up.map(({ writes }) => writes)) + 1;
  for (const host of up) host.writes = next;
}

/** Empty if the copy cannot be read now. */
export function describeCopy(world: World, node: string): { copy?: string } {
  const furthest = findCompared(world)?.[1].furthest;
  const { reached, writes } = hostOf(world, node);
  const isDown = reached.length === 0 || reached.includes(standing(world.setup.definition, "stop") ?? "");
  if (!furthest || (furthest.afterStart && isDown)) return {};
  return { copy: `cluster:1-${writes}${hasOwnWrite(world, node) ? `,own-${node}:1` : ""}` };
}

/** If the action starts the cluster from this node, the node is bound from now on, and what its copy lacks is lost. */
export function foundCluster(scene: Scene, node: string, action: string): void {
  const { world } = scene;
  const [binding] = findCompared(world) ?? [];
  const phases = phasesOf(world.setup.definition, "start").filter((phase) => phase.do === action);
  const founding = phases.filter(({ on }) => on !== "all" && on.is === binding);
  if (binding === undefined || founding.length === 0 || !candidatesOf(world, binding).includes(node)) return;
  const others = candidatesOf(world, binding).filter((one) => one !== node && !world.setup.leftOut.includes(one));
  const serving = others.find((one) => isUp(world, one));
  if (serving !== undefined) {
    // Otherwise the same action also joins.
    if (founding.length === phases.length)
      harm(scene, "second-cluster", node, `${action} on ${node} while ${serving} is up`);
    return;
  }
  const ahead = others.find((one) => hostOf(world, one).writes > hostOf(world, node).writes || hasOwnWrite(world, one));
  if (ahead !== undefined) harm(scene, "stale-first", node, `${action} on ${node}, which lacks writes of ${ahead}`);
  world.bound[binding] = node;
}
