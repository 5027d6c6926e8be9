/** The record of the nodes that a cluster no longer counts on. A node enters it only on proof, and leaves it at any sign of life. Pure. */

import { isStanding } from "../../approvals/approval.ts";
import type { Facts, PlannedNode } from "../../plan/plan-types.ts";
import { currentPhase, type Run } from "./run.ts";
import type { RunEvent } from "./run-events.ts";

export function updateRanWithout(facts: Facts, gone: readonly string[], back: readonly string[] = []): Facts {
  const { ranWithout: before = [], ...rest } = facts;
  const ranWithout = [...new Set([...before, ...gone])].filter((node) => !back.includes(node));
  if (ranWithout.length === before.length && ranWithout.every((node) => before.includes(node))) return facts;
  return ranWithout.length > 0 ? { ...rest, ranWithout } : rest;
}

/** A person who starts the cluster without a node has accepted what that costs, so later starts need not ask again. */
export function trackRanWithout(facts: Facts, run: Run, event: RunEvent): Facts {
  switch (event.type) {
    case "run-created": {
      const { nodes, without, phases } = run.plan;
      const leftOut = phases.some(({ part }) => part === "start") && !isStanding(run.approval) ? without : [];
      const running = nodes.filter(isSeenRunning).map(({ node }) => node);
      return updateRanWithout(facts, [...listMissedByRunningCluster(nodes), ...leftOut], running);
    }
    case "skipped":
      return currentPhase(run)?.phase.plan.part === "start" ? updateRanWithout(facts, [event.node]) : facts;
    case "command-issued":
      return facts.ranWithout ? updateRanWithout(facts, [], [event.node]) : facts;
    case "command-shown":
      return facts.ranWithout ? updateRanWithout(facts, [], [event.command.node]) : facts;
    default:
      return facts;
  }
}

const isSeenRunning = ({ isNow }: PlannedNode): boolean => isNow !== "stopped" && isNow !== "unknown";

export function isEveryRoleUp(nodes: readonly PlannedNode[]): boolean {
  const served = new Set(nodes.flatMap(({ isNow, roles }) => (isNow === "up" ? roles : [])));
  return nodes.every(({ roles }) => roles.every((role) => served.has(role)));
}

/** The stopped nodes, if a node of every role is up: the cluster has then reacted to their absence. */
const listMissedByRunningCluster = (nodes: readonly PlannedNode[]): string[] =>
  isEveryRoleUp(nodes) ? nodes.flatMap(({ node, isNow }) => (isNow === "stopped" ? node : [])) : [];
