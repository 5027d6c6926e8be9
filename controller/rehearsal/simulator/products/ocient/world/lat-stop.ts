/** How the Loading and Transformation service stops. */
import { between } from "../../../world/chance.ts";
import { hasFault } from "./faults.ts";
import { hostOf, type Scene, schedule } from "./scene.ts";
import type { Unit } from "./state.ts";
import { LAT_SHUTDOWN_MS, LAT_STOPS_MS } from "./timings.ts";
import { CLEAN, endUnit, enter } from "./units.ts";

export function beginLatStop(scene: Scene, node: string, unit: Unit): void {
  const { world } = scene;
  enter(world, unit, "stopping");
  unit.stopWanted = true;
  const slow = hasFault(world, node, "lat-slow-stop");
  const afterMs = slow ? LAT_SHUTDOWN_MS : between(world.setup.seed, LAT_STOPS_MS, node, "lat stops", unit.run);
  schedule(scene, afterMs, { kind: "lat-stops", node, run: unit.run });
}

export function latStops(scene: Scene, { node, run }: { node: string; run: number }): void {
  const { lat } = hostOf(scene.world, node).units;
  if (lat?.run === run && lat.state === "stopping") endUnit(scene, node, "lat", CLEAN);
}
