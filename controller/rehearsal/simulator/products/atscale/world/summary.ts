/**
 * A summary of the world for state.json, for judges and people.
 */

import { faultText } from "../../../world/faults.ts";
import { hasQuorum } from "./election.ts";
import { isDead } from "./faults.ts";
import { systemIdOf } from "./formats.ts";
import { isUp } from "./scene.ts";
import type { World } from "./state.ts";

export type WorldSummary = ReturnType<typeof summarize>;

export function summarize(world: World) {
  const { store, setup } = world;
  return {
    cluster: setup.cluster,
    simMs: Math.round(world.nowMs),
    leader: store.leader,
    lastLeader: store.lastLeader,
    timeline: store.timeline,
    systemId: systemIdOf(world),
    quorum: hasQuorum(world),
    faults: world.faults.map(faultText),
    nodes: Object.fromEntries(Object.keys(setup.nodes).map((node) => [node, summarizeNode(world, node)])),
  };
}

function summarizeNode(world: World, node: string) {
  const host = world.hosts[node];
  const services = Object.entries(host?.services ?? {});
  const phase = host?.postgres?.phase ?? null;
  const gone = host?.supervisor === "down" && host.leftover === null;
  return {
    /** Every service RUNNING. */
    up: isUp(world, node),
    /** Supervisor is stopped and no process is left. */
    stopped: gone && phase !== "running" && phase !== "lingering",
    job: host?.job ?? null,
    services: host?.supervisor === "up" ? Object.fromEntries(services.map(([name, one]) => [name, one.state])) : {},
    postgres: phase,
    ping: host?.ping ?? "closed",
    balancer: host?.balancer ?? null,
    dead: isDead(world, node),
  };
}
