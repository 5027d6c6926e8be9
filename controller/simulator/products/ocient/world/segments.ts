/**
 * The segments on Foundation nodes, and whether the data is readable.
 */
import { hasFault } from "../../../world/faults.ts";
import { hostOf, isAlive, nodesWith } from "./scene.ts";
import type { World } from "./state.ts";

export type SegmentStatus = "INTACT" | "DAMAGED" | "MISSING" | "REBUILDING";

/** Segment groups of the simulated storage cluster; each has one segment on every Foundation node. */
export const SEGMENT_GROUPS = 4;

/** State of a Foundation node's segments. */
export function segmentStatus(world: World, node: string): SegmentStatus {
  const there = isAlive(world, node) && hostOf(world, node).segments === "there";
  if (!there || hasFault(world, node, "segments-missing")) return "MISSING";
  if (hasFault(world, node, "segments-damaged")) return "DAMAGED";
  return hasFault(world, node, "rebuild-running") ? "REBUILDING" : "INTACT";
}

/** Foundation nodes whose segments cannot be read; `without` counts as one of them. */
export function unreadable(world: World, without?: string): string[] {
  return nodesWith(world, "foundation").filter((node) => node === without || segmentStatus(world, node) !== "INTACT");
}

/** Parity can make up for the lost ones. */
export const dataAvailable = (world: World, without?: string) =>
  unreadable(world, without).length <= world.setup.parityWidth;
