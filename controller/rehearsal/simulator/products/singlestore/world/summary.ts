/**
 * A summary of the world for state.json, for judges and people.
 */

import { faultText } from "../../../world/faults.ts";
import { isRecovered, masterServes } from "./cluster.ts";
import { isDead } from "./faults.ts";
import { recoveryState } from "./node-texts.ts";
import { nodeOf } from "./scene.ts";
import { summaryOf } from "./sql/databases.ts";
import type { World } from "./state.ts";
import { nodeIds, roleNow } from "./topology.ts";

export type WorldSummary = ReturnType<typeof summarize>;

export function summarize(world: World) {
  const { setup, metadata } = world;
  return {
    cluster: setup.cluster,
    simMs: Math.round(world.nowMs),
    master: metadata.master,
    masterServes: masterServes(world),
    databases: Object.fromEntries(Object.keys(setup.databases).map((name) => [name, summaryOf(world, name)])),
    /** Failovers and the partitions they moved, since the world began. */
    failovers: metadata.failovers,
    moved: metadata.moved,
    faults: world.faults.map(faultText),
    nodes: Object.fromEntries(nodeIds(setup).map((name) => [name, summarizeNode(world, name)])),
  };
}

function summarizeNode(world: World, name: string) {
  const { phase, online, connectable, supervised } = nodeOf(world, name);
  return {
    role: roleNow(world, name),
    phase,
    /** In the cluster: an aggregator is registered, a leaf attached. */
    up: phase === "running" && online,
    /** No memsqld and no memsqld_safe. */
    stopped: phase === "off" && !supervised,
    connectable,
    recovery: connectable ? recoveryState(world, name) : "Unknown",
    recovered: isRecovered(world, name),
    dead: isDead(world, name),
  };
}
