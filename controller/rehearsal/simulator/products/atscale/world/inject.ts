/**
 * Sets or clears a fault while the world runs.
 */

import { nodesOf, removeFault } from "../../../world/faults.ts";
import { killCalls } from "../../../world/scene.ts";
import { neverStarted } from "./begin.ts";
import { startOne } from "./control.ts";
import { isPrimary } from "./copies.ts";
import { considerElection, startSoon, switchOver, votersChanged } from "./election.ts";
import { isDead, isPaused } from "./faults.ts";
import { lingerOut } from "./postgres.ts";
import { hostOf, type Scene, schedule } from "./scene.ts";
import { flap } from "./services.ts";
import type { Fault, Postgres, World } from "./state.ts";
import { PING_WARMS_MS, TTL_MS } from "./timings.ts";
import { keyServiceOf, postgresNodes } from "./topology.ts";
import { damageVolume } from "./volumes.ts";

/** A hanging stop continues this long after its fault was cleared. */
const UNHANG_MS = 1_000;

export function inject(scene: Scene, fault: Fault): void {
  if (fault.name === "leader-moves") {
    switchOver(scene);
    return;
  }
  const dying =
    fault.name === "dead-host" ? nodesOf(scene.world, fault).filter((node) => !isDead(scene.world, node)) : [];
  scene.world.faults.push(fault);
  for (const node of dying) powerLost(scene, node);
  if (fault.name.startsWith("volume-"))
    for (const node of nodesOf(scene.world, fault)) damageVolume(scene.world, node, fault);
  if (fault.name === "no-leader") dropLeader(scene.world);
  if (fault.name === "store-down" || fault.name.startsWith("consul-")) votersChanged(scene);
  if (fault.name === "flapping-service") for (const node of nodesOf(scene.world, fault)) flapNow(scene, node);
}

/** Clears every fault of that node and name, with any number. */
export function clear(scene: Scene, fault: Fault): void {
  const { world } = scene;
  const dead = Object.keys(world.setup.nodes).filter((node) => isDead(world, node));
  removeFault(world, fault);
  for (const node of dead) if (!isDead(world, node)) killCalls(scene, [node]);
  votersChanged(scene);
  considerElection(scene);
  if (fault.name === "paused") startPostgres(scene);
  if (fault.name === "paused-after-stop") clear(scene, { node: "*", name: "paused", value: null });
  if (fault.name === "fatal-service") for (const node of nodesOf(scene.world, fault)) startFatal(scene, node);
  if (fault.name === "stop-hangs") for (const node of nodesOf(scene.world, fault)) unhang(scene, node);
  if (fault.name === "postgres-stays") for (const node of nodesOf(scene.world, fault)) lingerOut(scene, node);
  if (fault.name === "cold-engine") for (const node of nodesOf(scene.world, fault)) warmNow(scene, node);
}

/** The leader gives up the key and continues as a replica. */
function dropLeader({ store, nowMs }: World): void {
  if (store.leader === null) return;
  store.leader = null;
  store.leaderlessSinceMs = nowMs;
}

/** After maintenance mode, Patroni starts the Postgres that it had left stopped. */
function startPostgres(scene: Scene): void {
  if (isPaused(scene.world)) return;
  for (const node of postgresNodes(scene.world))
    if (hostOf(scene.world, node).postgres?.phase === "starting") startSoon(scene, node);
}

/** Supervisor does not retry a FATAL service, so the repair includes its start. */
function startFatal(scene: Scene, node: string): void {
  for (const [service, { state }] of Object.entries(hostOf(scene.world, node).services))
    if (state === "FATAL") startOne(scene, node, service);
}

function flapNow(scene: Scene, node: string): void {
  const { life, services } = hostOf(scene.world, node);
  const service = keyServiceOf(scene.world.setup, node);
  const one = services[service];
  if (one?.state === "RUNNING") flap(scene, { node, life, service, run: one.run });
}

function unhang(scene: Scene, node: string): void {
  const host = hostOf(scene.world, node);
  const key = host.services[keyServiceOf(scene.world.setup, node)];
  if (host.job === "stopping" && key?.state === "STOPPING")
    schedule(scene, UNHANG_MS, { kind: "stop-next", node, life: host.life });
}

function warmNow(scene: Scene, node: string): void {
  const { life, services, ping } = hostOf(scene.world, node);
  const { engine } = services;
  if (ping === "cold" && engine) schedule(scene, PING_WARMS_MS, { kind: "ping-warms", node, life, run: engine.run });
}

/** A host loses power and gets it back. Nothing shuts down: what other nodes know of it stays until its sessions expire. */
function powerLost(scene: Scene, node: string): void {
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
