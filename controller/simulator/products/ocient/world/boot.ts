/**
 * The kernel's boot id of a host; it differs for each boot.
 */
import { uuid } from "../../../world/chance.ts";
import { hostOf } from "./scene.ts";
import type { World } from "./state.ts";

export const bootId = (world: World, node: string): string =>
  uuid(world.setup.seed, "boot", node, hostOf(world, node).boot);
