/**
 * A host loses power, reboots, and returns.
 */
import { killCalls } from "../../../world/scene.ts";
import { bootId } from "./begin.ts";
import { hostOf, type Scene, schedule } from "./scene.ts";
import { REBOOT_MS } from "./timings.ts";
import { forgetUnits, startUnit } from "./units.ts";

export function powerLost(scene: Scene, node: string): void {
  const host = hostOf(scene.world, node);
  host.latLingers = false;
  forgetUnits(scene, node);
}

/** The host is up again and starts its enabled units. */
export function powerBack(scene: Scene, node: string): void {
  const { world } = scene;
  const host = hostOf(world, node);
  host.dark = false;
  host.boot += 1;
  scene.effects.push({ type: "booted", node, boot: bootId(world, node) });
  killCalls(scene, [node]);
  for (const name of ["rolehostd", "lat"] as const) if (host.units[name]?.enabled) startUnit(scene, node, name);
}

export function reboot(scene: Scene, node: string): void {
  powerLost(scene, node);
  hostOf(scene.world, node).dark = true;
  schedule(scene, REBOOT_MS, { kind: "boots", node });
}
