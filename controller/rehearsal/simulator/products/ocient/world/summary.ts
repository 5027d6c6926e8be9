/**
 * A summary of the world for state.json, for judges and people.
 */

import { faultText } from "../../../world/faults.ts";
import { hasQuorum, segmentStatus } from "./availability.ts";
import { isDead } from "./faults.ts";
import { holdsOf } from "./quiesce.ts";
import { hasRole, hostOf, isAlive, isQuiescing, isReady } from "./scene.ts";
import type { World } from "./state.ts";

export type WorldSummary = ReturnType<typeof summarize>;

export function summarize(world: World) {
  const { setup } = world;
  return {
    cluster: setup.cluster,
    simMs: Math.round(world.nowMs),
    quorum: hasQuorum(world),
    queries: world.queries.map(({ id }) => id),
    faults: world.faults.map(faultText),
    nodes: Object.fromEntries(Object.keys(setup.nodes).map((node) => [node, summarizeNode(world, node)])),
  };
}

function summarizeNode(world: World, node: string) {
  const { units, daemon, latLingers } = hostOf(world, node);
  return {
    ready: isReady(world, node),
    stopped: !isAlive(world, node) && !isAlive(world, node, "lat") && !latLingers,
    rolehostd: units.rolehostd.state,
    daemon,
    lat: units.lat?.state ?? null,
    /** What its quiesce waits for. */
    holds: isQuiescing(world, node) ? holdsOf(world, node) : [],
    segments: hasRole(world, node, "foundation") ? segmentStatus(world, node) : null,
    /** The fault dead-host, or a reboot. */
    dead: isDead(world, node),
  };
}
