/** Ends the wait for a node whose host has rebooted, unless the node is on its way to the goal by itself. Pure. */
import { findNode } from "../../../../../shared/cluster/cluster.ts";
import { hasEnded } from "../../../observations/observation-reader.ts";
import { findObservedBoot } from "../../../observations/observation-store.ts";
import { goalOf, spokenState } from "../../../plan/node-states.ts";
import { issuesCommands } from "../../../plan/phase-kinds.ts";
import type { PlannedPhase } from "../../../plan/plan-types.ts";
import { isReboot } from "../../../plan/reboots.ts";
import { currentObservations } from "../../base/current-observations.ts";
import { scaledDeadline } from "../../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../../base/decision.ts";
import { pause } from "../../base/pause-run.ts";
import type { Run, RunPhase } from "../../model/run.ts";
import { truncateEvidence } from "../../model/truncate-evidence.ts";
import { evaluateNode, type NodeEvaluation, underway } from "../../nodes/evaluate-node.ts";

/** How long a node gets to start by itself after a reboot, because an enabled unit may start later than the agent. */
const BOOT_SETTLES_MS = 20_000;

/**
 * Pauses the run if a reboot has undone a node's step, and otherwise lets the phase's own decision, `decided`, go on. A command that a
 * reboot interrupts is reported by its agent instead.
 */
export function pauseIfRebooted(
  run: Run,
  input: DecisionInput,
  { plan, steps }: RunPhase,
  decided: Decision,
): Decision {
  const appendsEvent = decided.effects.some((effect) => effect.do === "append");
  const startsAnother = plan.part === "start" && decided.effects.some(isFirstAttempt);
  // A decision that records an event goes ahead unchecked, unless it starts another node.
  if (appendsEvent && !startsAnother) return decided;
  // A phase without a goal has nothing to lose, and a phase that reboots hosts expects the reboot.
  if (plan.until === null || isReboot(input.definition, plan.action)) return decided;
  const probeRequests: Effect[] = [];
  for (const [node, step] of steps) {
    // A step waits for its goal once its command has ended, or from the beginning if the phase has no commands.
    const awaitsGoal = step.is === (issuesCommands(plan) ? "ended" : "ahead");
    if (!awaitsGoal || !hasRebooted(run, input, node)) continue;
    const goal = evaluateNode(run, input, node, plan.until);
    if (goal.verdict.holds === "yes") continue;
    const stopGoal = goalOf(input.definition, "stop");
    const down = stopGoal === null ? null : evaluateNode(run, input, node, stopGoal);
    probeRequests.push(goal.probeRequest, ...(down ? [down.probeRequest] : []));
    const isDown = down?.verdict.holds === "yes" && isAnswered(run, input, goal);
    const needsPause = isDown || (goal.verdict.holds === "no" && isUndone(run, input, node, plan));
    if (!needsPause) continue;
    const { what, state } = spokenState(input.definition, node, plan.until);
    const host = findNode(run.cluster, node)?.host;
    const reason = `the host ${host} has rebooted, and ${what} is not ${state}: ${truncateEvidence(goal.verdict.evidence)}`;
    return pause({ ...input, timers: decided.timers }, "host-rebooted", reason, node);
  }
  if (startsAnother) return awaitBoot(run, input, steps) ?? decided;
  return probeRequests.length === 0 ? decided : { ...decided, effects: [...decided.effects, ...probeRequests] };
}

const isFirstAttempt = (effect: Effect): boolean =>
  effect.do === "append" && effect.event.type === "command-issued" && effect.event.attempt === 1;

/** Delays the start of further nodes until it is clear whether a reboot has undone an earlier start. Null if there was no recent reboot. */
function awaitBoot(run: Run, input: DecisionInput, steps: RunPhase["steps"]): Decision | null {
  const booting = steps
    .keys()
    .find((node) => steps.get(node)?.is === "ended" && readBoot(run, input, node) === "settling");
  if (booting === undefined) return null;
  const sentence = `The host of ${booting} has rebooted. Waiting to see whether ${booting} comes up by itself.`;
  const goals = (["start", "stop"] as const).flatMap((verb) => goalOf(input.definition, verb) ?? []);
  return {
    sentence,
    timers: input.timers,
    effects: goals.map((goal) => evaluateNode(run, input, booting, goal).probeRequest),
  };
}

export const hasRebooted = (run: Run, input: DecisionInput, node: string): boolean =>
  readBoot(run, input, node) === "new";

/** Compares the boot of a node's host with the one that the run recorded. Another boot is "settling" for `BOOT_SETTLES_MS`, then "new". */
function readBoot(run: Run, { observations, now, speed }: DecisionInput, node: string): "same" | "settling" | "new" {
  const before = run.boots?.get(node);
  const present = findObservedBoot(observations, run.cluster.name, node);
  if (before === undefined || !present || present.id === before) return "same";
  return now - present.sinceMs >= scaledDeadline(BOOT_SETTLES_MS, speed) ? "new" : "settling";
}

/** Whether the probes of an evaluation have ended, even without a value. Those of a stopped node often yield none. */
function isAnswered(run: Run, input: DecisionInput, { verdict, probeRequest }: NodeEvaluation): boolean {
  if (verdict.holds !== "unknown" || probeRequest.do !== "probe") return true;
  return probeRequest.probes.every((probe) => hasEnded(currentObservations(run, input)(probeRequest.node, probe)));
}

/**
 * Whether the reboot has undone the work on a node that is not at its goal. In a phase with commands, it has if the node is not moving
 * towards the goal. In a phase that only checks, it has if the run had already stopped the node and seen it at that goal.
 */
function isUndone(run: Run, input: DecisionInput, node: string, plan: PlannedPhase): boolean {
  if (issuesCommands(plan)) return underway(run, input, node, plan) === "no";
  const achieved = run.achieved.get(node);
  return achieved?.part === "stop" && achieved.condition === plan.until;
}
