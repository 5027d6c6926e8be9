/**
 * Ends a phase as soon as its requirements hold, for example when a majority of administrators is ready, instead of
 * waiting for every node. Nodes that have not met the condition by then stay unverified, and the run's summary says so
 * unless a later phase verifies them.
 */

import { isOver, type Run, type RunPhase } from "../../model/run.ts";
import { truncateEvidence } from "../../model/truncate-evidence.ts";
import { observedRequirement } from "../../preconditions/requirements-precondition.ts";
import { scaledDeadline } from "../deadlines.ts";
import type { Decision, DecisionInput, Effect, UnstampedEvent } from "../decision.ts";
import { pause } from "../pause-run.ts";
import { conditionAnnotations } from "../step/condition-annotations.ts";
import { evaluateNode } from "../step/evaluate-node.ts";

export interface PhaseQuorum {
  /** Ends the phase. Null while something is missing. */
  readonly ends: Decision | null;
  /** What is missing, for display. */
  readonly missing: string;
  readonly probeRequests: readonly Effect[];
}

/** Null if the phase has no such requirements, or if commands still have to start or end. */
export function phaseQuorum(run: Run, input: DecisionInput, phase: RunPhase, index: number): PhaseQuorum | null {
  const names = phase.plan.enough ?? [];
  const acts = phase.plan.kind === "act";
  const busy = [...phase.steps.values()].some((step) => step.is === "open" || (acts && step.is === "ahead"));
  if (names.length === 0 || busy) return null;
  const seen = names.map((name) => ({ name, ...observedRequirement(run, input, name, null) }));
  const short = seen.filter(({ holds }) => holds !== "yes");
  const missing = short
    .map(({ name, evidence }) => `${input.definition.requirements[name]?.says ?? name} (${evidence})`)
    .join("; ");
  if (short.length > 0)
    return {
      ends: null,
      missing: truncateEvidence([missing]),
      probeRequests: short.flatMap(({ probeRequests }) => probeRequests),
    };
  const sentence = `${phase.plan.name}: enough nodes verified, ${phase.plan.gate.condition}.`;
  const events: UnstampedEvent[] = [...verified(run, input, phase, index), { type: "phase-ended", phase: index }];
  return {
    ends: { sentence, timers: input.timers, effects: events.map((event) => ({ do: "append", event })) },
    missing,
    probeRequests: [],
  };
}

/** A check without a condition per node: waits only for the requirements. */
export function waitForQuorum(input: DecisionInput, phase: RunPhase, seen: PhaseQuorum): Decision {
  const { withinMs, name } = phase.plan;
  if (withinMs !== null && input.now - input.timers.sinceMs > scaledDeadline(withinMs, input.speed)) {
    const [node] = [...phase.steps].flatMap(([one, step]) => (isOver(step) ? [] : [one]));
    return pause(
      input,
      "deadline",
      `${name}: still waiting for ${seen.missing}`,
      phase.steps.size === 1 ? (node ?? null) : null,
    );
  }
  return { sentence: `${name}: waiting for ${seen.missing}.`, timers: input.timers, effects: seen.probeRequests };
}

function verified(run: Run, input: DecisionInput, phase: RunPhase, index: number): UnstampedEvent[] {
  const { until, kind } = phase.plan;
  return [...phase.steps].flatMap(([node, step]): UnstampedEvent[] => {
    if (isOver(step) || (step.is === "ended" && step.ended.outcome === "unknown")) return [];
    if (until === null)
      return kind === "check" ? [{ type: "step-seen", phase: index, node, evidence: phase.plan.gate.condition }] : [];
    const evaluation = evaluateNode(run, input, node, until);
    if (evaluation.verdict.holds !== "yes") return [];
    const evidence = truncateEvidence(evaluation.verdict.evidence);
    return [{ type: "step-seen", phase: index, node, evidence, ...conditionAnnotations(run, input, node, evaluation) }];
  });
}
