/**
 * A host loses power and gets it back. Nothing shuts down: what other nodes know of it stays until its sessions expire.
 */
import { killCalls } from "../../../world/scene.ts";
import { neverStarted } from "./begin.ts";
import { isPrimary } from "./copies.ts";
import { votersChanged } from "./election.ts";
import { hostOf, type Scene, schedule } from "./scene.ts";
import type { Postgres, World } from "./state.ts";
import { TTL_MS } from "./timings.ts";

export function powerLost(scene: Scene, node: string): void {
  const { world } = scene;
  const host = hostOf(world, node);
  host.life += 1;
  host.supervisor = "down";
  host.job = null;
  host.ping = "closed";
  host.leftover = null;
  for (const [name, { run }] of Object.entries(host.services))
    host.services[name] = { ...neverStarted(world.nowMs), run };
  if (host.postgres) postgresCrashes(world, node, host.postgres);
  if (world.store.leader === node) world.store.mayFailOver = true;
  if (world.store.leader === node) schedule(scene, TTL_MS, { kind: "leader-key-expires" });
  votersChanged(scene);
}

/** The host is up again, with nothing of the product started. */
export const powerBack = (scene: Scene, node: string): void => killCalls(scene, [node]);

/** Its row stays until the ttl has passed. */
function postgresCrashes(world: World, node: string, postgres: Postgres): void {
  if (postgres.phase === "running" || postgres.phase === "lingering") {
    postgres.wasLeader = isPrimary(world, node);
    postgres.crashed = true;
  }
  postgres.phase = "off";
  postgres.sinceMs = world.nowMs;
  if (postgres.row) postgres.row.expiresMs ??= world.nowMs + TTL_MS;
}
