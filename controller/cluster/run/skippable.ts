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

/** The phase or role that would have too few nodes left. Null if the node can be skipped. */
export function whyNotSkippable(run: Run, node: string, definition: Definition): string | null {
  // The change would reach the other nodes without having passed on any.
  const trial = run.phases.find(
    ({ state, plan }) => state !== "done" && (plan.isCanary || plan.kind === "soak") && plan.turn === node,
  );
  if (trial) return trial.plan.name;
  const once = run.phases.find(
    ({ state, plan }) => state !== "done" && findTask(plan)?.isOnce && plan.nodes.includes(node),
  );
  if (once) return once.plan.name;
  const part = currentPhase(run)?.phase.plan.part;
  const emptied = run.phases.find(({ state, plan }) => {
    if (state !== "ahead" || plan.part === part) return false;
    const members = [...plan.nodes, ...plan.already];
    return members.length === 1 && members[0] === node;
  });
  if (emptied) return emptied.plan.name;
  if (part !== "start" || isStarted(run, node)) return null;
  // If the first node was never started, an older copy would lead. That takes a new plan, which compares the copies.
  const first = findFirstPhase(run, node);
  const step = first?.steps.get(node);
  const wasLaunched = step?.is === "ended" && step.ended.outcome === "exited" && step.ended.code === 0;
  return first && !wasLaunched ? first.plan.name : roleWithTooFew(run, node, definition);
}

/** The unfinished phase that starts this node as the bound one, ahead of the other copies. */
export const findFirstPhase = ({ phases }: Run, node: string): RunPhase | undefined =>
  phases.find(({ state, plan }) => {
    const { part, on, nodes } = plan;
    return (
      part === "start" &&
      state !== "done" &&
      !isAuxiliary(plan) &&
      on !== "all" &&
      on.is !== undefined &&
      nodes.includes(node)
    );
  });

/** Whether its start is verified: what remains are checks. */
function isStarted(run: Run, node: string): boolean {
  const achieved = run.achieved.get(node);
  return achieved?.part === "start" && !achieved.hook;
}

function roleWithTooFew({ cluster, plan, phases }: Run, node: string, { roles }: Definition): string | null {
  const gone = [...plan.without, ...skippedIn({ phases })];
  for (const [name, { min = 0, title }] of Object.entries(roles)) {
    const left = cluster.nodes.filter((one) => one.roles.includes(name) && !gone.includes(one.name));
    if (left.length <= min && left.some((one) => one.name === node)) return title;
  }
  return null;
}
