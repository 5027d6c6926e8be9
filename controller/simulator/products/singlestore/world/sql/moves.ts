/**
 * Statements that move partitions, and their effects. Only a roll may use them.
 */
import { bringOnline, isRecovered, nodesChanged, promote, setLeaf } from "../cluster.ts";
import { clusterHasFault, hasFault } from "../faults.ts";
import { judgeDetach, judgeMove } from "../judge.ts";
import { harm, nodeOf, type Scene } from "../scene.ts";
import type { World } from "../state.ts";
import { findLeaf, leavesOf } from "../topology.ts";
import { failed, ok, rows, type SqlAnswer } from "./answer.ts";

const PLAN = ["Action", "Ordinal", "Target_Host", "Target_Port", "Phase"];

export function explainRestore(world: World, database: string): SqlAnswer {
  const missing = clusterHasFault(world, "redundancy-needed");
  const first = world.metadata.partitions.find((one) => one.database === database);
  const target = first?.replica ?? first?.master;
  if (!missing || target === undefined) return rows(PLAN, []);
  const { address = null, port = null } = world.setup.nodes[target] ?? {};
  return rows(PLAN, [{ Action: "COPY PARTITION", Ordinal: 0, Target_Host: address, Target_Port: port, Phase: 1 }]);
}

export function explainRebalance({ metadata, setup }: World, database: string): SqlAnswer {
  const moved = metadata.partitions.filter((one) => one.database === database && one.home === one.replica);
  return rows(
    PLAN,
    moved.map(({ ordinal, home = "" }) => {
      const { address = null, port = null } = setup.nodes[home] ?? {};
      return { Action: "PROMOTE PARTITION", Ordinal: ordinal, Target_Host: address, Target_Port: port, Phase: 1 };
    }),
  );
}

export function attachLeaf(scene: Scene, node: string, words: RegExpExecArray): SqlAnswer {
  const { world } = scene;
  const { metadata } = world;
  const leaf = findLeaf(world.setup, words[1], words[2]);
  if (/ force\b/i.test(words.input)) harm(scene, "forced", leaf ?? node, "ATTACH LEAF FORCE orphans conflicting data");
  const isAlone = leaf !== null && isRecovered(world, leaf) && / no rebalance$/i.test(words.input);
  if (!isAlone) judgeMove(scene, node, "ATTACH LEAF");
  if (leaf === null) return failed(1777, "Leaf is not registered with the cluster");
  if (!isRecovered(world, leaf)) return failed(2002, "Leaf cannot be attached: it is not reachable");
  if (metadata.leaves[leaf]?.state === "online") return failed(1777, "Leaf is not detached");
  if (hasFault(world, leaf, "attach-fails")) return failed(1777, "Leaf has databases that conflict with the cluster");
  bringOnline(world, leaf);
  metadata.settlesMs = world.nowMs + Number(metadata.variables.attach_rebalance_delay_seconds) * 1_000;
  nodesChanged(scene);
  return ok;
}

/** Its replicas are promoted in an orderly way, which is no failover. */
export function detachLeaf(scene: Scene, _: string, words: RegExpExecArray): SqlAnswer {
  const { world } = scene;
  const leaf = findLeaf(world.setup, words[1], words[2]);
  if (leaf === null) return failed(1777, "Leaf is not registered with the cluster");
  judgeDetach(scene, leaf);
  setLeaf(world, leaf, "detached");
  for (const partition of world.metadata.partitions)
    if (partition.master === leaf && promote(world, partition)) partition.home ??= leaf;
  nodeOf(world, leaf).online = false;
  for (const copy of Object.values(nodeOf(world, leaf).copies))
    if (copy.state === "online" || copy.state === "replicating") copy.state = "pending";
  nodesChanged(scene);
  return ok;
}

export function moveAll(scene: Scene, node: string, words: RegExpExecArray): SqlAnswer {
  const { world } = scene;
  judgeMove(scene, node, words[0].toUpperCase());
  if (!/^rebalance/i.test(words[0])) return ok;
  const database = / on `?(\w+)/i.exec(words.input)?.[1];
  const online = leavesOf(world.setup).filter((leaf) => nodeOf(world, leaf).online);
  for (const partition of world.metadata.partitions.filter((one) => one.database === (database ?? one.database)))
    if (partition.home === partition.replica && online.includes(partition.home)) promote(world, partition);
  for (const partition of world.metadata.partitions) if (partition.home === partition.master) delete partition.home;
  for (const leaf of online) bringOnline(world, leaf);
  return ok;
}
