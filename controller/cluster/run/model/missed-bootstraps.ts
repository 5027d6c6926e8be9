/**
 * Keeps the record of the nodes whose copies a bootstrap has not taken into account. The cluster reuses the sequence numbers of their last
 * writes for new writes, so the database itself would let these nodes join with different rows. Pure.
 */

import { comparePositions } from "../../observations/most-advanced.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import type { ClusterRecord, MissedBootstrap } from "../../plan/plan-types.ts";
import { findRecordedNode, recordNode } from "../../plan/unfinished/rivalry.ts";
import { isOverridden } from "./is-overridden.ts";
import { listReturnedNodes } from "./returned-nodes.ts";
import type { Run } from "./run.ts";
import type { IssuedCommand, RunEvent } from "./run-events.ts";
import { skippedIn } from "./skipped-nodes.ts";

/** A command that has this mark bootstraps its cluster. */
const BOOTSTRAP_MARK = "founds";

/** If a person has overridden one of these rules of the binding, the plan's copy of the first node may not be the one on its disk. */
const DEFECTS: readonly string[] = ["unread", "empty", "outdated", "foreign"];

export function trackMissedBootstraps(clusterRecord: ClusterRecord, run: Run, event: RunEvent): ClusterRecord {
  switch (event.type) {
    case "run-created":
      return forget(clusterRecord, run, (name) =>
        run.plan.nodes.some(({ node, isNow }) => node === name && isNow === "up"),
      );
    case "command-issued":
      return recordBootstrap(clusterRecord, run, event);
    case "command-shown":
      return recordBootstrap(clusterRecord, run, event.command);
    case "run-ended":
      return event.how === "done" ? forget(clusterRecord, run, (name) => hasBroughtBack(run, name)) : clusterRecord;
    default:
      return clusterRecord;
  }
}

/**
 * If the command bootstraps the cluster, records the nodes that miss the bootstrap. A node that misses several keeps the entry of the
 * first, because it has left the common history there.
 */
function recordBootstrap(clusterRecord: ClusterRecord, run: Run, { node: first, marks }: IssuedCommand): ClusterRecord {
  if (!marks?.[BOOTSTRAP_MARK]) return clusterRecord;
  const [binding = "", { copies = [] } = {}] = Object.entries(run.plan.bindings)[0] ?? [];
  const findPosition = (node: string): readonly number[] | undefined => copies.find((one) => one.node === node)?.by;
  const isDoubted = DEFECTS.some((defect) => isOverridden(run, `${binding}-${defect}`, first));
  const at = (!isDoubted && findPosition(first)) || [];
  const isCompared = (node: string): boolean => {
    const position = findPosition(node);
    return copies.length === 0 || (position !== undefined && comparePositions(position, at) <= 0);
  };
  const unavailable = [...run.plan.without, ...skippedIn(run)];
  const earlier = (clusterRecord.missedBootstraps ?? []).filter(
    ({ node }) => findRecordedNode(run.cluster, node)?.name !== first,
  );
  const known = earlier.map(({ node }) => findRecordedNode(run.cluster, node)?.name);
  const added = run.cluster.nodes
    .filter(({ name }) => name !== first && !known.includes(name) && (unavailable.includes(name) || !isCompared(name)))
    .map((node): MissedBootstrap => ({ node: recordNode(node), at }));
  return withRecord(clusterRecord, [...earlier, ...added]);
}

const hasBroughtBack = (run: Run, name: string): boolean =>
  listReturnedNodes(run).some((node) => node.name === name) &&
  run.phases.some(({ plan, steps }) => issuesCommands(plan) && steps.get(name)?.is === "seen");

/**
 * Removes the nodes that have joined the cluster from the record. A node that has left the cluster file stays on record, in case it
 * returns.
 */
function forget(clusterRecord: ClusterRecord, { cluster }: Run, hasJoined: (name: string) => boolean): ClusterRecord {
  if (!clusterRecord.missedBootstraps) return clusterRecord;
  const open = clusterRecord.missedBootstraps.filter(({ node }) => {
    const declared = findRecordedNode(cluster, node);
    return !declared || !hasJoined(declared.name);
  });
  return open.length === clusterRecord.missedBootstraps.length ? clusterRecord : withRecord(clusterRecord, open);
}

const withRecord = (
  { missedBootstraps: _, ...clusterRecord }: ClusterRecord,
  missedBootstraps: readonly MissedBootstrap[],
): ClusterRecord => (missedBootstraps.length > 0 ? { ...clusterRecord, missedBootstraps } : clusterRecord);
