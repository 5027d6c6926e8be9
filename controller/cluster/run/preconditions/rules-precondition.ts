/**
 * Evaluates the definition's rules marked `recheck`, and checks skipped nodes, before each command: with the same code as
 * in the plan and with observations requested after the last result in the journal.
 */

import { freeNames } from "../../../../shared/definition/conditions/expression.ts";
import type { RuleDefinition } from "../../../../shared/definition/schema.ts";
import { type BrokenRule, evaluateRule } from "../../plan/checks/evaluate-rule.ts";
import { bindingOf } from "../../plan/phases/select.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { readPauseRule } from "../model/pause-reasons.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { findTurn, hasIssued, listRunTurns } from "../model/run-turns.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { appliesNow, type NeededProbes, neededProbes, ruleInput, silencedByStop } from "./rule-input.ts";
import { evaluateSkips } from "./skips-precondition.ts";

/**
 * How long the rules are waited for: long enough for a listing that times out once and is requested again, and for a replica to catch up
 * with a burst of writes.
 */
const RULES_WITHIN_MS = 60_000;

interface Waiting {
  readonly says: string;
  readonly probes: readonly NeededProbes[];
  readonly isBroken?: boolean;
}

/** Checks the skipped nodes, and then the rules that are due. Returns null if no rule prevents the next command. */
export function checkRules(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  return checkSkips(run, input, phase) ?? recheckRules(run, input, phase);
}

function checkSkips(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const refusals = evaluateSkips(run, input, phase);
  const [first] = refusals;
  if (!first) return null;
  const probes = refusals.flatMap(({ awaits }) => awaits);
  if (probes.length === 0 || countWaitedMs(input, "rules") > scaledDeadline(RULES_WITHIN_MS, input.speed))
    return refuse(input, first.rule, { node: first.node, refusal: first });
  const says = `checking whether the cluster can do without ${first.node}, waiting for ${namesOf(probes)}`;
  const timers = keepWaiting(input, "rules");
  return { sentence: `Before the next command: ${says}.`, timers, effects: asked(run, [{ says, probes }]) };
}

function recheckRules(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  // If the lead has moved, the plan has evaluated the rules that depend on the leader for another node.
  const hasNewLeader = run.leadMovedAt !== undefined && !run.phases.slice(run.leadMovedAt).some(hasIssued);
  const isUnevaluated = beginsLaterUndo(run, phase);
  const isDue = (rule: RuleDefinition): boolean =>
    isUnevaluated ||
    rule.recheck ||
    rule.recheckBefore === phase.plan.action ||
    (hasNewLeader && dependsOnLeader(rule));
  const rules = Object.entries(input.definition.rules).filter(
    ([, rule]) => isDue(rule) && appliesNow(run, phase, rule),
  );
  if (rules.length === 0) return null;
  const question = ruleInput(
    run,
    input,
    phase,
    rules.map(([, rule]) => rule),
  );
  const at = { ...input, timers: keepWaiting(input, "rules") };
  const overdue = countWaitedMs(input, "rules") > scaledDeadline(RULES_WITHIN_MS, input.speed);
  const waiting: Waiting[] = [];
  for (const [name, rule] of rules) {
    const isWaived = (node: string | null): boolean => rule.overridable && isOverridden(run, name, node);
    const needed = neededProbes(question, rule, isWaived);
    const stale = needed.filter((look) => look.stale);
    if (stale.length > 0 && !overdue) {
      // Nothing has failed yet. `passesWhen` would read as an instruction, and a name such as "paused" as a fault.
      waiting.push({ says: `repeating the safety checks, waiting for ${namesOf(stale)}`, probes: stale });
      continue;
    }
    for (const broken of evaluateRule(question, name, rule)) {
      if (isWaived(broken.node)) continue;
      if (!broken.known && (!(rule.recheck || isUnevaluated) || silencedByStop(run, input, phase, needed))) continue;
      if (overdue || (broken.known && !rule.falls && !hasNewLeader)) return refuse(at, name, broken);
      waiting.push({ says: broken.refusal.message, probes: needed, isBroken: broken.known });
    }
  }
  const [first] = waiting;
  if (!first) return null;
  return {
    sentence: `Before the next command: ${first.says}.`,
    timers: at.timers,
    effects: asked(run, waiting),
    objects: first.isBroken === true,
  };
}

/** Whether the phase begins a later turn of an undo. The plan of an undo may have evaluated the rules only for its first turn. */
function beginsLaterUndo(run: Run, phase: RunPhase): boolean {
  const turn = run.options?.undo && run.plan.verb === "roll" ? findTurn(run, phase) : undefined;
  return !!turn && turn.name !== listRunTurns(run)[0]?.name && !turn.phases.some(hasIssued);
}

const dependsOnLeader = ({ on, passes = "true" }: RuleDefinition): boolean =>
  bindingOf(on) !== null || freeNames(passes).has("bearer");

function refuse(input: DecisionInput, rule: string, { node, refusal }: Pick<BrokenRule, "node" | "refusal">): Decision {
  const { message, passesWhen, override } = refusal;
  return pause(input, readPauseRule(rule), message, node, null, { passesWhen, override });
}

const asked = (run: Run, waiting: readonly Waiting[]): Effect[] =>
  waiting.flatMap(({ probes: looks }) =>
    looks.map(({ node, probes }) => ({ do: "probe", node, probes, watermark: run.watermark })),
  );

const namesOf = (needed: readonly NeededProbes[]) => shortList([...new Set(needed.map(({ node }) => node))]);
