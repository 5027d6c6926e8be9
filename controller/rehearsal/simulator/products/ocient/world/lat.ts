/**
 * The Loading and Transformation service on a Loader, and whether the node is loading.
 */
import { hasFault } from "./faults.ts";
import { hasRole, hostOf, isAlive, type Scene, schedule } from "./scene.ts";
import type { World } from "./state.ts";
import { LAT_LINGERS_MS } from "./timings.ts";

export function latEnded(scene: Scene, node: string): void {
  if (hasFault(scene.world, node, "lat-lingers")) {
    hostOf(scene.world, node).latLingers = true;
    schedule(scene, LAT_LINGERS_MS, { kind: "lat-gone", node });
  }
}

/** Through its LAT, or through a pipeline if it has none. */
export function isLoading(world: World, node: string): boolean {
  if (!hasRole(world, node, "loader") || !hasFault(world, node, "load-holds")) return false;
  if (hostOf(world, node).units.lat) return isAlive(world, node, "lat");
  return world.pipelines.some((pipeline) => pipeline.node === node && pipeline.state === "RUNNING");
}
