/**
 * Makes a plan from a cluster, a procedure and observations. Pure. A refused plan is still a plan.
 * It must never change or request anything.
 */

import { createHash } from "node:crypto";
import type { ClusterNode } from "../../shared/cluster/cluster.ts";
import { evaluate } from "../../shared/definition/conditions/expression.ts";
import { candidates } from "../observations/bindings.ts";
import type { Baseline } from "../observations/condition-input.ts";
import { nodeScope } from "../observations/node-evaluation.ts";
import { resolveBindings } from "./bindings/resolve-bindings.ts";
import { planNotes, unaskedNotes } from "./checks/notes.ts";
import { applyOverrides } from "./checks/overrides.ts";
import { refusals } from "./checks/refusals.ts";
import { planWarnings } from "./checks/warnings.ts";
import { listDrainedNodes, staysStopped, warnOfDrains } from "./drain/drained-nodes.ts";
import { procedureOf, renameOwnProcedure } from "./drain/roll-halves.ts";
import { type ClusterSnapshot, evaluateState, goalOf, nodeStateNow } from "./node-states.ts";
import { knownOrder } from "./phases/known-order.ts";
import { buildPhases, partsOf, warnOfUnchecked } from "./phases/phases.ts";
import type { Facts, Part, Plan, PlannedNode, PlanRequest, Refusal } from "./plan-types.ts";
import { probesOf } from "./required-probes.ts";
import { rollCallSummary } from "./roll-call-summary.ts";

export function plan(request: PlanRequest): Plan {
  const { cluster, definition, verb, options } = request;
  const own = renameOwnProcedure(request);
  if (own) {
    const made = plan(own);
    const phases = made.phases.map((phase) => (phase.part === own.verb ? { ...phase, part: verb as Part } : phase));
    return { ...made, verb, phases };
  }
  const snapshot: ClusterSnapshot = {
    cluster,
    definition,
    readObservation: request.readObservation,
    baseline: request.facts.baseline,
    forgiving: request.probing === "capture",
  };
  const nodes = cluster.nodes.map((node) => nodeStateNow(snapshot, node));
  const procedure = procedureOf(definition, verb);
  const parts = partsOf(definition, verb);
  const drained = listDrainedNodes(request);
  const bound = resolveBindings(request, snapshot, staysStopped(request, snapshot) ? [] : parts);
  const allPhases = parts.flatMap((part, index) => buildPhases(snapshot, request, part, bound.boundNodes, index === 0));
  const { phases, notes } = knownOrder(definition, verb, allPhases, bound.boundNodes);
  const all = [
    ...(procedure === undefined ? [unknownVerb(request)] : []),
    ...(procedure && "refused" in procedure ? [noSuchProcedure(verb, procedure.refused)] : []),
    ...bound.refused,
    ...(parts.length > 0 ? refusals(request, snapshot, nodes, allPhases, bound.boundNodes) : []),
  ];
  const { refused, overridden } = applyOverrides(oneRemedy(snapshot, all), options.overrides);
  const draft = {
    cluster: cluster.name,
    product: cluster.product,
    verb,
    warnings: [
      ...bound.warnings,
      ...warnOfDrains(request, snapshot),
      ...warnOfUnchecked(snapshot, request, bound.boundNodes),
      ...planWarnings(request, nodes, phases, bound.bindings, refused),
    ],
    notes: [
      ...notes,
      ...bound.notes,
      ...unaskedNotes(request, snapshot, phases),
      ...planNotes(request, snapshot, bound.boundNodes),
    ],
    rollCall: rollCallSummary(cluster, definition, phases, request.readObservation),
    refused,
    phases,
    bindings: bound.bindings,
    nodes,
    without: options.without,
    ...(drained.length > 0 ? { drained } : {}),
    overridden,
    ...(options.overrides.length > 0 ? { overrides: options.overrides } : {}),
    baseline: baselines(snapshot, nodes, request.facts),
  };
  return { id: planId(request, draft), ...draft };
}

/** What the stop found on each node that was not stopped yet. For stopped nodes, what an earlier stop found. */
function baselines(
  snapshot: ClusterSnapshot,
  nodes: readonly PlannedNode[],
  { takenDown, drained }: Facts,
): Record<string, Baseline> {
  const kept: Record<string, Baseline> = { ...snapshot.baseline };
  const states = new Map(nodes.map((one) => [one.node, one]));
  for (const node of snapshot.cluster.nodes) {
    const now = states.get(node.name);
    if (now?.isNow !== "up" && now?.isNow !== "partial") continue;
    // An earlier run stopped it halfway: what still runs there is less than what must come back.
    const wasStopped = takenDown || drained?.get(node.host)?.clusters[snapshot.cluster.name] !== undefined;
    if (wasStopped && Object.keys(snapshot.definition.baseline).some((name) => name in (kept[node.name] ?? {})))
      continue;
    const found = baselineOf(snapshot, node);
    if (Object.keys(found).length > 0) kept[node.name] = { ...keptAnnotations(snapshot, kept[node.name]), ...found };
  }
  return kept;
}

/** Values that a condition recorded for the node. A later stop cannot observe them again. */
function keptAnnotations({ definition }: ClusterSnapshot, known: Baseline = {}): Baseline {
  return Object.fromEntries(Object.entries(known).filter(([name]) => !Object.hasOwn(definition.baseline, name)));
}

function baselineOf(snapshot: ClusterSnapshot, node: ClusterNode): Baseline {
  const readings = probesOf(snapshot.definition, node).map((probe) => ({
    probe,
    reading: snapshot.readObservation(node.name, probe),
  }));
  const scope = nodeScope({ ...snapshot, node, baseline: {} }, readings);
  const found: Record<string, unknown> = {};
  for (const [name, expression] of Object.entries(snapshot.definition.baseline)) {
    const result = evaluate(expression, scope);
    const empty = Array.isArray(result.known && result.value) && (result as { value: unknown[] }).value.length === 0;
    if (result.known && !empty) found[name] = result.value;
  }
  return found;
}

function planId(request: PlanRequest, draft: Omit<Plan, "id">): string {
  const decisive = {
    file: request.cluster.fileDigest,
    definition: request.definition.digest,
    verb: draft.verb,
    phases: draft.phases.map((p) => [p.part, p.name, p.action, p.nodes, p.already]),
    bindings: Object.entries(draft.bindings).map(([name, b]) => [name, b.node, b.identity]),
    options: { ...request.options, nodes: request.options.nodes ?? [], set: request.options.set ?? {} },
  };
  return createHash("sha256").update(JSON.stringify(decisive)).digest("hex").slice(0, 8);
}

function unknownVerb({ definition, verb }: PlanRequest) {
  const known = Object.keys(definition.procedures).join(", ");
  return {
    rule: "no-procedure",
    message: `${definition.title} has no procedure "${verb}"`,
    passesWhen: `one of: ${known}`,
    override: null,
  };
}

const noSuchProcedure = (verb: string, why: string) => ({
  rule: "no-procedure",
  message: `there is no ${verb}: ${why}`,
  passesWhen: "the vendor publishes one and the definition carries it",
  override: null,
});

/**
 * One cause, one refusal: where a node is blocked, its remedy is all that helps. Whatever else comes of the same cause
 * is not said again, and no way around it is offered.
 */
function oneRemedy(snapshot: ClusterSnapshot, refused: readonly Refusal[]): readonly Refusal[] {
  const blocked = refused.filter(({ rule }) => rule === "blocked");
  if (blocked.length === 0) return refused;
  const remedies = new Map(blocked.toReversed().map((refusal) => [refusal.passesWhen, refusal]));
  const unborne = bornByNobodyYet(snapshot);
  return refused.filter((refusal) => {
    const first = remedies.get(refusal.passesWhen);
    return first === undefined ? !unborne.has(refusal.rule) : first === refusal;
  });
}

/** Nobody leads while those who could are kept from coming up, or were left without what lets them lead. */
function bornByNobodyYet(snapshot: ClusterSnapshot): ReadonlySet<string> {
  const { cluster, definition } = snapshot;
  const goals = [goalOf(definition, "start"), goalOf(definition, "stop")];
  const isBlocked = (node: ClusterNode) =>
    goals.some((goal) => {
      const { verdict } = evaluateState(snapshot, node, goal);
      return verdict.holds === "hopeless" && verdict.passesWhen !== undefined;
    });
  const unborne = Object.entries(definition.bindings).filter(([, binding]) =>
    candidates(cluster, binding).some(isBlocked),
  );
  return new Set(unborne.map(([name]) => `no-${name}`));
}
