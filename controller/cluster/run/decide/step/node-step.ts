/**
 * Decides one node's step in a phase: probe, act only if the goal is not met, wait for the command, verify with new
 * observations.
 */

import { timeMs } from "../../../../../shared/definition/duration.ts";
import { formatDuration, inTwoUnits } from "../../../../../shared/duration-text.ts";
import { memoizeLast } from "../../../../../shared/memoize-last.ts";
import { nameCommandPlace } from "../../../../../shared/text.ts";
import { type Debt, isDebtOf } from "../../../plan/debt.ts";
import { goalOf as goalOfPart, spokenState } from "../../../plan/node-states.ts";
import { issuesCommands } from "../../../plan/phase-kinds.ts";
import type { Effect, StepDecision } from "../../base/decision.ts";
import { pause } from "../../base/pause-run.ts";
import type { Context } from "../../base/step-context.ts";
import { steadily } from "../../base/timers.ts";
import type { PauseRule } from "../../model/pause-reasons.ts";
import { getActingNode, type RunPhase, type Step } from "../../model/run.ts";
import type { Ended } from "../../model/run-events.ts";
import { shortList, truncateEvidence } from "../../model/truncate-evidence.ts";
import {
  awaitsProcesses,
  evaluateNode,
  type NodeEvaluation,
  selectAwaited,
  underway,
} from "../../nodes/evaluate-node.ts";
import { pauseWithError } from "../../nodes/last-error.ts";
import { examineStalledWait } from "../../nodes/stalled-wait.ts";
import { isUnseenTooLong, nearlyOverdue, overdue, waited, waitedInAll, waitedOf } from "../../nodes/step-deadline.ts";
import { append, idle, pausing, waitUntilSeen } from "../../nodes/step-decisions.ts";
import { isBlockConfirmed, trackBlock } from "./blocked-node.ts";
import { decideOnBlockingWork } from "./blocking-work.ts";
import { conditionAnnotations } from "./condition-annotations.ts";
import { checkFailure, countRestarts, isNeeded } from "./failed-node.ts";
import { issueCommand, owedAlready } from "./issue-command.ts";
import { checkProgress } from "./progress-deadline.ts";

/** A check that runs before the command of a node that has not reached its goal. It returns null to let the step go on. */
export type StepGuard = (context: Context) => StepDecision | null;

export const decideCheckStep = (context: Context): StepDecision => decideStep(context, () => verify(context, null));

export const decideCommandStep = (context: Context, guard: StepGuard): StepDecision =>
  decideStep(context, (step) => ahead(context, step, guard));

function decideStep(context: Context, begin: (step: Step & { is: "ahead" }) => StepDecision): StepDecision {
  const { view: input, phase, node } = context;
  const step = phase.steps.get(node);
  switch (step?.is) {
    case "ahead":
      return begin(step);
    case "open":
      return waitForCommand(context, step);
    case "ended":
      return afterCommand(context, step.ended, getActingNode(step.command));
    case undefined:
    case "already":
    case "seen":
    case "skipped":
    case "overruled":
      return idle(input, `${node} is done.`);
  }
}

function ahead(context: Context, step: Step & { is: "ahead" }, guard: StepGuard): StepDecision {
  const { run, view: input, phase, node } = context;
  const { until } = phase.plan;
  // No condition shows the command's effect, or the command has already run for its first value. The node must still be observed first.
  if (until === null || (step.item ?? 0) > 0) {
    const stopped = goalOfPart(input.definition, "stop");
    const seen = stopped === null ? null : evaluateNode(run, input, node, stopped);
    return seen?.verdict.holds === "unknown" ? waitUntilSeen(context, seen) : issuing(context, step);
  }
  const evaluation = evaluateNode(run, input, node, until);
  return decideByGoal(trackBlock(context, evaluation), step, guard, evaluation);
}

/** Decides a step that has no command yet, by whether its node is at its goal. */
function decideByGoal(
  context: Context,
  step: Step & { is: "ahead" },
  guard: StepGuard,
  evaluation: NodeEvaluation,
): StepDecision {
  const { run, view: input, phase, index, node } = context;
  const evidence = truncateEvidence(evaluation.verdict.evidence);
  switch (evaluation.verdict.holds) {
    case "yes": {
      const owed = owedAlready(run, input, phase, node).map((event): Effect => ({ do: "append", event }));
      const seen = { type: "step-already", phase: index, node, evidence } as const;
      const step = append(input, `${goalOf(context, "is already")}: no command.`, seen);
      return settling(context, { ...step, effects: [...owed, ...step.effects] });
    }
    case "unknown":
      return waitUntilSeen(context, evaluation);
    case "no":
    case "hopeless": {
      const blocked = blockedNow(context, evaluation) ?? continuePause(context) ?? guard(context);
      if (blocked) return blocked;
      const moving = underway(run, input, node, phase.plan);
      if (moving === "unknown" || awaitsProcesses(run, input, evaluation)) {
        if (isUnseenTooLong(context))
          return pausing(
            context,
            "unseen",
            `it is unknown whether ${node} is already starting or stopping, so it is not touched`,
          );
        return idle(input, `Checking ${node} before its command.`, [evaluation.probeRequest]);
      }
      if (moving === "yes") {
        if (overdue(context))
          return pausingWithError(
            context,
            "deadline",
            `${node} has been starting or stopping without a command for ${waited(context)}: ${evidence}`,
            findUnderwayAdvice(context),
          );
        const says = `${node} is already starting or stopping (${evidence}): waiting for it.`;
        return whileRestarting(context, (at) => waitForNode(at, () => says, [evaluation.probeRequest]));
      }
      return issuing(context, step);
    }
  }
}

function issuing(context: Context, step: Step & { is: "ahead" }): StepDecision {
  const { run, view: input, phase, index, node } = context;
  const issued = issueCommand(run, input, phase, { index, node, attempt: step.attempt, item: step.item ?? 0 });
  switch (issued.is) {
    case "nothing": {
      const events = [...issued.events, { type: "step-already", phase: index, node, evidence: issued.says } as const];
      return idle(
        input,
        `${node}: ${issued.says}.`,
        events.map((event): Effect => ({ do: "append", event })),
      );
    }
    case "waits":
      if (isUnseenTooLong(context)) return pausing(context, "unseen", `${issued.says}, and that cannot be checked`);
      return idle(input, `Checking: ${issued.says}.`, issued.probeRequests);
    case "issues": {
      const effects = issued.events.map((event): Effect => ({ do: "append", event }));
      return { ...idle(input, issued.says, effects), issues: true };
    }
  }
}

function waitForCommand(context: Context, step: Step & { is: "open" }): StepDecision {
  const { view: input, phase, node } = context;
  const place = nameCommandPlace({ node, command: step.command });
  if (overdue(context) && context.run.open.get(step.command)?.boot !== undefined)
    return pausing(
      context,
      "deadline",
      `the host of ${node} has not answered with a new boot id after ${waited(context)}. If it never went down, reboot it yourself, then resume`,
    );
  if (overdue(context))
    return pausingWithError(
      context,
      "deadline",
      `the command is still running on ${place} after ${waited(context)}`,
      findUnderwayAdvice(context),
    );
  const says = () => {
    const expectedMs = input.definition.actions[phase.plan.action]?.expected ?? 0;
    const isPast = expectedMs > 0 && waitedOf(context) > expectedMs;
    const past = isPast ? `, longer than the expected ${formatDuration(Math.ceil(expectedMs / input.speed))}` : "";
    return `The command has been running on ${place} for ${waited(context)}${past}.${seenSoFar(context)}`;
  };
  return continuePause(context) ?? whileRestarting(context, (at) => waitForNode(at, says));
}

/** The advice for a command that is still under way. The goal's own advice would not fit, because it assumes that the command has ended. */
function findUnderwayAdvice({ view: { definition }, phase }: Context): string | undefined {
  return definition.conditions[definition.actions[phase.plan.action]?.underway ?? ""]?.lastError;
}

function seenSoFar({ run, view: input, phase, node }: Context): string {
  if (phase.plan.until === null) return "";
  return ` Last seen: ${truncateEvidence(evaluateNode(run, input, node, phase.plan.until, 0).verdict.evidence)}.`;
}

function afterCommand(context: Context, ended: Ended, node: string): StepDecision {
  switch (ended.outcome) {
    case "refused":
      return verify(context, { rule: "command-refused", says: `the command was not run on ${node}: ${ended.reason}` });
    case "unknown":
      return pausing(
        context,
        "command-unknown",
        `the result of the command on ${node} is unknown, it may still run: ${ended.reason}`,
      );
    case "void":
      return idle(context.view, `${node}: the command never ran.`);
    case "exited":
      return verify(context, ended.code === 0 ? null : failed(`the command on ${node} exited with ${ended.code}`));
    case "signalled":
      return verify(context, failed(`the command on ${node} was ended by ${ended.signal}`));
    case "interrupted":
      return verify(context, failed(`the command on ${node} was interrupted, its effect is unknown`));
  }
}

interface Failure {
  readonly rule: PauseRule;
  readonly says: string;
}

const failed = (says: string): Failure => ({ rule: "command-failed", says });

function describeMiss(context: Context, failure: Failure | null, evidence: string): string {
  if (failure?.rule === "command-refused")
    return `${failure.says.replace(/\.$/, "")}. State of ${context.node}: ${evidence}`;
  return `${failure ? `${failure.says}, and ` : ""}${goalOf(context, "is not")}: ${evidence}`;
}

/**
 * Checks with new observations whether the node has reached its goal. `failure` is set if the command failed: unless the goal is seen
 * anyway, a person then decides.
 */
function verify(context: Context, failure: Failure | null): StepDecision {
  const { run, view: input, phase, index, node } = context;
  if (phase.plan.until === null && phase.plan.kind !== "roll-call") return exitTells(context, failure);
  const evaluation = evaluateNode(run, input, node, phase.plan.until);
  const { verdict } = evaluation;
  const evidence = truncateEvidence(verdict.evidence);
  const {
    watch: timers,
    open,
    ...confirmation
  } = steadily(input.timers, node, evaluation, evaluation.condition, input.now, context.edit);
  const movement = checkProgress(run, timers, node, evaluation, input.now, input.speed, context.edit);
  const at = trackBlock({ ...context, view: { ...input, timers: movement.timers } }, evaluation);
  const others = siblings(phase);
  if (open && others.length === 0) {
    const seen = {
      type: "step-seen",
      phase: index,
      node,
      evidence,
      ...conditionAnnotations(run, input, node, evaluation),
    } as const;
    return settling(at, append(at.view, `${node}: ${evidence}.`, seen));
  }
  const blocked = blockedNow(at, evaluation);
  if (blocked) return blocked;
  const advice = evaluation.condition.lastError;
  const awaited = verdict.holds === "yes" ? null : continuePause(at);
  if (awaited) return awaited;
  if (verdict.holds === "hopeless" && isNeeded(context))
    return pausingWithError(at, "hopeless", `${node} needs help: ${evidence}`, advice);
  const ending = checkFailure(context, evaluation, waitedOf(context));
  if (ending.says !== null) {
    return pausingWithError(at, failure?.rule ?? "hopeless", describeMiss(context, failure, ending.says), advice);
  }
  if (failure !== null && verdict.holds === "no" && underway(run, input, node, phase.plan) === "no")
    return pausingWithError(at, failure.rule, describeMiss(context, failure, evidence));
  if (movement.pauses && verdict.holds !== "yes") {
    const reason = `${goalOf(context, "is not")}, and ${movement.pauses.says}: ${evidence}`;
    return pausingWithError(at, movement.pauses.rule, reason, advice);
  }
  if (overdue(at))
    return pausingWithError(at, "deadline", `${goalOf(context, "is not")} after ${waited(at)}: ${evidence}`, advice);
  const about = verdict.holds === "yes" ? null : decideWhileBlocked(at, evidence);
  if (about) return about;
  // Another node's result is still open, and only observations requested after it can open the gate. This node is
  // verified then.
  if (failure === null && others.length > 0) {
    return idle(
      at.view,
      () => `${node}: the command has ended; the result is checked once those on ${shortList(others)} have ended too.`,
      ending.probeRequests,
    );
  }
  return waitForNode(at, () => waiting(at, evaluation), [
    { ...evaluation.probeRequest, ...confirmation, ...selectAwaited(run, input, node, evaluation) },
    ...ending.probeRequests,
  ]);
}

/**
 * Pauses the run if something that a person must fix keeps the node from its goal, since neither waiting nor another command would help.
 */
function blockedNow(context: Context, evaluation: NodeEvaluation): StepDecision | null {
  const { view: input, phase, node } = context;
  const { verdict } = evaluation;
  if (verdict.holds !== "hopeless" || verdict.passesWhen === undefined) return null;
  if ((phase.plan.enough ?? []).length > 0) return null;
  if (!isBlockConfirmed(context, evaluation)) return idle(input, `Checking ${node} again.`, [evaluation.probeRequest]);
  const reason = `${goalOf(context, "will not be")} without your help: ${truncateEvidence(verdict.evidence)}`;
  const refusal = { passesWhen: verdict.passesWhen, override: null };
  return { ...pause(input, "blocked", reason, node, null, refusal), issues: false, pauses: true };
}

function pausingWithError(context: Context, rule: PauseRule, reason: string, advice?: string): StepDecision {
  const decision = pauseWithError(context, { rule, reason, advice, sinceMs: context.view.now });
  return { ...decision, issues: false, pauses: decision.effects.some((effect) => effect.do === "append") };
}

/**
 * Goes on with a pause that waits for the node's last error to be read. A unit that keeps restarting shows its failure only for moments, so
 * seeing it once leads to the pause.
 */
function continuePause(context: Context): StepDecision | null {
  const due = context.view.timers.errorsAwaited.get(context.node);
  return due ? pausingWithError(context, due.rule, due.reason) : null;
}

/**
 * Waits as `waits` decides, but pauses after too many restarts. While the node starts by itself or its command blocks, only its restarts
 * show that it fails.
 */
function whileRestarting(context: Context, waits: (at: Context) => StepDecision): StepDecision {
  const { timers, says, advice, probeRequests } = countRestarts(context, waitedOf(context));
  const at = { ...context, view: { ...context.view, timers } };
  if (says !== null) return pausingWithError(at, "hopeless", `${goalOf(context, "is not")}, and ${says}`, advice);
  const step = waits(at);
  return { ...step, effects: [...step.effects, ...probeRequests] };
}

/** Shows what blocks the node, ends it if a person chose so, and asks a person before the deadline. */
function decideWhileBlocked(context: Context, evidence: string): StepDecision | null {
  const { run, view: input, phase, index, node } = context;
  const about = decideOnBlockingWork(run, input, phase, index, node);
  if (about.is === "nothing" || !phase.plan.held) return null;
  const { asksBefore } = phase.plan.held;
  if (nearlyOverdue(context, timeMs(asksBefore, run.cluster.options)))
    return pausing(context, "held", `${goalOf(context, "is not")} after ${waitedInAll(context)}, ${about.says}`);
  const says = `Waiting for ${goalOf(context, "to be")}: ${evidence}; ${about.says}.`;
  const { probeRequest } = evaluateNode(run, input, node, phase.plan.until);
  if (about.is === "waiting") return idle(input, says, [probeRequest, ...about.probeRequests]);
  return { ...idle(input, says, [{ do: "append", event: about.event }]), issues: true };
}

/** Decides a step by the exit code alone, for a command whose effect no condition shows. */
function exitTells(context: Context, failure: Failure | null): StepDecision {
  const { view: input, index, node, phase } = context;
  const { action } = phase.plan;
  if (failure && !input.definition.actions[action]?.optional)
    return pausingWithError(context, failure.rule, failure.says);
  const step = phase.steps.get(node);
  const success =
    context.run.options?.manual && step?.is === "ended" ? step.tail.join() : `${action} ended without an error`;
  const evidence = failure ? `continued without ${action}: ${failure.says}` : success;
  const remarks = failure ? { remarks: [evidence] } : {};
  return append(input, `${node}: ${evidence}.`, { type: "step-seen", phase: index, node, evidence, ...remarks });
}

/**
 * The nodes of a parallel phase whose command has not started or not ended. The caller's node is never among them, because its command has
 * ended.
 */
const siblings = memoizeLast(({ plan, steps }: RunPhase): readonly string[] => {
  if (plan.mode === "serial" || !issuesCommands(plan)) return [];
  return [...steps].flatMap(([name, step]) => (step.is === "open" || step.is === "ahead" ? [name] : []));
});

function waiting(context: Context, evaluation: NodeEvaluation): string {
  const { view: input, node } = context;
  const age = evaluation.ageMs === null ? "" : ` (checked ${Math.round(evaluation.ageMs / input.speed / 1000)} s ago)`;
  const steady = input.timers.steady.get(node);
  const need = evaluation.condition.steady;
  if (steady)
    return `${goalOf(context, "is")}. Muster checks that this lasts${need.for > 0 ? ` for ${inTwoUnits(Math.ceil(need.for / input.speed / 1_000) * 1_000)}` : ""}.`;
  const { progress } = evaluation.movement;
  const seen = [progress ?? "", truncateEvidence(evaluation.verdict.evidence)].filter((part) => part !== "").join("; ");
  return `Waiting for ${goalOf(context, "to be")}: ${seen}${age}.`;
}

/** Adds a `debt-paid` event for each debt that the node pays by reaching its goal. */
function settling({ run, view, phase, node }: Context, step: StepDecision): StepDecision {
  const canPay = (debt: Debt): boolean => {
    const action = Object.values(view.definition.actions).find(({ owes }) => isDebtOf(debt, owes?.what));
    const condition = action?.owes?.paidOnlyIf;
    return condition === undefined || evaluateNode(run, view, node, condition).verdict.holds === "yes";
  };
  const paid = run.debts.filter((debt) => debt.node === node && debt.paidBy === phase.plan.until && canPay(debt));

  const events = paid.map(({ what }): Effect => ({ do: "append", event: { type: "debt-paid", node, what } }));
  return { ...step, effects: [...step.effects, ...events] };
}

/** Puts the step's goal into words, as in "bi-03 is not stopped", "LAT on l-1 to be stopped". */
function goalOf({ view: input, phase, node }: Context, is: string): string {
  const { what, state } = spokenState(input.definition, node, phase.plan.until);
  return `${what} ${is} ${state}`;
}

function waitForNode(context: Context, says: () => string, effects: readonly Effect[] = []): StepDecision {
  const stalled = examineStalledWait(context);
  if (!stalled) return idle(context.view, says, effects);
  return idle(context.view, () => `${says()} ${stalled.says}`.trim(), [...effects, ...stalled.probeRequests]);
}
