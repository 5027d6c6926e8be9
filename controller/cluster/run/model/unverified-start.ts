/** Finds the start of a node that a phase has not waited for, because enough others were up. Pure. */

import { isAuxiliary, issuesCommands } from "../../plan/phase-kinds.ts";
import { isOnDeadHost } from "./evolve-host-dead.ts";
import { isCausedBy } from "./pause-reasons.ts";
import { currentPhase, type Run, type RunPhase } from "./run.ts";

/**
 * Lists the phases of a node's unverified start and of the hooks before it, if the run has paused for this node at a later check. Otherwise
 * the list is empty.
 */
export function listStartToRepeat(run: Run, node: string): RunPhase[] {
  const { status } = run;
  const isPausedForNode = status.is === "paused" && status.node === node && isCausedBy(status, "node");
  return isPausedForNode && run.open.size === 0 && !isOnDeadHost(run, node) ? listUnverifiedStart(run, node) : [];
}

export function listUnverifiedStart(run: Run, node: string): RunPhase[] {
  const current = currentPhase(run)?.phase;
  if (current?.plan.part !== "start" || issuesCommands(current.plan) || !current.steps.has(node)) return [];
  const own = run.phases.filter(
    ({ state, plan, steps }) => state === "done" && plan.part === "start" && plan.kind !== "task" && steps.has(node),
  );
  const index = own.findLastIndex(({ plan }) => plan.kind === "action");
  const start = own[index];
  const step = start?.steps.get(node);
  if (!start || step?.is !== "ended" || step.ended.outcome === "unknown") return [];
  // The node that starts first may found the cluster, which must not be done a second time.
  if (start.plan.on !== "all" && start.plan.on.is !== undefined) return [];
  const firstHook = own.slice(0, index).findLastIndex(({ plan }) => !isAuxiliary(plan) || plan.follows) + 1;
  return own.slice(firstHook, index + 1);
}
