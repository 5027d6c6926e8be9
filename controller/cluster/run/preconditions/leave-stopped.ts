/** Keeps autostart from starting a node that was up when its plan was made: a person may have stopped that node since. Pure. */

import { goalOf } from "../../plan/node-states.ts";
import type { StepDecision } from "../base/decision.ts";
import type { Context } from "../base/step-context.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { pausing, waitUntilSeen } from "../nodes/step-decisions.ts";

export function leaveStopped(context: Context): StepDecision | null {
  const { run, view: input, node } = context;
  if (run.approval?.is !== "autostart" || run.plan.verb !== "start") return null;
  const stopped = goalOf(input.definition, "stop");
  if (stopped === null || !run.plan.nodes.some((one) => one.node === node && one.isNow === "up")) return null;
  const seen = evaluateNode(run, input, node, stopped);
  if (seen.verdict.holds === "unknown") return waitUntilSeen(context, seen);
  const reason = `${node} has stopped since the plan, and autostart leaves it stopped`;
  return seen.verdict.holds === "yes" ? pausing(context, "stopped-meanwhile", reason) : null;
}
