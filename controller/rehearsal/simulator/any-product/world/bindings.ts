/**
 * Who holds a role that moves by itself, such as the leader.
 */
import type { SelectorDefinition } from "../../../../../shared/definition/schema.ts";
import { hostOf } from "../../world/scene.ts";
import { listHandOvers } from "./goals.ts";
import { isUp } from "./shows.ts";
import type { Setup, World } from "./state.ts";

/** Of the first of its roles that the cluster has. */
export function candidatesOf(
  { setup: { definition, nodes } }: { readonly setup: Pick<Setup, "definition" | "nodes"> },
  binding: string,
): string[] {
  const among = definition.bindings[binding]?.among ?? [];
  const groups = among.map((role) => Object.keys(nodes).filter((node) => nodes[node]?.roles.includes(role)));
  return groups.find((group) => group.length > 0) ?? [];
}

/** Another node that is up takes the place of one that is not, or that hands over. */
export function elect(world: World, handsOver: string | null = null): void {
  for (const [binding, node] of Object.entries(world.bound)) {
    if (node !== handsOver && isUp(world, node)) continue;
    const next = candidatesOf(world, binding).find((one) => one !== node && isUp(world, one));
    if (next !== undefined) bindNode(world, binding, next);
  }
}

export function takeOver(world: World, node: string): void {
  for (const binding of Object.keys(world.bound))
    if (candidatesOf(world, binding).includes(node) && isUp(world, node)) bindNode(world, binding, node);
}

/** A node that leads again has to hand over again. */
function bindNode(world: World, binding: string, node: string): void {
  const { definition } = world.setup;
  const host = hostOf(world, node);
  const goals = listHandOvers(definition, binding).map((action) => definition.actions[action]?.goal);
  if (world.bound[binding] !== node) host.reached = host.reached.filter((goal) => !goals.includes(goal));
  world.bound[binding] = node;
}

export function isSelected({ setup, bound }: World, on: SelectorDefinition, node: string): boolean {
  if (on === "all") return true;
  const roles = setup.nodes[node]?.roles ?? [];
  if (on.roles && !on.roles.some((role) => roles.includes(role))) return false;
  if (on.except?.some((role) => roles.includes(role))) return false;
  if (on.is !== undefined && bound[on.is] !== node) return false;
  return on.isNot === undefined || bound[on.isNot] !== node;
}
