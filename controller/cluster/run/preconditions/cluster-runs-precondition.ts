/** A roll or return starts a node only into a cluster that still runs. After a blackout, only a start knows which node goes first. Pure. */

import { formatVerb } from "../../../../shared/advice/format-request.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { goalOf, isSeenFalse } from "../../plan/node-states.ts";
import { isAuxiliary } from "../../plan/phase-kinds.ts";
import { isStartAction } from "../../plan/phases/turns.ts";
import { REVERIFY_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { isOverridden } from "../model/is-overridden.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { listed } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { listLeaderRequirements } from "./requirements-precondition.ts";

/** So many nodes are asked at a time, so that the cost does not grow with the cluster. */
const ASKED_AT_ONCE = 2;

export function rejoinsCluster(_run: Run, definition: Definition, { plan }: RunPhase): boolean {
  return plan.turn !== undefined && !isAuxiliary(plan) && isStartAction(definition, plan.action, plan.until);
}

export function checkClusterRuns(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const stopped = goalOf(input.definition, "stop");
  // A requirement of the definition asks for more: a leader. Its override does not allow a start into a cluster that is down.
  const isGuarded = listLeaderRequirements(run, input, phase).some(
    (rule) => !phase.steps.keys().some((node) => isOverridden(run, rule, node)),
  );
  if (stopped === null || isGuarded) return null;
  const others = run.plan.nodes.flatMap(({ node, isNow }) =>
    isNow === "stopped" || isNow === "unknown" || phase.steps.has(node) ? [] : node,
  );
  const evaluate = (node: string, watermark?: number) => evaluateNode(run, input, node, stopped, watermark);
  if (others.length === 0 || others.some((node) => isSeenFalse(evaluate(node)))) return null;
  const unknown = others.filter((node) => evaluate(node).verdict.holds === "unknown");
  if (unknown.length === 0 || countWaitedMs(input, "cluster-runs") > scaledDeadline(REVERIFY_WITHIN_MS, input.speed)) {
    const reason = `no other node is seen running, so ${listed([...phase.steps.keys()])} would start alone`;
    const passesWhen = `another node runs; to start the cluster in its own order, abort and run ${formatVerb("start", run.cluster.name)}`;
    return pause(input, "cluster-down", reason, null, null, { passesWhen, override: null });
  }
  const likely = unknown
    .values()
    .filter((node) => isSeenFalse(evaluate(node, 0)))
    .take(ASKED_AT_ONCE)
    .toArray();
  return {
    sentence: "Before the next command: checking that the cluster still runs.",
    timers: keepWaiting(input, "cluster-runs"),
    effects: (likely.length > 0 ? likely : unknown).map((node) => evaluate(node).probeRequest),
  };
}
