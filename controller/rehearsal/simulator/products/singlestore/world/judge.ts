/**
 * Detects violations of the vendor's order when a command begins. Later consequences of a wrong order (a failover, an election, a database
 * offline) are reported where they happen, in cluster.ts.
 */

import { partitionName } from "./begin.ts";
import { isRecovered } from "./cluster.ts";
import { clusterHasFault, isDead } from "./faults.ts";
import { harm, nodeOf, type Scene } from "./scene.ts";
import { stateOf } from "./sql/databases.ts";
import type { World } from "./state.ts";
import { aggregatorsOf, groupOf, isLeaf, leavesOf, roleNow } from "./topology.ts";

export function judgeStop(scene: Scene, node: string): void {
  const { world } = scene;
  const { phase } = nodeOf(world, node);
  // Between two crashes memsqld_safe still runs, and must be stopped.
  if (phase === "stopping" || phase === "lingering" || !runs(world, node)) {
    harm(
      scene,
      "repeated",
      node,
      `stop-node of ${node}, which is ${phase === "stopping" ? "already stopping" : "already stopped"}`,
    );
    return;
  }
  if (world.metadata.master === node) judgeWork(scene, node, `stop-node of ${node}`);
  const above = aggregatorsOf(world.setup).filter((other) => other !== node && runs(world, other));
  if (isLeaf(world.setup, node)) {
    const guarded = world.metadata.variables.leaf_failure_detection === "OFF" || isDetached(world, node);
    if (above.length > 0 && !guarded)
      harm(scene, "leaf-stopped-under-aggregator", node, `${node} was stopped while ${above.join(", ")} still ran`);
  } else if (world.setup.keepsServing) {
    if (!above.some((other) => nodeOf(world, other).online))
      harm(scene, "last-aggregator-stopped", node, `${node} was stopped while no other aggregator answered queries`);
    if (world.metadata.master === node) judgeDelay(scene, node, `stop-node of ${node}`);
  } else if (roleNow(world, node) === "Aggregator" && above.includes(world.metadata.master))
    harm(
      scene,
      "child-stopped-under-master",
      node,
      `${node} was stopped while the Master ${world.metadata.master} still ran`,
    );
}

/** `by`: who starts it, if not a command. */
export function judgeStart(scene: Scene, node: string, by = "start-node"): void {
  const { world } = scene;
  const { phase } = nodeOf(world, node);
  if (phase === "stopping" || phase === "lingering") {
    harm(scene, "crossed-commands", node, `${by} of ${node}, whose memsqld has not gone yet`);
    return;
  }
  if (phase !== "off") {
    harm(scene, "repeated", node, `${by} of ${node}, which ${phase === "starting" ? "is starting" : "runs"}`);
    return;
  }
  const role = roleNow(world, node);
  const serves = world.setup.keepsServing && aggregatorsOf(world.setup).some((other) => nodeOf(world, other).online);
  if (role === "Leaf" || serves) return;
  // A master that runs has already reacted to a missing leaf, and one that is detached or has failed over leads no partition.
  const isAwaited = (leaf: string): boolean =>
    ["online", "attaching"].includes(world.metadata.leaves[leaf]?.state ?? "online");
  const joins = role !== "Master" && nodeOf(world, world.metadata.master).connectable;
  const late = joins ? [] : leavesOf(world.setup).filter((leaf) => isAwaited(leaf) && !isRecovered(world, leaf));
  const who = role === "Master" ? "master" : "child";
  if (late.length > 0)
    harm(
      scene,
      `${who}-started-before-leaves-recovered`,
      node,
      `${by} of ${node} before ${late.join(", ")} had recovered`,
    );
  const missing = aggregatorsOf(world.setup).filter(
    (other) => other !== node && !nodeOf(world, other).connectable && !isDead(world, other),
  );
  if (role === "Master" && missing.length > 0)
    harm(scene, "master-started-before-children", node, `${by} of ${node} before ${missing.join(", ")} ran`);
}

/** `what`: the statement that was issued on that node. */
export function judgeMove(scene: Scene, node: string, what: string): void {
  const { world } = scene;
  judgeDelay(scene, node, what);
  const unsettled = leavesOf(world.setup).filter(
    (leaf) => !isRecovered(world, leaf) || world.metadata.leaves[leaf]?.state === "attaching",
  );
  if (unsettled.length > 0)
    harm(
      scene,
      "moved-while-unsettled",
      node,
      `${what} while ${unsettled.join(", ")} ${unsettled.length === 1 ? "is" : "are"} not online`,
    );
}

/** The vendor: redundancy 2, the other copy online, and only one availability group at a time. */
export function judgeDetach(scene: Scene, leaf: string): void {
  const { world } = scene;
  const { setup, metadata } = world;
  if (isDetached(world, leaf)) harm(scene, "repeated", leaf, `DETACH LEAF of ${leaf}, which is already detached`);
  judgeDelay(scene, leaf, `DETACH LEAF of ${leaf}`);
  judgeWork(scene, leaf, `DETACH LEAF of ${leaf}`);
  const last = metadata.partitions.filter((partition) => {
    const holders = [partition.master, partition.replica];
    const other = holders.find((one) => one !== leaf);
    const isServed = other && ["online", "replicating"].includes(stateOf(world, other, partitionName(partition)));
    return holders.includes(leaf) && !isServed;
  });
  if (last.length > 0)
    harm(
      scene,
      "last-copy-detached",
      leaf,
      `${leaf} was detached and held the last online copy of ${last.map(partitionName).join(", ")}`,
    );
  const away = leavesOf(setup).filter(
    (one) => groupOf(setup, one) !== groupOf(setup, leaf) && !nodeOf(world, one).online,
  );
  if (away.length > 0)
    harm(scene, "both-groups-away", leaf, `${leaf} was detached while the other group lacked ${away.join(", ")}`);
}

function judgeWork(scene: Scene, node: string, what: string): void {
  for (const work of ["backup", "restore", "rebalance"])
    if (clusterHasFault(scene.world, `${work}-runs`))
      harm(scene, "work-interrupted", node, `${what} while a ${work} ran`);
}

function judgeDelay(scene: Scene, node: string, what: string): void {
  const leftMs = (scene.world.metadata.settlesMs ?? 0) - scene.world.nowMs;
  if (leftMs > 0)
    harm(
      scene,
      "delay-cut-short",
      node,
      `${what} ${Math.ceil(leftMs / 1_000)} s before the rebalance delay had passed`,
    );
}

const isDetached = ({ metadata }: World, leaf: string): boolean => metadata.leaves[leaf]?.state === "detached";

/** Has a process, whatever its tool reports: a memsqld that outlives its stop, or a memsqld_safe that starts another. */
function runs(world: World, name: string): boolean {
  const { phase, supervised } = nodeOf(world, name);
  return phase !== "off" || supervised;
}
