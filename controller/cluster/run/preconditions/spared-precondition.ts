/**
 * Keeps a restart from starting a node once a left-out node that it relies on is gone, such as the leader or a coordinator. The plan saw
 * that node running, so it has compared no copies and named no cost of starting without it. Pure.
 */

import { formatVerb } from "../../../../shared/advice/format-request.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { goalOf, isSeenFalse } from "../../plan/node-states.ts";
import { isAuxiliary } from "../../plan/phase-kinds.ts";
import { isStartAction } from "../../plan/phases/turns.ts";
import { REVERIFY_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { arrangeRun } from "../nodes/run-members.ts";

/** Whether the phase starts nodes in a run that has left others running. A turn of a roll has its own checks. */
export const startsBesideSpared = (run: Run, definition: Definition, { plan }: RunPhase): boolean =>
  run.plan.spared !== undefined &&
  plan.turn === undefined &&
  !isAuxiliary(plan) &&
  isStartAction(definition, plan.action, plan.until);

/** Returns null if each left-out node that starts before `nodes` is seen running. Otherwise it waits for probes, and then pauses the run. */
export function checkSpared(
  run: Run,
  input: DecisionInput,
  _phase: RunPhase,
  nodes: readonly string[],
): Decision | null {
  const stopped = goalOf(input.definition, "stop");
  if (stopped === null) return null;
  const places = arrangeRun(run, input.definition).places.start;
  const lastPlace = nodes.reduce((last, node) => Math.max(last, places.get(node) ?? 0), 0);
  const missing = (run.plan.spared ?? [])
    .filter((node) => (places.get(node) ?? lastPlace) < lastPlace)
    .map((node) => ({ node, evaluation: evaluateNode(run, input, node, stopped) }))
    .filter(({ evaluation }) => !isSeenFalse(evaluation));
  if (missing.length === 0) return null;
  const names = shortList(missing.map(({ node }) => node));
  const isOverdue = countWaitedMs(input, "spared") > scaledDeadline(REVERIFY_WITHIN_MS, input.speed);
  if (isOverdue || missing.some(({ evaluation }) => evaluation.verdict.holds === "yes")) {
    const reason = `left out, needed for the start of ${shortList(nodes)}, and no longer seen running: ${names}`;
    const passesWhen = `that is seen running again; to start the cluster in its own order, abort and run ${formatVerb("start", run.cluster.name)}`;
    return pause(input, "cluster-down", reason, null, null, { passesWhen, override: null });
  }
  return {
    sentence: `Before the next command: checking that the left-out nodes still run, waiting for ${names}.`,
    timers: keepWaiting(input, "spared"),
    effects: missing.map(({ evaluation }) => evaluation.probeRequest),
  };
}
