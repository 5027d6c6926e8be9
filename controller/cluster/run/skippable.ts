/**
 * Finds nodes that cannot be skipped, because a later phase would have none left. In a restart, skipping the
 * coordinator or the leader in the stop would also leave it out of the start, and what needs it would start without it.
 * In a start, a role with a minimum (`min`) must keep that many nodes: the others would wait for a master that never
 * starts. Pure.
 */
import type { Definition } from "../../../shared/definition/schema.ts";
import { findTask, isAuxiliary } from "../plan/phase-kinds.ts";
import { currentPhase, type Run, type RunPhase } from "./model/run.ts";
import { skippedIn } from "./model/skipped-nodes.ts";

/** Returns the name of the phase or role that cannot do without the node, or null if the node can be skipped. */
export function whyNotSkippable(run: Run, node: string, definition: Definition): string | null {
  // If a canary's turn or a soak were skipped, the change would reach the other nodes without having passed on any.
  const trial = run.phases.find(
    ({ state, plan }) => state !== "done" && (plan.isCanary || plan.kind === "soak") && plan.turn === node,
  );
  if (trial) return trial.plan.name;
  // A task that runs only once for the whole cluster would not run at all without its node.
  const onceOnlyTask = run.phases.find(
    ({ state, plan }) => state !== "done" && findTask(plan)?.isOnce && plan.nodes.includes(node),
  );
  if (onceOnlyTask) return onceOnlyTask.plan.name;
  const currentPart = currentPhase(run)?.phase.plan.part;
  // A phase in a later part of the run, such as the start of a restart, must not lose its only node.
  const phaseLeftEmpty = run.phases.find(({ state, plan }) => {
    if (state !== "ahead" || plan.part === currentPart) return false;
    const members = [...plan.nodes, ...plan.already];
    return members.length === 1 && members[0] === node;
  });
  if (phaseLeftEmpty) return phaseLeftEmpty.plan.name;
  if (currentPart !== "start" || isStarted(run, node)) return null;
  // If the node that must start first were skipped before its start command succeeded, a node with an older copy would
  // lead. Choosing another first node takes a new plan, which compares the copies.
  const first = findFirstPhase(run, node);
  const step = first?.steps.get(node);
  const wasLaunched = step?.is === "ended" && step.ended.outcome === "exited" && step.ended.code === 0;
  return first && !wasLaunched ? first.plan.name : roleWithTooFew(run, node, definition);
}

/** Finds the unfinished phase that starts this node ahead of the others because it holds a position such as leader. */
export const findFirstPhase = ({ phases }: Run, node: string): RunPhase | undefined =>
  phases.find(({ state, plan }) => {
    const { part, on, nodes } = plan;
    const isUnfinishedStart = part === "start" && state !== "done" && !isAuxiliary(plan);
    const selectsBoundNode = on !== "all" && on.is !== undefined;
    return isUnfinishedStart && selectsBoundNode && nodes.includes(node);
  });

/** Whether the node's start has been verified, so that only checks remain. */
function isStarted(run: Run, node: string): boolean {
  const achieved = run.achieved.get(node);
  return achieved?.part === "start" && !achieved.hook;
}

/** Returns the title of a role that would fall below its minimum without the node, or null if there is none. */
function roleWithTooFew({ cluster, plan, phases }: Run, node: string, { roles }: Definition): string | null {
  const gone = [...plan.without, ...skippedIn({ phases })];
  for (const [name, { min = 0, title }] of Object.entries(roles)) {
    const left = cluster.nodes.filter((one) => one.roles.includes(name) && !gone.includes(one.name));
    if (left.length <= min && left.some((one) => one.name === node)) return title;
  }
  return null;
}
