/** Lets the tasks of a restart run on several hosts at once, if that was asked for. Pure. */

import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { nameTask } from "../../../../shared/tasks.ts";
import { describeSaving } from "../describe-saving.ts";
import { isHostStep } from "../origin.ts";
import type { PlannedPhase, TaskPhase } from "../plan-types.ts";
import { resolveRollout } from "../rollout/rollout.ts";
import { narrowTask, type TaskRequest } from "./requested-tasks.ts";
import { findHookPoint } from "./task-phases.ts";

/** Whether a task's phase may run on several hosts at once. In a turn of a roll it may not, because the other nodes serve. */
const mayOverlap = ({ part, nodes }: TaskPhase): boolean => part !== "roll" && nodes.length > 1;

export function overlapTasks(request: TaskRequest, phases: readonly PlannedPhase[]): PlannedPhase[] {
  const { parallel = 1 } = request.options;
  return phases.flatMap((phase): PlannedPhase | PlannedPhase[] => {
    if (parallel < 2 || phase.kind !== "task" || !mayOverlap(phase)) return phase;
    const { task } = phase;
    return listRounds(request, phase, phases).map((nodes, i) => ({
      ...phase,
      ...(nodes.length > 1 && { mode: "parallel" as const, atOnce: Math.min(parallel, nodes.length) }),
      nodes,
      already: i === 0 ? phase.already : [],
      task: narrowTask(task, (node) => nodes.includes(node) || (i === 0 && phase.already.includes(node))),
    }));
  });
}

/**
 * Divides the phase's nodes into rounds with one node per host. Two tasks on one host would wait for the same package lock, or write the
 * same file.
 */
function listRounds(
  { cluster, options }: TaskRequest,
  { nodes }: PlannedPhase,
  phases: readonly PlannedPhase[],
): string[][] {
  const triesOneFirst = resolveRollout(cluster, options).canary && !phases.some(({ isCanary }) => isCanary);
  const [first, rest] = triesOneFirst ? [[nodes.slice(0, 1)], nodes.slice(1)] : [[], nodes];
  const rounds: string[][] = [];
  for (const own of Map.groupBy(rest, (node) => nodeNamed(cluster, node).host).values())
    for (const [i, node] of own.entries()) rounds[i] = [...(rounds[i] ?? []), node];
  return [...first, ...rounds];
}

/**
 * Says what `--parallel` does, or what it would save. A patch states the saving itself, for its hosts. `findUsualMs` gives the duration of
 * a phase in earlier runs.
 */
export function describeOverlap(
  request: TaskRequest,
  phases: readonly PlannedPhase[],
  findUsualMs: (phase: PlannedPhase) => number | null,
): string[] {
  const { parallel } = request.options;
  return phases.flatMap((phase) => {
    if (phase.kind !== "task" || !mayOverlap(phase)) return [];
    const { task, nodes } = phase;
    const rounds = listRounds(request, phase, phases);
    if (rounds.length === nodes.length || parallel === 1) return [];
    const max = Math.max(...rounds.map(({ length }) => length));
    if (parallel) return `The ${nameTask(task)} runs on up to ${Math.min(parallel, max)} hosts at once.`;
    if (findHookPoint(task) !== "whileDown" || request.verb !== "restart" || isHostStep(request.options)) return [];
    return describeSaving(nameTask(task), rounds, findUsualMs(phase));
  });
}
