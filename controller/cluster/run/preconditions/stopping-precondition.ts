/**
 * Keeps a stop that takes one node at a time from overlapping a stop that was under way when it was planned, as after an abort. The wait
 * is limited, because that node's own step reports a stop that hangs. Pure.
 */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { isHurried } from "../../plan/origin.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { evaluateNode, underway } from "../nodes/evaluate-node.ts";

const STOPS_WITHIN_MS = 2 * 60_000;
/** For a stop with a deadline. */
const STOPS_IN_HURRY_WITHIN_MS = 3_000;

const listFoundMoving = memoizeLast(({ nodes }: Run["plan"]): readonly string[] =>
  nodes.flatMap(({ node, isNow }) => (isNow === "moving" || isNow === "partial" ? node : [])),
);

export const stopsBesideMoving = (run: Run, definition: Definition, { plan }: RunPhase): boolean =>
  plan.part === "stop" && plan.mode === "serial" && listFoundMoving(run.plan).length > 0 && takesDown(definition, plan);

export function awaitOtherStops(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  nodes: readonly string[],
): Decision | null {
  const limitMs = run.options && isHurried(run.options) ? STOPS_IN_HURRY_WITHIN_MS : STOPS_WITHIN_MS;
  const stopping = input.definition.actions[phase.plan.action]?.underway;
  if (!stopping || countWaitedMs(input, "stopping") > scaledDeadline(limitMs, input.speed)) return null;
  const other = listFoundMoving(run.plan).find(
    (node) => !nodes.includes(node) && !run.achieved.has(node) && underway(run, input, node, phase.plan) !== "no",
  );
  if (other === undefined) return null;
  return {
    sentence: `${other} may still be stopping: waiting for that to end before the next node stops.`,
    timers: keepWaiting(input, "stopping"),
    effects: [evaluateNode(run, input, other, stopping).probeRequest],
  };
}
