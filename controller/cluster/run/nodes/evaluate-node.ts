/**
 * Evaluates the conditions of a run on a node. Only observations requested after the last result in the journal count.
 */
import { type ClusterNode, findNode, isLarge } from "../../../../shared/cluster/cluster.ts";
import { evaluate, freeNames } from "../../../../shared/definition/conditions/expression.ts";
import { findProbedNode } from "../../../../shared/definition/coordinator.ts";
import type { ConditionDefinition } from "../../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import type { ConditionInput } from "../../observations/condition-input.ts";
import {
  type ConditionOnNode,
  evaluateOnNode,
  nodeScope,
  ROLL_CALL_PROBE,
} from "../../observations/node-evaluation.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import { readPeers } from "../../observations/peer-scopes.ts";
import { goalOf } from "../../plan/node-states.ts";
import { runsAction } from "../../plan/phase-kinds.ts";
import type { PlannedPhase } from "../../plan/plan-types.ts";
import { probesOn, probesReadBy } from "../../plan/required-probes.ts";
import { rollCallAbout, rollCallCondition } from "../../plan/roll-call.ts";
import { currentObservations } from "../base/current-observations.ts";
import type { DecisionInput, Effect } from "../base/decision.ts";
import { currentPhase, type Run } from "../model/run.ts";
import { skippedIn } from "../model/skipped-nodes.ts";

export interface NodeEvaluation extends ConditionOnNode {
  readonly condition: ConditionDefinition;
  /** The probe to request for a newer result. */
  readonly probeRequest: Effect;
}

/**
 * Evaluates a condition on a node, or the roll call if `conditionName` is null. A `watermark` of 0 accepts any live observation that is
 * recent enough.
 */
export function evaluateNode(
  run: Run,
  input: DecisionInput,
  name: string,
  conditionName: string | null,
  watermark = run.watermark,
): NodeEvaluation {
  const node = findNode(run.cluster, name);
  const condition = conditionName === null ? rollCallCondition : input.definition.conditions[conditionName];
  if (!node || !condition) throw new TypeError(`run ${run.id}: unknown node ${name} or condition ${conditionName}`);
  const probes = conditionName === null ? [ROLL_CALL_PROBE] : probesOn(input.definition, node, condition);
  const left = aboutNode(run, name);
  const about =
    conditionName === null
      ? { ...left, ...rollCallAbout(input.definition, actionsOf(run.plan).get(name) ?? []) }
      : left;
  return {
    ...evaluateOnNode({ ...conditionInput(run, input, node, watermark), about }, condition, probes),
    condition,
    probeRequest: { do: "probe", node: name, probes, watermark: run.watermark },
  };
}

/**
 * Whether a result is unknown and needs a shared probe of another node, on which the run is working. Waiting for that result would keep the
 * other node down.
 */
export function awaitsCurrentNode(run: Run, { definition }: DecisionInput, evaluation: NodeEvaluation): boolean {
  const { verdict, probeRequest } = evaluation;
  if (verdict.holds !== "unknown" || probeRequest.do !== "probe") return false;
  const current = currentPhase(run)?.phase.plan.nodes ?? [];
  return probeRequest.probes
    .map((probe) => findProbedNode({ cluster: run.cluster, definition }, probeRequest.node, probe))
    .some((node) => node !== probeRequest.node && current.includes(node));
}

/** Finds another node whose shared probe this evaluation needs, and which is stopped. */
export function findStoppedReporter(
  run: Run,
  input: DecisionInput,
  { probeRequest }: NodeEvaluation,
): ClusterNode | undefined {
  if (probeRequest.do !== "probe") return undefined;
  const { cluster } = run;
  const name = probeRequest.probes
    .map((probe) => findProbedNode({ cluster, definition: input.definition }, probeRequest.node, probe))
    .find((node) => node !== probeRequest.node && isStopped(run, input, node));
  return name === undefined ? undefined : findNode(cluster, name);
}

/**
 * Selects the probes to repeat quickly while a goal is seen not to be met: those of its unmet clauses. The result is added to a probe
 * request. It is empty for a large cluster, where no probe is repeated quickly.
 */
export function selectAwaited(
  run: Run,
  { definition }: DecisionInput,
  name: string,
  { verdict, unmet }: NodeEvaluation,
): { awaited?: readonly string[] } {
  const node = findNode(run.cluster, name);
  if (!node || !unmet || verdict.holds !== "no" || isLarge(run.cluster)) return {};
  return { awaited: probesReadBy(definition, node, unmet) };
}

/**
 * Whether a condition with `blocked` clauses still awaits a probe of the node's processes or unit. One quick probe can show that a goal is
 * not met before the list of processes shows what blocks it, such as a server outside its unit.
 */
export function awaitsProcesses(run: Run, input: DecisionInput, { condition, probeRequest }: NodeEvaluation): boolean {
  if (condition.blocked.length === 0 || probeRequest.do !== "probe") return false;
  const read = currentObservations(run, input);
  return probeRequest.probes.some((name) => {
    const probe = input.definition.probes[name];
    return (
      probe && !probe.shared && ("processes" in probe || "unit" in probe) && !hasEnded(read(probeRequest.node, name))
    );
  });
}

/** Evaluates an expression on the node's readings, and returns its value as text, or "not known" if it cannot be evaluated. */
export function observedValue(run: Run, input: DecisionInput, name: string, expression: string): string {
  const read = readExpression(run, input, name, expression, 0);
  return read.known ? String(read.value) : "not known";
}

export type ExpressionReading =
  | { readonly known: true; readonly value: unknown }
  /** `probeRequest` is the probe to request for an answer. It is null if that probe has run and there still is no answer. */
  | { readonly known: false; readonly reason: string; readonly probeRequest: Effect | null };

/**
 * Evaluates an expression on one node's readings that carry at least `watermark`. `about` has additional variables, and `each` is the value
 * of `node.each`.
 */
export function readExpression(
  run: Run,
  input: DecisionInput,
  name: string,
  expression: string,
  watermark = run.watermark,
  about: Readonly<Record<string, unknown>> = {},
  each?: string,
): ExpressionReading {
  const node = findNode(run.cluster, name);
  if (!node) return { known: false, reason: `there is no node ${name}`, probeRequest: null };
  const fields = each === undefined ? aboutNode(run, name) : { ...aboutNode(run, name), each };
  const question = { ...conditionInput(run, input, node, watermark), about: fields };
  const probes = probesReadBy(input.definition, node, [expression]);
  const readings = probes.map((probe) => ({
    probe,
    reading: question.readObservation(findProbedNode(question, name, probe), probe),
  }));
  const result = evaluate(expression, {
    ...nodeScope(question, readings, freeNames(expression).has("row")),
    ...readPeers(question, expression, probes),
    ...about,
  });
  if (result.known) return result;
  const unanswered = readings.filter(({ reading }) => !hasEnded(reading));
  const probeRequest: Effect = { do: "probe", node: name, probes, watermark };
  const why = readings.find(({ reading }) => !reading.seen)?.reading;
  const reason = why && !why.seen && result.absent !== undefined ? why.reason : result.reason;
  return { known: false, reason, probeRequest: unanswered.length > 0 ? probeRequest : null };
}

/** Whether the node is observed moving towards the phase's goal by itself, or unknown. */
export function underway(run: Run, input: DecisionInput, name: string, phase: PlannedPhase): "yes" | "no" | "unknown" {
  const condition = input.definition.actions[phase.action]?.underway;
  if (condition === undefined) return "no";
  const { holds } = evaluateNode(run, input, name, condition).verdict;
  return holds === "hopeless" ? "no" : holds;
}

function conditionInput(run: Run, input: DecisionInput, node: ClusterNode, watermark: number): ConditionInput {
  return {
    cluster: run.cluster,
    definition: input.definition,
    node,
    readObservation: currentObservations(run, input, watermark),
    baseline: run.plan.baseline[node.name] ?? {},
    marks: readMarks(run, node.name),
  };
}

type Marks = Readonly<Record<string, unknown>>;

/** Returns the values that an expression reads as `mark`. */
export function readMarks(run: Run, node: string): Marks {
  const [kept, marks] = [run.kept?.get(node), run.marks.get(node)];
  return kept && marks ? joinMarks(kept, marks) : (marks ?? kept ?? {});
}

/** Joins kept values and marks. The same arguments give the same object, because evaluations are cached by that object. */
const joinMarks = memoizeLast((kept: Marks, marks: Marks): Marks => ({ ...kept, ...marks }));

/** Returns the fields of the expression variable `node` that only a run knows. */
export function aboutNode(run: Run, name: string): Readonly<Record<string, unknown>> {
  const left = leftOut(skippedIn(run), run.plan.without);
  const owed = debtsByNode(run.debts).get(name);
  return owed ? { ...left, owed: owed.map(({ what }) => what) } : left;
}

const debtsByNode = memoizeLast((debts: Run["debts"]) => Map.groupBy(debts, ({ node }) => node));

/**
 * Joins the skipped and the left-out nodes. The object stays the same as long as they do, so that results cached for it are found quickly.
 */
const leftOut = memoizeLast((skipped: readonly string[], without: readonly string[]) => ({
  without: [...new Set([...without, ...skipped])],
}));

/** By node: the actions that the plan runs there. */
const actionsOf = memoizeLast(({ phases }: Run["plan"]): ReadonlyMap<string, readonly string[]> => {
  const found = new Map<string, string[]>();
  for (const { nodes, action } of phases.filter(runsAction))
    for (const node of nodes) {
      const actions = found.get(node) ?? [];
      if (!actions.includes(action)) actions.push(action);
      found.set(node, actions);
    }
  return found;
});

/**
 * Whether a node is stopped, as observed by this run or now. A stopped node reports nothing, and probing it takes the
 * probe's whole deadline.
 */
export function isStopped(run: Run, input: DecisionInput, name: string): boolean {
  const achieved = run.achieved.get(name);
  if (achieved?.part === "stop" && !achieved.hook) return true;
  const stopped = goalOf(input.definition, "stop");
  return stopped !== null && evaluateNode(run, input, name, stopped, 0).verdict.holds === "yes";
}
