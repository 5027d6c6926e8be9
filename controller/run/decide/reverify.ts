/**
 * After a takeover, or when a person resumes: probes every node of the plan, and continues only if everything achieved
 * still holds.
 */
import { spokenState } from "../../plan/spoken-state.ts";
import { currentPhase, type Run } from "../model/run.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { scaledDeadline } from "./deadlines.ts";
import type { Decision, DecisionInput, Effect } from "./decision.ts";
import { pause } from "./pause-run.ts";
import { awaitsCurrentNode, evaluateNode } from "./step/evaluate-node.ts";
import { watching } from "./timers.ts";

/** After a longer gap a person decides, because somebody may have finished the work by hand. */
export const REVERIFY_GAP_MS = 15 * 60_000;
/** Long enough for three slow probes. After it, somebody must check why a host is silent. */
export const REVERIFY_WITHIN_MS = 60_000;

export function reverify(run: Run, input: DecisionInput): Decision {
  const timers = watching(input.timers, `reverify/${run.floor}`, input.now);
  const at = { ...input, timers };
  if (run.gapMs !== null && (run.gapMs < 0 || run.gapMs >= REVERIFY_GAP_MS))
    return pause(at, "resume-gap", gapReason(run.gapMs), null);
  const waiting: string[] = [];
  const missing: string[] = [];
  const probeRequests: Effect[] = [];
  const goals = goalsAhead(run);
  for (const name of nodesToSee(run, goals)) {
    const achieved = run.achieved.get(name);
    const conditions = achieved ? [achieved.condition, achieved.also] : [goals.get(name) ?? null];
    for (const condition of conditions.filter((one) => one !== null)) {
      const evaluation = evaluateNode(run, input, name, condition);
      if (awaitsCurrentNode(run, input, evaluation)) continue;
      const { verdict } = evaluation;
      if (verdict.holds === "unknown") {
        missing.push(name);
        waiting.push(`${name} (${verdict.evidence[0] ?? "not seen"})`);
        probeRequests.push(evaluation.probeRequest);
      } else if (achieved && verdict.holds !== "yes") {
        const { what, state } = spokenState(input.definition, name, condition);
        const reason = `${what} was ${state}, and is no longer: ${verdict.evidence.join(", ")}`;
        return pause(at, "changed", reason, name);
      }
    }
  }
  if (waiting.length === 0)
    return {
      sentence: "Checked again: the steps done so far still hold.",
      timers,
      effects: [{ do: "append", event: { type: "looked-anew" } }],
    };
  if (input.now - timers.sinceMs > scaledDeadline(REVERIFY_WITHIN_MS, input.speed))
    return pause(
      at,
      "unseen",
      `checking again, not seen: ${shortList(waiting, "; ")}`,
      mayLeaveOut(run, missing) ?? missing[0] ?? null,
    );
  return {
    sentence: `Checking every node of the plan again: waiting for ${shortList(waiting, "; ")}.`,
    timers,
    effects: probeRequests,
  };
}

/**
 * The first of these nodes that can be skipped. Otherwise a node that never answers again would leave only an abort.
 */
function mayLeaveOut(run: Run, missing: readonly string[]): string | null {
  const begun = run.phases.find((phase) => phase.state === "begun");
  return missing.find((name) => begun?.steps.has(name) || run.achieved.has(name)) ?? null;
}

/** Every node of the plan, except those with an open command: they are checked when it has ended. */
function nodesToSee(run: Run, goals: ReadonlyMap<string, string>): string[] {
  const busy = new Set([...run.open.values()].map((command) => command.node));
  const skipped = new Set(
    run.phases.flatMap((phase) => [...phase.steps].flatMap(([name, step]) => (step.is === "skipped" ? [name] : []))),
  );
  const named = run.phases.flatMap((phase) => [...phase.plan.nodes, ...phase.plan.already]);
  return [...new Set(named)]
    .filter((name) => !busy.has(name) && !skipped.has(name) && goals.has(name))
    .filter((name) => !run.plan.without.includes(name));
}

/** By node: the goal of its current or next step, otherwise of its last one. */
function goalsAhead(run: Run): ReadonlyMap<string, string> {
  const current = currentPhase(run)?.index ?? 0;
  const goals = new Map<string, string>();
  // The last phase that sets a node's goal wins: those ahead from the last to the next, after those behind in their order.
  for (const { plan } of [...run.phases.slice(0, current), ...run.phases.slice(current).toReversed()])
    if (plan.until !== null) for (const name of [...plan.nodes, ...plan.already]) goals.set(name, plan.until);
  return goals;
}

function gapReason(gapMs: number): string {
  if (gapMs < 0) return "the wall clock ran backwards since the last event, so it is unknown how long ago that was";
  return `the last event is ${Math.round(gapMs / 60_000)} min old: somebody may have continued by hand`;
}
