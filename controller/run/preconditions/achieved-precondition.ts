/**
 * Checks before each command, and while a check waits, that everything the run has achieved still holds, with
 * observations as recent as a gate needs.
 */
import { spokenState } from "../../plan/node-states.ts";
import { scaledDeadline } from "../decide/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../decide/decision.ts";
import { pause } from "../decide/pause-run.ts";
import { REVERIFY_WITHIN_MS } from "../decide/reverify.ts";
import { awaitsCurrentNode, evaluateNode } from "../decide/step/evaluate-node.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { shortList, truncateEvidence } from "../model/truncate-evidence.ts";

/** Null if the next command may run. */
export function recheckAchieved(run: Run, input: DecisionInput): Decision | null {
  const waiting: string[] = [];
  let missing: string | null = null;
  const probeRequests: Effect[] = [];
  for (const [node, condition] of everything(run)) {
    const evaluation = evaluateNode(run, input, node, condition, 0);
    if (evaluation.verdict.holds === "yes" || awaitsCurrentNode(run, input, evaluation)) continue;
    if (evaluation.verdict.holds !== "unknown") {
      const { what, state } = spokenState(input.definition, node, condition);
      const reason = `${what} was ${state}, and is no longer: ${evaluation.verdict.evidence.join(", ")}`;
      return pause(input, "changed", reason, node);
    }
    missing ??= node;
    waiting.push(`${node} (${evaluation.verdict.evidence[0] ?? "not seen"})`);
    probeRequests.push(evaluation.probeRequest);
  }
  if (waiting.length === 0) return null;
  const heldBackMs = input.timers.heldBackMs ?? input.now;
  const timers = { ...input.timers, heldBackMs };
  if (input.now - heldBackMs > scaledDeadline(REVERIFY_WITHIN_MS, input.speed)) {
    const reason = `not seen any more, so nothing further is stopped or started: ${shortList(waiting, "; ")}`;
    return pause({ ...input, timers }, "unseen", reason, missing);
  }
  const sentence = `Before the next command, checking that the steps done so far still hold: waiting for ${shortList(waiting, "; ")}.`;
  return { sentence, timers, effects: probeRequests };
}

/**
 * A check may wait in vain for a node that it has passed, or does not cover. Pauses if such a node has lost what the run
 * achieved there, and a `blocked` clause of the check holds on it. Requests no probes: heartbeats show it.
 */
export function pauseIfBlocked(run: Run, input: DecisionInput, { plan }: RunPhase): Decision | null {
  const { blocked = [] } = input.definition.conditions[plan.until ?? ""] ?? {};
  if (plan.kind !== "check" || blocked.length === 0 || (plan.enough ?? []).length > 0) return null;
  for (const [node, { condition }] of run.achieved) {
    const { holds } = evaluateNode(run, input, node, condition, 0).verdict;
    if (holds === "yes" || holds === "unknown") continue;
    const { verdict } = evaluateNode(run, input, node, plan.until, 0);
    if (verdict.holds !== "hopeless" || verdict.passesWhen === undefined) continue;
    const reason = `${plan.name} cannot end without ${node}: ${truncateEvidence(verdict.evidence)}`;
    return pause(input, "blocked", reason, node, null, { passesWhen: verdict.passesWhen, override: null });
  }
  return null;
}

function everything(run: Run): [node: string, condition: string][] {
  return [...run.achieved].flatMap(([node, { condition, also }]) =>
    [condition, also].flatMap((one): [string, string][] => (one === null ? [] : [[node, one]])),
  );
}
