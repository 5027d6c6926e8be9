/**
 * Decides which nodes are expected to be down because of an open run. Any other node raises its alarm as it would without the run. Pure.
 */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { findTask, issuesCommands } from "../../plan/phase-kinds.ts";
import type { PlannedNode } from "../../plan/plan-types.ts";
import { listPending } from "./evolve-manual.ts";
import { isCausedBy } from "./pause-reasons.ts";
import type { Achieved, Run } from "./run.ts";
import { currentPhase } from "./run.ts";
import { findTurn, hasIssued } from "./run-turns.ts";
import { skippedIn } from "./skipped-nodes.ts";

/** Returns a function that tells, for a node that is not up, whether the run explains that. */
export function createOutageFilter(run: Run, definition: Definition): (node: PlannedNode) => boolean {
  const current = currentPhase(run)?.phase;
  if (!current || (findTask(current.plan)?.moment === "byTask" && run.open.size > 0)) return () => true;
  const leftOut = new Set([...run.plan.without, ...skippedIn(run)]);
  if (current.plan.part === "stop" || current.plan.part === "start") {
    const wasStopped = new Set(run.plan.nodes.flatMap(({ node, isNow }) => (isNow === "up" ? [] : node)));
    // While a part of the cluster is down, the nodes that run may be unable to serve.
    return ({ node, isNow }) => {
      if (isNow !== "stopped") return true;
      const achieved = run.achieved.get(node);
      if (current.plan.part === "start")
        return !leftOut.has(node) && !(achieved?.part === "start" && hasStarted(run, definition, achieved));
      const hasTurn = issuesCommands(current.plan) && current.steps.has(node);
      return hasTurn || leftOut.has(node) || wasStopped.has(node) || achieved !== undefined || run.issued.has(node);
    };
  }
  const turn = findTurn(run, current);
  const phases = turn?.phases ?? [current];
  const hasBegun = phases.some(hasIssued) || listPending(run).length > 0;
  // Only a roll brings each node back within its turn.
  const taken = run.plan.verb === "roll" ? [] : run.issued.keys();
  const inTurn = new Set([...(hasBegun ? (turn?.nodes ?? current.plan.nodes) : []), ...taken]);
  // A turn affects other nodes that keep running, such as its donor, or the replicas after a hand-over.
  const isAtWork = hasBegun && (run.status.is !== "paused" || isCausedBy(run.status, "step"));
  return ({ node, isNow }) =>
    (inTurn.has(node) && !leftOut.has(node)) || (isAtWork && (isNow === "partial" || isNow === "unknown"));
}

/**
 * Whether what a node has achieved means that it was started. Some steps of a start, such as enabling a unit, are done while the node is
 * still stopped.
 */
function hasStarted({ phases }: Run, { actions }: Definition, { phase, hook, condition }: Achieved): boolean {
  const isRestoring = Object.values(actions).some(({ owes }) => owes?.paidBy === condition);
  return !hook && !isRestoring && phases[phase]?.plan.owing === undefined;
}
