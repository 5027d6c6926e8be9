/** Builds the possible decisions of a step: a wait, an event or a pause. Pure. */

import type { DecisionInput, Effect, StepDecision } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import type { Context } from "../base/step-context.ts";
import type { PauseRule } from "../model/pause-reasons.ts";
import { truncateEvidence } from "../model/truncate-evidence.ts";
import { findStoppedReporter, type NodeEvaluation } from "./evaluate-node.ts";
import { isUnseenTooLong } from "./step-deadline.ts";

export const sentenceOf = ({ sentence }: StepDecision): string =>
  typeof sentence === "string" ? sentence : sentence();

export function idle(
  input: DecisionInput,
  sentence: StepDecision["sentence"],
  effects: readonly Effect[] = [],
): StepDecision {
  return { sentence, effects, timers: input.timers, issues: false, pauses: false };
}

export function pausing({ view: input, node }: Context, rule: PauseRule, reason: string): StepDecision {
  return { ...pause(input, rule, reason, node), issues: false, pauses: true };
}

export function append(
  input: DecisionInput,
  sentence: string,
  event: Extract<Effect, { do: "append" }>["event"],
): StepDecision {
  return { sentence, effects: [{ do: "append", event }], timers: input.timers, issues: false, pauses: false };
}

export function waitUntilSeen(context: Context, evaluation: NodeEvaluation): StepDecision {
  const { run, view: input, node } = context;
  const evidence = truncateEvidence(evaluation.verdict.evidence);
  if (!isUnseenTooLong(context))
    return idle(input, `Checking ${node} before its command: ${evidence}.`, [evaluation.probeRequest]);
  const down = findStoppedReporter(run, input, evaluation);
  const why = down ? ` while the ${down.roles[0]} ${down.name} is down` : `, so it is not touched: ${evidence}`;
  return pausing(context, "unseen", `${node} cannot be checked${why}`);
}
