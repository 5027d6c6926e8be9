/**
 * Ends a phase as soon as its requirements hold, for example when a majority of administrators is ready, instead of
 * waiting for every node. Nodes that have not met the condition by then stay unverified, and the run's summary says so
 * unless a later phase verifies them.
 */

import { toTheSecond } from "../../../../../shared/duration-text.ts";
import { shortenText } from "../../../../../shared/shorten-text.ts";
import { issuesCommands } from "../../../plan/phase-kinds.ts";
import { scaledDeadline } from "../../base/deadlines.ts";
import type { Decision, DecisionInput, Effect, UnstampedEvent } from "../../base/decision.ts";
import { pause } from "../../base/pause-run.ts";
import { isOverridden } from "../../model/is-overridden.ts";
import { isOver, type Run, type RunPhase } from "../../model/run.ts";
import { truncateEvidence } from "../../model/truncate-evidence.ts";
import { evaluateNode } from "../../nodes/evaluate-node.ts";
import { observedRequirement } from "../../preconditions/requirements-precondition.ts";
import { decideOnBlockingWork, listBlockingWork } from "../step/blocking-work.ts";
import { conditionAnnotations } from "../step/condition-annotations.ts";

/** The maximum length of the evidence that is shown for one requirement. */
const MAX_CHARACTERS = 240;
/** After so many attempts, a node whose agent keeps refusing no longer blocks the others. */
const MAX_REFUSED_ATTEMPTS = 3;

export interface PhaseQuorum {
  /** The decision that ends the phase. Null while something is missing. */
  readonly ends: Decision | null;
  /** What is missing, for display. */
  readonly missing: string;
  /** The same without the nodes' evidence, for a sentence that has quoted it. */
  readonly needed: string;
  readonly probeRequests: readonly Effect[];
}

/** Evaluates the requirements that end the phase early (`enough`). Null if it has none, or if commands still have to start or end. */
export function phaseQuorum(run: Run, input: DecisionInput, phase: RunPhase, index: number): PhaseQuorum | null {
  const names = phase.plan.enough ?? [];
  const acts = issuesCommands(phase.plan);
  const busy = [...phase.steps.values()].some((step) => step.is === "open" || (acts && step.is === "ahead"));
  if (names.length === 0 || busy || awaitsRetry(run, input, phase)) return null;
  const seen = names.map((name) => ({ name, ...observedRequirement(run, input, name, null) }));
  const short = seen.filter(({ holds }) => holds !== "yes");
  const awaited = short.filter(({ name }) => !(phase.plan.held && isWaived(run, phase, name)));
  const describe = (name: string): string => input.definition.requirements[name]?.says ?? name;
  const results = phase.remedies.flatMap(({ command, ended }) => (ended ? [] : [`the result of ${command}`]));
  const missing = [
    ...awaited.map(({ name, evidence }) => `${describe(name)} (${shortenText(evidence, MAX_CHARACTERS)})`),
    ...results,
  ].join("; ");
  const needed = [
    ...awaited.map(({ name, showing, needed: count }) =>
      count === null ? describe(name) : `${describe(name)} (${showing.length} of ${count} so far)`,
    ),
    ...results,
  ].join("; ");
  if (missing !== "")
    return { ends: null, missing, needed, probeRequests: awaited.flatMap(({ probeRequests }) => probeRequests) };
  const { name, gate } = phase.plan;
  const isMet = short.length === 0;
  const sentence = isMet
    ? `${name}: enough nodes verified, ${gate.condition}.`
    : `${name}: not verified. A person chose to continue.`;
  const events: UnstampedEvent[] = [
    ...(isMet ? verified(run, input, phase, index, seen) : []),
    { type: "phase-ended", phase: index },
  ];
  return {
    ends: { sentence, timers: input.timers, effects: events.map((event) => ({ do: "append", event })) },
    missing,
    needed,
    probeRequests: [],
  };
}

/**
 * Whether the phase must stay open for a node whose command was refused. Such a node will not follow by itself, and cannot be retried once
 * the phase has ended.
 */
function awaitsRetry(run: Run, input: DecisionInput, { plan, steps }: RunPhase): boolean {
  return [...steps].some(([node, step]) => {
    if (step.is !== "ended" || step.ended.outcome !== "refused" || step.attempt >= MAX_REFUSED_ATTEMPTS) return false;
    return plan.until !== null && evaluateNode(run, input, node, plan.until, 0).verdict.holds === "no";
  });
}

const isWaived = (run: Run, { plan }: RunPhase, name: string): boolean =>
  plan.waivable?.includes(name) === true && isOverridden(run, name, null);

/**
 * Decides a check phase that has no condition per node: waits for the requirements, and ends the work that blocks them if a person chose
 * so.
 */
export function waitForQuorum(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  index: number,
  seen: PhaseQuorum,
): Decision {
  const { withinMs, name } = phase.plan;
  const { timers } = input;
  const [node = ""] = [...phase.steps].flatMap(([one, step]) => (isOver(step) ? [] : [one]));
  if (withinMs !== null && input.now - timers.sinceMs > scaledDeadline(withinMs, input.speed))
    return (
      pauseIfBlocked(run, input, phase, index, node) ??
      pause(input, "deadline", `${name}: still waiting for ${seen.missing}`, phase.steps.size === 1 ? node : null)
    );
  const about = decideOnBlockingWork(run, input, phase, index, node);
  const sentence = `${name}: ${about.is !== "nothing" && about.isHeld ? about.says : `waiting for ${seen.missing}`}.`;
  if (about.is === "acts") return { sentence, timers, effects: [{ do: "append", event: about.event }] };
  return { sentence, timers, effects: [...seen.probeRequests, ...(about.is === "waiting" ? about.probeRequests : [])] };
}

/**
 * Pauses the run if work blocks the phase, and journals that work with the pause. Any live observation may name the work, since nothing is
 * done about it here.
 */
function pauseIfBlocked(run: Run, input: DecisionInput, phase: RunPhase, index: number, node: string): Decision | null {
  const live = { ...run, watermark: 0 };
  const listed = listBlockingWork(live, input, phase, node);
  const about = decideOnBlockingWork(live, input, phase, index, node);
  if (listed.is !== "known" || listed.holders.length === 0 || about.is === "nothing") return null;
  const waited = toTheSecond((input.now - input.timers.sinceMs) / input.speed);
  const paused = pause(input, "held", `${phase.plan.name}: after ${waited} the run is still ${about.says}`, node);
  const event: UnstampedEvent = { type: "held-listed", phase: index, node, held: listed.holders };
  return { ...paused, effects: [{ do: "append", event }, ...paused.effects] };
}

/**
 * The `step-seen` events for the nodes that are verified when a phase ends early. `met` lists the phase's requirements, each with the nodes
 * that show its condition.
 */
function verified(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  index: number,
  met: readonly { readonly name: string; readonly showing: readonly string[] }[],
): UnstampedEvent[] {
  const { held } = phase.plan;
  return [...phase.steps].flatMap(([node, step]): UnstampedEvent[] => {
    if (isOver(step) || (step.is === "ended" && step.ended.outcome === "unknown")) return [];
    // A node that lists blocking work says itself what it has seen, and what it could not check.
    const shown = held && met.find(({ showing }) => showing.includes(node));
    const until = phase.plan.until ?? input.definition.requirements[shown?.name ?? ""]?.show ?? null;
    if (until === null)
      return issuesCommands(phase.plan)
        ? []
        : [{ type: "step-seen", phase: index, node, evidence: phase.plan.gate.condition }];
    const evaluation = evaluateNode(run, input, node, until);
    if (evaluation.verdict.holds !== "yes") return [];
    const evidence = truncateEvidence(evaluation.verdict.evidence);
    return [{ type: "step-seen", phase: index, node, evidence, ...conditionAnnotations(run, input, node, evaluation) }];
  });
}
