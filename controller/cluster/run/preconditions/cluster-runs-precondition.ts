/**
 * Ensures that a roll or return starts a node only while another node of the cluster still runs. If all are down, as
 * after a blackout, only `muster start` knows which node must go first. Pure.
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
import { isOverridden } from "../model/is-overridden.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { listed } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { listLeaderRequirements } from "./requirements-precondition.ts";

/** This many of the nodes last seen running are probed at a time, so that the cost does not grow with the cluster. */
const ASKED_AT_ONCE = 2;

/** Whether the phase starts a node as part of its turn. */
export function rejoinsCluster(_run: Run, definition: Definition, { plan }: RunPhase): boolean {
  return plan.turn !== undefined && !isAuxiliary(plan) && isStartAction(definition, plan.action, plan.until);
}

/**
 * Returns null if the node may start. Otherwise it waits while other nodes are probed, and pauses the run if none of
 * them is seen running.
 */
export function checkClusterRuns(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const stoppedCondition = goalOf(input.definition, "stop");
  // If the definition requires a leader during the start, that stricter check makes this one unnecessary. Once a person
  // overrides it, this check applies again: the override does not allow a start into a cluster that is down.
  const requiresLeader = listLeaderRequirements(run, input, phase).some(
    (rule) => !phase.steps.keys().some((node) => isOverridden(run, rule, node)),
  );
  if (stoppedCondition === null || requiresLeader) return null;
  // The nodes to ask are those outside this phase that were running, at least in part, when the run was planned.
  const others = run.plan.nodes.flatMap(({ node, isNow }) =>
    isNow === "stopped" || isNow === "unknown" || phase.steps.has(node) ? [] : node,
  );
  const evaluateStopped = (node: string, watermark?: number) =>
    evaluateNode(run, input, node, stoppedCondition, watermark);
  const isSeenRunning = (node: string, watermark?: number) => isSeenFalse(evaluateStopped(node, watermark));
  if (others.length === 0 || others.some((node) => isSeenRunning(node))) return null;
  const unknown = others.filter((node) => evaluateStopped(node).verdict.holds === "unknown");
  if (unknown.length === 0 || countWaitedMs(input, "cluster-runs") > scaledDeadline(REVERIFY_WITHIN_MS, input.speed)) {
    const reason = `no other node is seen running, so ${listed([...phase.steps.keys()])} would start alone`;
    const passesWhen = `another node runs; to start the cluster in its own order, abort and run ${formatVerb("start", run.cluster.name)}`;
    return pause(input, "cluster-down", reason, null, null, { passesWhen, override: null });
  }
  // Watermark 0 also accepts observations from before the run's last command. They prove nothing now, but show which
  // nodes are worth probing first.
  const lastSeenRunning = unknown
    .values()
    .filter((node) => isSeenRunning(node, 0))
    .take(ASKED_AT_ONCE)
    .toArray();
  return {
    sentence: "Before the next command: checking that the cluster still runs.",
    timers: keepWaiting(input, "cluster-runs"),
    effects: (lastSeenRunning.length > 0 ? lastSeenRunning : unknown).map((node) => evaluateStopped(node).probeRequest),
  };
}
