/** Whether a run is starting a node, so that no hold may block its unit. Pure. */

import { isFollowedByStart } from "../../../../shared/definition/boot-setup.ts";
import { goalOf } from "../../../../shared/definition/goals.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { isStartAction } from "../../plan/phases/turns.ts";
import { findHookPoint } from "../../plan/tasks/task-phases.ts";
import type { PlannedTask } from "../../plan/tasks/task-types.ts";
import { mayStartServer } from "../../plan/tasks/unit-holds.ts";
import { listShown } from "../model/evolve-manual.ts";
import type { Run, RunPhase, Step } from "../model/run.ts";

/** `begun`: the start command was sent, or is shown to a person now. `seen`: the command has reached its goal. */
export type StartProgress = "none" | "begun" | "seen";

/** Reads how far the run has got with starting the node. The last command that starts the node or needs it down decides. */
export function readStartProgress(run: Run, definition: Definition, node: string): StartProgress {
  const shown = listShown(run).map(({ command }) => command);
  for (let index = run.phases.length - 1; index >= 0; index -= 1) {
    const phase = run.phases[index];
    if (!phase || phase.state === "ahead") continue;
    const isShown = (name: string): boolean => shown.some((one) => one.phase === index && one.node === name);
    const progress =
      phase.plan.kind === "task"
        ? readTask(run, phase, phase.plan.task, node, isShown)
        : readAction(definition, phase, node, isShown(node));
    if (progress) return progress;
  }
  return "none";
}

/** Reads what a task means for the node's start. Returns null if the task has not reached the node, or leaves its server alone. */
function readTask(
  { plan, overrides }: Run,
  { steps }: RunPhase,
  task: PlannedTask,
  node: string,
  isShown: (node: string) => boolean,
): StartProgress | null {
  const acting = task.isOnce && !plan.without.includes(node) ? [...steps.keys()] : [node];
  if (!acting.some((name) => hasCommand(steps.get(name)) || isShown(name))) return null;
  if (task.moment === "byTask") return "begun";
  if (findHookPoint(task) !== "whileDown") return null;
  return mayStartServer(task, node, overrides) ? "begun" : "none";
}

/** Reads what a phase means for the node's start. Returns null unless the phase has a command that starts or stops the node. */
function readAction(
  definition: Definition,
  { plan, steps }: RunPhase,
  node: string,
  isShown: boolean,
): StartProgress | null {
  if (!hasCommand(steps.get(node)) && !isShown) return null;
  const isStop = takesDown(definition, plan) && plan.until !== goalOf(definition, "start");
  if (isStop || isFollowedByStart(definition, plan.action)) return "none";
  if (!isStartAction(definition, plan.action, plan.until)) return null;
  return steps.get(node)?.is === "seen" ? "seen" : "begun";
}

function hasCommand(step: Step | undefined): boolean {
  if (step?.is === "ended") return step.ended.outcome !== "void" && step.ended.outcome !== "refused";
  return step?.is === "open" || step?.is === "overruled" || (step?.is === "seen" && step.command !== null);
}
