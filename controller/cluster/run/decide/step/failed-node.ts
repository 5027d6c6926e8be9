/** Finds out that a node has failed for good, and whether its phase must pause for that now. Pure. */
import { findNode } from "../../../../../shared/cluster/cluster.ts";
import type { ConditionDefinition } from "../../../../../shared/definition/schema.ts";
import { select } from "../../../plan/phases/select.ts";
import { listErrorProbes, probesReadBy } from "../../../plan/required-probes.ts";
import type { DecisionInput, Effect } from "../../base/decision.ts";
import type { Context } from "../../base/step-context.ts";
import type { Timers } from "../../base/timers.ts";
import type { Run } from "../../model/run.ts";
import { evaluateNode, type NodeEvaluation, readExpression } from "../../nodes/evaluate-node.ts";
import { observedRequirement } from "../../preconditions/requirements-precondition.ts";
import { checkProgress } from "./progress-deadline.ts";

/** How long after a command the logs are first read for a failure. Most nodes are up by then, so their logs are never read. */
const LOGS_AFTER_MS = 1_000;
/** How long a step waits before it counts restarts. Most commands have ended by then. */
const RESTARTS_AFTER_MS = 2_000;

interface Signs {
  /** Why to pause now; null to go on waiting. */
  readonly says: string | null;
  readonly probeRequests: readonly Effect[];
}

const NO_SIGNS: Signs = { says: null, probeRequests: [] };

const request = ({ run, node }: Context, probes: readonly string[]): Effect[] =>
  probes.length > 0 ? [{ do: "probe", node, probes, watermark: run.watermark }] : [];

/** Looks for signs that a node whose command has ended has failed for good. */
export function checkFailure(context: Context, evaluation: NodeEvaluation, waitedMs: number): Signs {
  if (evaluation.verdict.holds === "yes" || !wasStarted(context)) return NO_SIGNS;
  const { says, probes } = findFailure(context.run, context.view, context.node, evaluation.condition, waitedMs);
  const pauses = says !== null && isNeeded(context) && !blocksFollowUp(context, evaluation);
  return {
    says: pauses ? says : null,
    probeRequests: request(context, probes).map((effect) => ({ ...effect, awaited: [] })),
  };
}

/** Watches for too many restarts of a node that starts by itself, or whose command still runs. */
export function countRestarts(
  context: Context,
  waitedMs: number,
): Signs & { readonly timers: Timers; readonly advice?: string | undefined } {
  const { run, view: input, phase, node, edit } = context;
  const { failed, flaps, lastError: advice } = input.definition.conditions[phase.plan.until ?? ""] ?? {};
  if (!failed || !flaps || waitedMs < RESTARTS_AFTER_MS) return { ...NO_SIGNS, timers: input.timers };
  const evaluation = evaluateNode(run, input, node, phase.plan.until);
  const { timers, pauses } = checkProgress(run, input.timers, node, evaluation, input.now, input.speed, edit);
  const declared = findNode(run.cluster, node);
  const probeRequests = request(context, declared ? probesReadBy(input.definition, declared, [flaps.of]) : []);
  return { says: pauses?.rule === "hopeless" ? pauses.says : null, probeRequests, timers, advice };
}

interface Failed {
  /** How the node has failed. Null unless a clause of the condition's `failed` is true. */
  readonly says: string | null;
  readonly probes: readonly string[];
}

/**
 * Evaluates the `failed` clauses of a condition. Call this only after a command that should bring the node up: before it, the same signs
 * may be those of an earlier attempt.
 */
function findFailure(
  run: Run,
  input: DecisionInput,
  name: string,
  { failed = [] }: ConditionDefinition,
  waitedMs: number,
): Failed {
  const node = findNode(run.cluster, name);
  if (!node || failed.length === 0) return { says: null, probes: [] };
  const clauses = failed.filter(({ on }) => !on || on.some((role) => node.roles.includes(role)));
  const holding = clauses.find(({ that }) => {
    const read = readExpression(run, input, name, that);
    return read.known && read.value === true;
  });
  const said = holding?.says === undefined ? null : readExpression(run, input, name, holding.says);
  const later = waitedMs < LOGS_AFTER_MS ? listErrorProbes(input.definition, node) : [];
  const sources = clauses.map(({ that }) => that);
  return {
    says: holding ? (said?.known ? String(said.value) : "it has failed") : null,
    probes: probesReadBy(input.definition, node, sources).filter((probe) => !later.includes(probe)),
  };
}

/** Whether the phase cannot end without this node. With `enough`, others may make up for those that have failed. */
export function isNeeded({ run, view: input, phase, node }: Context): boolean {
  const { enough = [], until } = phase.plan;
  const isLost = (name: string): boolean => {
    if (phase.steps.get(name)?.is !== "ended") return false;
    const { verdict, condition } = evaluateNode(run, input, name, until);
    return verdict.holds === "hopeless" || findFailure(run, input, name, condition, 0).says !== null;
  };
  const bound = Object.fromEntries(Object.entries(run.bound).map(([binding, one]) => [binding, one.node]));
  const isOutOfReach = (requirement: string): boolean => {
    const { of } = input.definition.requirements[requirement] ?? {};
    const members = of ? select(run.cluster, of, bound).map(({ name }) => name) : [];
    const { needed } = observedRequirement(run, input, requirement, null);
    const left = members.filter((name) => !isLost(name) && !run.plan.without.includes(name));
    return members.includes(node) && needed !== null && left.length < needed;
  };
  return enough.length === 0 || enough.some(isOutOfReach);
}

/**
 * Whether a pause would keep the hook that follows this phase from other nodes. Nodes that have had the hook, or have failed too, do not
 * count.
 */
function blocksFollowUp({ run, view: input, phase, index }: Context, { condition }: NodeEvaluation): boolean {
  const next = run.phases[index + 1];
  if (!next?.plan.follows || phase.plan.mode === "serial") return false;
  return [...phase.steps].some(([node, { is }]) => {
    if (is === "ended") return findFailure(run, input, node, condition, 0).says === null;
    const hook = next.state === "ahead" ? "ahead" : next.steps.get(node)?.is;
    return is !== "skipped" && hook === "ahead";
  });
}

/** Whether the node's last command, of this phase or an earlier one, is one after which `failed` counts. */
function wasStarted({ run, view: { definition }, node }: Context): boolean {
  const goal = definition.actions[run.issued.get(node)?.action ?? ""]?.goal;
  return definition.conditions[goal ?? ""]?.failed !== undefined;
}
