/**
 * Builds the scope in which a definition's expressions are evaluated for one node: its declaration, options, baseline
 * and readings.
 */
import { type Cluster, type ClusterNode, nodeOptions } from "../../../shared/cluster/cluster.ts";
import {
  type ConditionResult,
  evaluateCondition,
  type ProgressSigns,
  progressSigns,
  readsName,
  type Unseen,
} from "../../../shared/definition/conditions/condition.ts";
import type { Scope } from "../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../shared/definition/conditions/probe-variable.ts";
import { describeNode, type ScopeAt } from "../../../shared/definition/conditions/scope.ts";
import { findProbedNode } from "../../../shared/definition/coordinator.ts";
import { isNodeOption } from "../../../shared/definition/options.ts";
import type { ConditionDefinition, Definition } from "../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { candidates } from "./bindings.ts";
import type { ConditionInput } from "./condition-input.ts";
import { cachedEvaluation } from "./evaluation-cache.ts";
import { listedRows } from "./listed-rows.ts";
import { matchRow, type Row } from "./match-member.ts";
import { hasEnded, type Reading } from "./observation-reader.ts";

/** Built-in probe of every product: whether the agent may run what the plan needs. */
export const ROLL_CALL_PROBE = "roll-call";

export interface ConditionOnNode {
  readonly verdict: ConditionResult;
  readonly movement: ProgressSigns;
  /** The expressions of the clauses that are false or unknown. */
  readonly unmet?: readonly string[] | undefined;
  /** Identifies the observations used. Changes when any of them is replaced. */
  readonly readingIds: string;
  /** Age of the oldest observation used. Null if there is none, or in a capture. */
  readonly ageMs: number | null;
}

/** Evaluates one condition on one node. `probes`: those that the condition reads there. */
export function evaluateOnNode(
  question: ConditionInput,
  condition: ConditionDefinition,
  probes: readonly string[],
): ConditionOnNode {
  const readings = probes.map((probe) => ({
    probe,
    reading: question.readObservation(findProbedNode(question, question.node.name, probe), probe),
  }));
  const unseen = (name: string) => missing(readings, name, question.forgiving ?? false);
  const { verdict, movement, unmet } = cachedEvaluation(condition, question, readings, () => {
    const scope = nodeScope(question, readings, readsName(condition, "row"));
    const clauses: string[] = [];
    return {
      verdict: evaluateCondition(condition, question.node.roles, scope, unseen, (that) => clauses.push(that)),
      unmet: clauses.length > 0 ? clauses : undefined,
      movement: progressSigns(condition, scope),
    };
  });
  let made = "";
  let ageMs: number | null = null;
  for (const { reading } of readings) {
    if (!reading.seen) continue;
    made = made === "" ? reading.id : `${made} ${reading.id}`;
    if (reading.ageMs !== null) ageMs = Math.max(ageMs ?? 0, reading.ageMs);
  }
  return { verdict, movement, unmet, readingIds: made, ageMs };
}

/** Builds a node's scope. Pass `withRow` as false if nothing reads `row`, because finding the row evaluates all listings. */
export function nodeScope(
  question: ConditionInput,
  readings: readonly { probe: string; reading: Reading }[],
  withRow = true,
): Scope {
  const { cluster, definition, node, baseline, about, marks = {}, down = [] } = question;
  const { retired = [] } = cluster;
  const failed: Record<string, string> = {};
  for (const { probe, reading } of readings)
    if (!reading.seen && reading.why === "unknown") failed[variableOf(probe)] = reading.reason;
  const scope: ScopeAt<"node"> = {
    node: Object.assign(
      describeNode(node),
      { mayBear: candidateBindings(node, cluster, definition), without: [], down, retired, owed: [], failed },
      about,
    ),
    option: findNodeOptions(question, readings),
    declared: cluster.nodes,
    baseline,
    mark: marks,
  };
  for (const { probe, reading } of readings) if (reading.seen) scope[variableOf(probe)] = reading.value;
  const row = withRow ? ownRow(question, scope) : null;
  if (row) scope.row = row;
  return scope;
}

/** Returns a node's options as its agent used them for these readings. Shared probes are ignored, since they may be another node's. */
export function findNodeOptions(
  { cluster, definition, node }: Pick<ConditionInput, "cluster" | "definition" | "node">,
  readings: readonly { probe: string; reading: Reading }[],
): Cluster["options"] {
  for (const { probe, reading } of readings)
    if (reading.seen && reading.options && !definition.probes[probe]?.shared)
      return mergeOptions(reading.options, cluster, node, definition);
  return nodeOptions(cluster, node);
}

/** Merges the options that an agent reports into its node's options. An agent cannot change those that belong to the whole cluster. */
const mergeOptions = memoizeLast(
  (
    reported: Readonly<Record<string, unknown>>,
    cluster: Cluster,
    node: ClusterNode,
    definition: Definition,
  ): Cluster["options"] => {
    const accepted = Object.entries(reported).filter(([name]) => isNodeOption(definition, name));
    return nodeOptions(cluster, node, Object.fromEntries(accepted) as Cluster["options"]);
  },
);

/** The bindings for which this node is a candidate. */
const candidateBindings = memoizeLast(
  (node: ClusterNode, cluster: Cluster, definition: Definition): readonly string[] =>
    Object.entries(definition.bindings).flatMap(([name, binding]) =>
      listCandidateNames(binding, cluster).has(node.name) ? [name] : [],
    ),
);

const listCandidateNames = memoizeLast(
  (binding: Definition["bindings"][string], cluster: Cluster): ReadonlySet<string> =>
    new Set(candidates(cluster, binding).map(({ name }) => name)),
);

/** The row about this node in its own listing, if a binding defines one. */
function ownRow(question: ConditionInput, scope: Scope): Row | null {
  for (const binding of Object.values(question.definition.bindings)) {
    for (const row of listedRows(binding, scope) ?? []) {
      if (matchRow(question.cluster, row, binding.match).node?.name === question.node.name) return row;
    }
  }
  return null;
}

function missing(
  readings: readonly { probe: string; reading: Reading }[],
  name: string,
  forgiving: boolean,
): Unseen | null {
  const found = readings.find((l) => !l.reading.seen && (variableOf(l.probe) === name || name === "row"));
  if (!found || found.reading.seen) return null;
  const { reason, why } = found.reading;
  return {
    reason,
    forgiven: forgiving && why === "not-looked",
    cannotAsk: why === "cannot-ask",
    ended: hasEnded(found.reading),
  };
}
