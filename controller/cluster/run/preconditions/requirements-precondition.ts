/**
 * Evaluates requirements during a run. Only observations requested after the last result in the journal count, so that
 * no quorum includes a node that was stopped since.
 */

import { timeMs } from "../../../../shared/definition/duration.ts";
import {
  evaluateCrossing,
  evaluateRequirement,
  listGoingTogether,
  type RequirementResult,
} from "../../plan/checks/requirement.ts";
import { startsLeaderFirst } from "../../plan/drain/drained-nodes.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { isStartAction } from "../../plan/phases/turns.ts";
import { REVERIFY_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import type { Timers } from "../base/timers.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { isVouchedFor } from "../model/evolve-manual.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { readPauseRule } from "../model/pause-reasons.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { currentPhase, listBoundNodes } from "../model/run.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";

/** Most probes answer within this time. Until then a count such as "0 of 3" would read as a fault. */
const CHECKING_MS = 2_000;

/** A person's word counts towards the end of a phase, but never towards the permission to take another node down. */
const VOUCHED = { holds: "yes", evidence: ["by a person's word"], same: "", forMs: 0, unasked: [] } as const;

export interface Required extends RequirementResult {
  /** Probes that would resolve an unknown result. */
  readonly probeRequests: readonly Effect[];
}

/**
 * Evaluates a requirement on the current observations. `self` is the node about to be acted on, or null for a requirement that ends a
 * phase.
 */
export function observedRequirement(run: Run, input: DecisionInput, name: string, self: string | null): Required {
  const requirement = input.definition.requirements[name];
  if (!requirement) throw new TypeError(`run ${run.id}: unknown requirement ${name}`);
  const probeRequests: Effect[] = [];
  const evaluateCondition = (node: string, condition: string) => {
    const evaluation = evaluateNode(run, input, node, condition);
    if (self === null && isVouchedFor(run, node, condition)) return { ...evaluation, verdict: VOUCHED };
    if (evaluation.verdict.holds !== "yes" || self === null) probeRequests.push(evaluation.probeRequest);
    return evaluation;
  };
  const boundNodes = listBoundNodes(run);
  const { cluster, plan } = run;
  // The nodes of a drained host were admitted together, so "every other node" means those of other hosts.
  const isOfOthers = halfOf(run) && requirement.self === "out" && requirement.enough === "all";
  const question = {
    cluster,
    definition: input.definition,
    self,
    without: plan.without,
    // A gate waits for what is seen; only the permission to act counts drained nodes as down.
    down:
      self === null
        ? []
        : [...(plan.drained ?? []), ...listGoingTogether(requirement, currentPhase(run)?.phase.plan)].filter(
            (node) => node !== self,
          ),
    waived: isOfOthers && self !== null ? [...skippedIn(run), ...(run.options?.nodes ?? [])] : skippedIn(run),
    boundNodes,
    evaluate: evaluateCondition,
  };
  // A gate still waits for every node that the run itself starts.
  const isForLeftOut = self === null && plan.overrides?.includes(name);
  const asked = { ...question, relaxed: isForLeftOut ? ("for-left-out" as const) : isOverridden(run, name, null) };
  return { ...evaluateCrossing(asked, requirement, evaluateRequirement(asked, requirement)), probeRequests };
}

/** Checks the phase's requirements before each command. Returns null if the command may run. */
export function checkRequirements(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  nodes: readonly string[],
): Decision | null {
  const needs = (node: string) => `${phase.plan.action} on ${node} needs`;
  const { pauses, missing, keys, probeRequests, objects } = missingOf(
    run,
    input,
    [...new Set([...(phase.plan.requires ?? []), ...listLeaderRequirements(run, input, phase)])],
    nodes,
    needs,
    () => true,
    (key) => countWaitedMs(input, "requirements", key),
  );
  if (pauses) return pauses;
  if (missing.length === 0) return null;
  const timers = keepWaiting(input, "requirements", keys);
  return { sentence: `Before the next command: ${missing[0]}.`, timers, effects: probeRequests, objects };
}

/**
 * Lists the `meanwhile` requirements that must also be met before a start in a roll, and not only during it: an old copy must not start
 * without a leader.
 */
export function listLeaderRequirements(run: Run, { definition }: DecisionInput, { plan }: RunPhase): readonly string[] {
  const followsLeader = plan.turn !== undefined && run.cluster.nodes.length > 1 && startsLeaderFirst(definition);
  return followsLeader && isStartAction(definition, plan.action, plan.until) ? (plan.meanwhile ?? []) : [];
}

/** A requirement on which the data or the majority depends. */
interface KeyRequirement {
  readonly isMet: boolean;
  /** Just enough nodes to meet the requirement, the most recently seen first. */
  readonly nodes: readonly string[];
  readonly condition: string;
}

/** Evaluates the key requirements of a roll's command on the newest observations that carry at least `watermark`. */
export function readKeyRequirements(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  watermark: number,
): KeyRequirement[] {
  const [self] = phase.steps.keys();
  if (phase.plan.part !== "roll" || self === undefined) return [];
  const { requirements } = input.definition;
  const majorities = (phase.plan.requires ?? []).filter(
    (rule) => requirements[rule]?.enough === "majority" && requirements[rule].self === "down",
  );
  return [...majorities, ...listLeaderRequirements(run, input, phase)]
    .filter((rule) => !isWaived(run, input, rule, self))
    .map((rule) => readSupport({ ...run, watermark }, input, rule, self));
}

function readSupport(run: Run, input: DecisionInput, rule: string, self: string): KeyRequirement {
  const { holds, showing, needed } = observedRequirement(run, input, rule, self);
  const condition = input.definition.requirements[rule]?.show ?? "";
  const nodes = showing
    .map((node) => ({ node, ageMs: evaluateNode(run, input, node, condition).ageMs ?? 0 }))
    .toSorted((a, b) => a.ageMs - b.ageMs)
    .slice(0, needed ?? showing.length)
    .map(({ node }) => node);
  return { isMet: holds === "yes", nodes, condition };
}

/**
 * Selects the probes to request first for a requirement. Where one node is enough, such as the leader, only the node that met it last is
 * asked.
 */
function selectFirstProbes(
  run: Run,
  input: DecisionInput,
  rule: string,
  self: string,
  all: readonly Effect[],
): readonly Effect[] {
  if (input.definition.requirements[rule]?.enough !== 1) return all;
  const [last] = observedRequirement({ ...run, watermark: 0 }, input, rule, self).showing;
  return last === undefined ? all : all.filter((effect) => effect.do === "probe" && effect.node === last);
}

interface Missing {
  /** Set if a requirement has been missing for too long. */
  readonly pauses: Decision | null;
  /** Sentences about the requirements that are not met yet, for display. */
  readonly missing: readonly string[];
  /** Whether a requirement is seen not to be met, rather than being unknown. */
  readonly objects: boolean;
  /** RULE/NODE for each requirement that is not met. */
  readonly keys: readonly string[];
  readonly probeRequests: readonly Effect[];
}

/**
 * Checks the `meanwhile` requirements while the steps of these nodes run or wait for their goal. Only what is seen to be missing gets a
 * sentence, because a requirement is unknown between two checks.
 */
export function missingMeanwhile(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  nodes: readonly string[],
): Missing & { readonly timers: Timers } {
  const needs = (node: string) => `while ${node} is waited for, the cluster needs`;
  const findSinceMs = (key: string): number => input.timers.missing.get(key) ?? input.now;
  const countMs = (key: string): number => input.now - findSinceMs(key);
  const found = missingOf(run, input, phase.plan.meanwhile ?? [], nodes, needs, (holds) => holds === "no", countMs);
  return { ...found, timers: { ...input.timers, missing: new Map(found.keys.map((key) => [key, findSinceMs(key)])) } };
}

/**
 * Finds the requirements among `rules` that are not met for these nodes. `needs` returns the beginning of the sentence about a node, and
 * `tells` says which results are worth a sentence.
 */
function missingOf(
  run: Run,
  input: DecisionInput,
  rules: readonly string[],
  nodes: readonly string[],
  needs: (node: string) => string,
  tells: (holds: "no" | "unknown") => boolean,
  countMs: (key: string) => number,
): Missing {
  const missing: string[] = [];
  const probeRequests: Effect[] = [];
  let objects = false;
  const keys: string[] = [];
  for (const [node, rule] of nodes.flatMap((node) => rules.map((rule) => [node, rule] as const))) {
    const key = `${rule}/${node}`;
    const seen = isWaived(run, input, rule, node) ? null : observedRequirement(run, input, rule, node);
    if (seen === null || seen.holds === "yes") continue;
    objects ||= seen.holds === "no";
    keys.push(key);
    const says = `${needs(node)} ${input.definition.requirements[rule]?.says ?? rule}: ${seen.evidence}`;
    if (isOverdue(run, input, rule, seen.holds, countMs(key))) {
      const why = seen.holds === "unknown" ? `${says} (unknown)` : says;
      return { pauses: pause(input, readPauseRule(rule), why, node), missing, objects, keys, probeRequests };
    }
    const isChecking = seen.holds === "unknown" && countMs(key) < CHECKING_MS;
    if (tells(seen.holds)) missing.push(isChecking ? `checking the requirements for ${node}` : says);
    probeRequests.push(
      ...(isChecking ? selectFirstProbes(run, input, rule, node, seen.probeRequests) : seen.probeRequests),
    );
  }
  return { pauses: null, missing, objects, keys, probeRequests };
}

/**
 * Whether a requirement has been missing for too long. One that is seen not to be met gets its own waiting time, which may be none. One
 * that is unknown is asked for again first.
 */
function isOverdue(run: Run, input: DecisionInput, rule: string, holds: "no" | "unknown", forMs: number): boolean {
  const waitsMs = timeMs(input.definition.requirements[rule]?.waits ?? 0, run.cluster.options);
  const limitMs = holds === "no" && !mayBeRecovering(run, rule) ? waitsMs : Math.max(waitsMs, REVERIFY_WITHIN_MS);
  return limitMs === 0 || forMs > scaledDeadline(limitMs, input.speed);
}

/**
 * Whether a node may still be on its way to meeting a requirement that ends a turn. After an interruption, the node may have started
 * without the wait for that requirement.
 */
function mayBeRecovering({ pauses, options, phases }: Run, rule: string): boolean {
  const wasInterrupted = pauses > 0 || Boolean(options?.undo || options?.resumes);
  return wasInterrupted && phases.some(({ plan }) => plan.turn !== undefined && plan.enough?.includes(rule));
}

const isWaived = (run: Run, { definition }: DecisionInput, rule: string, node: string): boolean =>
  definition.requirements[rule]?.overridable === true && isOverridden(run, rule, node);
