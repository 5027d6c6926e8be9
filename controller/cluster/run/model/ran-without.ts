/**
 * Keeps the record of the nodes that a cluster no longer counts on. A node enters it only on proof, and leaves it at any sign of life.
 * Pure.
 */

import { isStanding } from "../../approvals/approval.ts";
import type { ClusterRecord, PlannedNode } from "../../plan/plan-types.ts";
import { currentPhase, type Run } from "./run.ts";
import type { RunEvent } from "./run-events.ts";

export function updateRanWithout(
  clusterRecord: ClusterRecord,
  gone: readonly string[],
  back: readonly string[] = [],
): ClusterRecord {
  const { ranWithout: before = [], ...rest } = clusterRecord;
  const ranWithout = [...new Set([...before, ...gone])].filter((node) => !back.includes(node));
  if (ranWithout.length === before.length && ranWithout.every((node) => before.includes(node))) return clusterRecord;
  return ranWithout.length > 0 ? { ...rest, ranWithout } : rest;
}

/**
 * Updates the cluster record's `ranWithout` for an event of a run. A person who starts the cluster without a node has accepted what that
 * costs, so later starts need not ask again.
 */
export function trackRanWithout(clusterRecord: ClusterRecord, run: Run, event: RunEvent): ClusterRecord {
  switch (event.type) {
    case "run-created": {
      const { nodes, without, phases } = run.plan;
      const leftOut = phases.some(({ part }) => part === "start") && !isStanding(run.approval) ? without : [];
      const running = nodes.filter(isSeenRunning).map(({ node }) => node);
      return updateRanWithout(clusterRecord, [...listMissedByRunningCluster(nodes), ...leftOut], running);
    }
    case "skipped":
      return currentPhase(run)?.phase.plan.part === "start"
        ? updateRanWithout(clusterRecord, [event.node])
        : clusterRecord;
    case "command-issued":
      return clusterRecord.ranWithout ? updateRanWithout(clusterRecord, [], [event.node]) : clusterRecord;
    case "command-shown":
      return clusterRecord.ranWithout ? updateRanWithout(clusterRecord, [], [event.command.node]) : clusterRecord;
    default:
      return clusterRecord;
  }
}

const isSeenRunning = ({ isNow }: PlannedNode): boolean => isNow !== "stopped" && isNow !== "unknown";

export function isEveryRoleUp(nodes: readonly PlannedNode[]): boolean {
  const served = new Set(nodes.flatMap(({ isNow, roles }) => (isNow === "up" ? roles : [])));
  return nodes.every(({ roles }) => roles.every((role) => served.has(role)));
}

/**
 * Lists the stopped nodes if a node of every role is up, because the cluster has then reacted to their absence. Otherwise it lists none.
 */
const listMissedByRunningCluster = (nodes: readonly PlannedNode[]): string[] =>
  isEveryRoleUp(nodes) ? nodes.flatMap(({ node, isNow }) => (isNow === "stopped" ? node : [])) : [];
