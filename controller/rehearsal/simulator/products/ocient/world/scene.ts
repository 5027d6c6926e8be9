/**
 * Reads and changes the working copy of a world during one step.
 */
import type { Effect } from "../../../model.ts";
import { type Scene as AnyScene, hostOf } from "../../../world/scene.ts";
import type { Role, Unit, UnitName, World } from "./state.ts";

export { endCall, harm, hostOf, say, schedule } from "../../../world/scene.ts";

/** Effects of this product only: rolehostd writes its log, or the log is rotated. */
export type LogEffect =
  | { readonly type: "logged"; readonly node: string; readonly text: string }
  | { readonly type: "rotated"; readonly node: string }
  /** The kernel's id of this boot. */
  | { readonly type: "booted"; readonly node: string; readonly boot: string };

export type Scene = AnyScene<World, Effect | LogEffect>;

/** Null if the host has no such unit. */
export const unitOf = (world: World, node: string, name: UnitName): Unit | null => hostOf(world, node).units[name];

const rolesOf = (world: World, node: string): readonly Role[] => world.setup.nodes[node]?.roles ?? [];

export const hasRole = (world: World, node: string, role: Role) => rolesOf(world, node).includes(role);

export const nodesWith = (world: World, role: Role): string[] =>
  Object.keys(world.setup.nodes).filter((node) => hasRole(world, node, role));

/** A process of the unit exists. */
export function isAlive(world: World, node: string, name: UnitName = "rolehostd"): boolean {
  const unit = unitOf(world, node, name);
  return unit !== null && (unit.state === "active" || unit.state === "stopping");
}

export const isQuiescing = (world: World, node: string) => hostOf(world, node).units.rolehostd.state === "stopping";

/** It has joined the system and is not stopping. */
export const isReady = (world: World, node: string) =>
  hostOf(world, node).daemon === "ready" && hostOf(world, node).units.rolehostd.state === "active";

/** Its rolehostd is no longer the one with which the world began. */
export const wasRestarted = (world: World, node: string): boolean => hostOf(world, node).units.rolehostd.run > 1;
