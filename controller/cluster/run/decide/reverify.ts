/**
 * After a takeover, or when a person resumes: probes every node of the plan, and continues only if everything achieved
 * still holds.
 */
import { estimateCallQueueMs } from "../../../../shared/cluster/cluster.ts";
import { goalOf, isSeenFalse, spokenState } from "../../plan/node-states.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import { REVERIFY_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { watching } from "../base/timers.ts";
import { isVouchedFor } from "../model/evolve-manual.ts";
import { type Achieved, currentPhase, type Run } from "../model/run.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { awaitsCurrentNode, evaluateNode } from "../nodes/evaluate-node.ts";
import { mayFollowNewLeader, mustLast } from "../preconditions/achieved-precondition.ts";
import { findToolNode } from "../tasks/follow-tool.ts";
import { hostHasStarted } from "./step/issue-command.ts";

/** After a longer gap since the run's last event, a person decides, because somebody may have finished the work by hand. */
export const REVERIFY_GAP_MS = 15 * 60_000;

export function reverify(run: Run, input: DecisionInput): Decision {
  const timers = watching(input.timers, `reverify/${run.watermark}`, input.now);
  const at = { ...input, timers };
  // A manual run may wait for hours without an event, and notices by itself what was done by hand.
  if (!run.options?.manual && run.gapMs !== null && (run.gapMs < 0 || run.gapMs >= REVERIFY_GAP_MS))
    return pause(at, "resume-gap", gapReason(run.gapMs), null);
  const waiting: string[] = [];
  const missing: string[] = [];
  const probeRequests: Effect[] = [];
  const goals = goalsAhead(run);
  const isOverdue =
    input.now - timers.sinceMs > scaledDeadline(REVERIFY_WITHIN_MS + estimateCallQueueMs(run.cluster), input.speed);
  for (const name of nodesToSee(run, goals)) {
    for (const goal of listGoals(run, input, name, goals)) {
      const evaluation = evaluateNode(run, input, name, goal.condition);
      if (awaitsCurrentNode(run, input, evaluation)) continue;
      const { verdict } = evaluation;
      const finding = evaluateEvaluation(run, input, name, evaluation, isOverdue);
      if (finding === "awaited") {
        missing.push(name);
        waiting.push(`${name} (${verdict.evidence[0] ?? "not seen"})`);
        probeRequests.push(evaluation.probeRequest);
      }
      const paused = finding === "undone" && pauseIfUndone(run, at, name, goal, verdict.evidence);
      if (paused) return paused;
    }
  }
  if (waiting.length === 0)
    return {
      sentence: "Checked again: the steps done so far are still in effect.",
      timers,
      effects: [{ do: "append", event: { type: "looked-anew" } }],
    };
  if (isOverdue)
    return pause(
      at,
      "unseen",
      `Muster must check every node again before it continues, and has no answer from ${shortList(waiting, "; ")}`,
      mayLeaveOut(run, missing) ?? missing[0] ?? null,
    );
  return {
    sentence: `Checking every node of the plan again: waiting for ${shortList(waiting, "; ")}.`,
    timers,
    effects: probeRequests,
  };
}

function evaluateEvaluation(
  run: Run,
  input: DecisionInput,
  node: string,
  evaluation: ReturnType<typeof evaluateNode>,
  isOverdue: boolean,
): "holds" | "awaited" | "undone" {
  if (isSeenFalse(evaluation)) return !isOverdue && mayFollowNewLeader(run, input, node) ? "awaited" : "undone";
  if (evaluation.verdict.holds !== "unknown") return "holds";
  // A stopped server answers no query, so its health would stay unknown.
  const stopped = goalOf(input.definition, "stop");
  return stopped && evaluateNode(run, input, node, stopped).verdict.holds === "yes" ? "undone" : "awaited";
}

function listGoals(run: Run, { definition }: DecisionInput, node: string, ahead: ReadonlyMap<string, Goal>): Goal[] {
  const achieved = run.achieved.get(node);
  const goal = achieved ?? ahead.get(node);
  const stopped = goalOf(definition, "stop");
  const awaiting = goal && !achieved ? run.phases[goal.phase]?.plan : undefined;
  // A node may be unable to show its health until the tool has restarted the others.
  if (goal && stopped && findToolNode(run) && awaiting && !issuesCommands(awaiting))
    return [{ ...goal, condition: stopped }];
  return [...(goal ? [goal] : []), ...(achieved?.also ? [{ condition: achieved.also, phase: achieved.phase }] : [])];
}

/** Pauses the run for a node that no longer shows its goal. Null if the node never reached that goal, or the goal need not last. */
function pauseIfUndone(
  run: Run,
  input: DecisionInput,
  node: string,
  goal: Goal,
  evidence: readonly string[],
): Decision | null {
  const { what, state } = spokenState(input.definition, node, goal.condition);
  const reason = `${what} was ${state}, and is no longer: ${evidence.join(", ")}`;
  const lost = findLostAction(run, input, node, goal.phase);
  const achieved = run.achieved.get(node);
  if (!lost)
    return achieved && mustLast(run, input.definition, achieved) ? pause(input, "changed", reason, node) : null;
  const cause = `${node} has already run ${lost} in this run, but the journal has lost its record of that`;
  return pause(input, "journal-behind", `${cause}; ${reason}`, node);
}

/**
 * An action of a phase after `phase` that the node's host has started, unknown to the journal. If it has undone that
 * phase's goal, the run cannot catch up: a retry would act out of order, and the later command's id is used up.
 */
function findLostAction(run: Run, input: DecisionInput, node: string, phase: number): string | undefined {
  const known = run.phases.flatMap(({ plan, steps, isRetired, issuedAtMs }) => {
    const step = steps.get(node);
    const hasRun = step ? step.is !== "ahead" || step.attempt > 1 : isRetired && issuedAtMs !== undefined;
    return hasRun ? plan.action : [];
  });
  const later = run.phases.slice(phase + 1).flatMap(({ plan }) => (plan.nodes.includes(node) ? plan.action : []));
  return later.find((action) => !known.includes(action) && hostHasStarted(run, input, node, action));
}

/**
 * The first of these nodes that can be skipped. Otherwise a node that never answers again would leave only an abort.
 */
function mayLeaveOut(run: Run, missing: readonly string[]): string | null {
  const begun = run.phases.find((phase) => phase.state === "begun");
  return missing.find((name) => begun?.steps.has(name) || run.achieved.has(name)) ?? null;
}

/** Every node of the plan, except those with an open command: they are checked when it has ended. */
function nodesToSee(run: Run, goals: ReadonlyMap<string, Goal>): string[] {
  const busy = new Set([...run.open.values()].map((command) => command.node));
  const skipped = new Set(
    run.phases.flatMap((phase) => [...phase.steps].flatMap(([name, step]) => (step.is === "skipped" ? [name] : []))),
  );
  const named = run.phases.flatMap((phase) => [...phase.plan.nodes, ...phase.plan.already]);
  return [...new Set(named)]
    .filter((name) => !busy.has(name) && !skipped.has(name) && goals.has(name))
    .filter((name) => !run.plan.without.includes(name) && !isVouchedFor(run, name));
}

type Goal = Pick<Achieved, "condition" | "phase">;

/** By node: the goal of its current or next step, otherwise of its last one. */
export function goalsAhead(run: Run): ReadonlyMap<string, Goal> {
  const current = currentPhase(run)?.index ?? 0;
  const goals = new Map<string, Goal>();
  const phases = [...run.phases.entries()];
  // The last phase that sets a node's goal wins: those ahead from the last to the next, after those behind in their order.
  for (const [phase, { plan }] of [...phases.slice(0, current), ...phases.slice(current).toReversed()])
    if (plan.until !== null)
      for (const name of [...plan.nodes, ...plan.already]) goals.set(name, { condition: plan.until, phase });
  return goals;
}

function gapReason(gapMs: number): string {
  if (gapMs < 0) return "the wall clock ran backwards since the last event, so it is unknown how long ago that was";
  return `the last event is ${Math.round(gapMs / 60_000)} min old: somebody may have continued by hand`;
}
