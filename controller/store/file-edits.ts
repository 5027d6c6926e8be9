/** Folds what an edit of a cluster file means for the records of its nodes. Pure. */

import { type ClusterRecord, EMPTY_CLUSTER_RECORD } from "../cluster/plan/plan-types.ts";
import type { FormerNodes, Renaming } from "../cluster/plan/unfinished/changes.ts";
import { applyRenames, readNewName } from "../cluster/plan/unfinished/renamed-nodes.ts";
import type { Run } from "../cluster/run/model/run.ts";
import type { HostChanges } from "./jobs/host-changes.ts";

type Records = HostChanges & {
  readonly clusterRecords: Map<string, ClusterRecord>;
  readonly runs: ReadonlyMap<string, Run>;
};

/** What an edit of a cluster file does to its nodes. A field is missing if the edit changes nothing about it. */
export interface NodeEdits {
  readonly renamed?: Renaming;
  readonly former?: FormerNodes;
}

export function learnFromEdit(records: Records, cluster: string, { renamed, former }: NodeEdits): void {
  if (!renamed && !former) return;
  const clusterRecord = records.clusterRecords.get(cluster) ?? EMPTY_CLUSTER_RECORD;
  records.clusterRecords.set(cluster, {
    ...clusterRecord,
    ...(former && { former }),
    ...(renamed && { renames: [...(clusterRecord.renames ?? []), renamed] }),
  });
  finishRenames(records, cluster);
}

/** Applies a cluster's pending renames, unless it has an open run: a run goes on writing the names with which it began. */
export function finishRenames({ clusterRecords, runs, commands }: Records, cluster: string): void {
  const known = clusterRecords.get(cluster);
  if (!known?.renames || runs.values().some((run) => run.cluster.name === cluster)) return;
  clusterRecords.set(cluster, applyRenames(known));
  for (const [id, command] of commands) {
    if (command.target?.cluster !== cluster) continue;
    const node = known.renames.reduce((name, renaming) => readNewName(renaming, name), command.target.node);
    commands.set(id, { ...command, target: { cluster, node } });
  }
}
