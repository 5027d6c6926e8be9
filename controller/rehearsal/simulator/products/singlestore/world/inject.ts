/**
 * Sets or clears a fault while the world runs.
 */
import { between } from "../../../world/chance.ts";
import { nodesOf, removeFault } from "../../../world/faults.ts";
import { killCalls } from "../../../world/scene.ts";
import { nodesChanged } from "./cluster.ts";
import { isDead } from "./faults.ts";
import { judgeStart } from "./judge.ts";
import { crashed, cut, spawn } from "./life.ts";
import { resumeRecovery } from "./recovery.ts";
import { nodeOf, type Scene, schedule } from "./scene.ts";
import { consensus } from "./sql/variables.ts";
import type { Fault, Node } from "./state.ts";
import { AUTOSTART_MS, CRASHES_AFTER_MS } from "./timings.ts";
import { isLeaf, nodeIds, nodesOn } from "./topology.ts";

export function inject(scene: Scene, fault: Fault): void {
  const { world } = scene;
  const named = nodesOf(scene.world, fault);
  const dying = fault.name === "dead-host" ? named.filter((node) => !isDead(world, node)) : [];
  world.faults.push(fault);
  for (const node of dying) powerLost(scene, hostOf(scene, node));
  for (const node of named) begin(scene, fault.name, node);
  consensus(world);
}

/** Clears every fault of that node and name, with any number. */
export function clear(scene: Scene, fault: Fault): void {
  const { world } = scene;
  const dead = nodeIds(world.setup).filter((node) => isDead(world, node));
  removeFault(world, fault);
  const back = dead.filter((node) => !isDead(world, node)).map((node) => hostOf(scene, node));
  for (const host of new Set(back)) powerBack(scene, host);
  consensus(world);
  for (const node of nodesOf(scene.world, fault)) end(scene, fault.name, node);
}

/** memsql.service starts a node after its host booted. */
export function boots(scene: Scene, node: string): void {
  if (nodeOf(scene.world, node).phase !== "off") return;
  judgeStart(scene, node, "memsql.service's start");
  spawn(scene, node);
}

function begin(scene: Scene, name: string, node: string): void {
  const { world } = scene;
  const host = hostOf(scene, node);
  switch (name) {
    case "autostart":
      world.hosts[host] = { autostart: true };
      break;
    case "autostart-race":
      world.hosts[host] = { autostart: true };
      startByUnit(scene, host);
      break;
    case "master-moved":
      if (!isLeaf(world.setup, node)) world.metadata.master = node;
      nodesChanged(scene);
      break;
    case "crash-loop": {
      const { phase, life } = nodeOf(world, node);
      if (phase === "running" || phase === "starting")
        schedule(scene, between(world.setup.seed, CRASHES_AFTER_MS, node, life), { kind: "crashes", node, life });
    }
  }
}

function end(scene: Scene, name: string, node: string): void {
  const { phase, life } = nodeOf(scene.world, node);
  if (name === "not-connectable" && phase === "starting") schedule(scene, 0, { kind: "started", node, life });
  if (name === "stop-hangs" && phase === "stopping") schedule(scene, 0, { kind: "stopped", node, life });
  for (const { id, changes, command, targets } of Object.values(scene.world.calls))
    if (name === "sql-silent" && changes && !command.endsWith("-node") && targets.includes(node))
      schedule(scene, 0, { kind: "end", call: id, exit: 1, out: "", err: "✘ failed to run query: connection lost\n" });
  // Whoever has repaired the disk ends memsqld, so that its recovery starts over.
  if (phase !== "stopping" && phase !== "lingering" && isDamagedBy(nodeOf(scene.world, node), name))
    crashed(scene, { node, life });
  if (name === "pipeline-fails") scene.world.metadata.pipelineFailed = false;
  if (name === "stuck-recovery") resumeRecovery(scene, node);
  if (name === "autostart" || name === "autostart-race") scene.world.hosts[hostOf(scene, node)] = { autostart: false };
}

function isDamagedBy({ isEmpty = false, recoveryFailed, copies }: Node, fault: string): boolean {
  if (fault === "empty-disk") return isEmpty;
  if (fault === "recovery-failed") return recoveryFailed;
  return fault === "unrecoverable" && Object.values(copies).some(({ state }) => state === "unrecoverable");
}

function powerLost(scene: Scene, host: string): void {
  for (const node of nodesOn(scene.world.setup, host)) {
    nodeOf(scene.world, node).supervised = false;
    const { life } = nodeOf(scene.world, node);
    crashed(scene, { node, life });
    cut(scene, node);
  }
}

function powerBack(scene: Scene, host: string): void {
  const { world } = scene;
  killCalls(scene, nodesOn(world.setup, host));
  if (world.hosts[host]?.autostart) startByUnit(scene, host);
}

function startByUnit(scene: Scene, host: string): void {
  const { setup } = scene.world;
  for (const node of nodesOn(setup, host))
    schedule(scene, between(setup.seed, AUTOSTART_MS, node, "boot", nodeOf(scene.world, node).life), {
      kind: "boots",
      node,
    });
}

const hostOf = ({ world }: Scene, node: string) => world.setup.nodes[node]?.host ?? node;
