/** Whether the system can serve: the segments on Foundation nodes, and the majority of the Administrator nodes. */
import { hasFault } from "../../../world/faults.ts";
import { hostOf, isAlive, isReady, nodesWith } from "./scene.ts";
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

// The majority of the declared Administrator nodes, without which no node joins, queries or loads.

/** floor(n/2)+1 of the declared nodes. */
export const quorumOf = (world: World) => Math.floor(nodesWith(world, "administrator").length / 2) + 1;

/** Whether a majority runs rolehostd, ready or not. A quiescing one still serves. */
export const hasQuorum = (world: World) => aliveAdministrators(world).length >= quorumOf(world);

export const aliveAdministrators = (world: World) =>
  nodesWith(world, "administrator").filter((node) => isAlive(world, node));

/** A majority that has joined, not only started. */
export const quorumReady = (world: World) =>
  nodesWith(world, "administrator").filter((node) => isReady(world, node)).length >= quorumOf(world);
