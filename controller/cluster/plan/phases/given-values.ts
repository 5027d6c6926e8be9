/**
 * Reads the arguments that a plan's commands would get now, for display. Pure. They come from the plan's own
 * observations: on a busy machine those have expired by the time the plan is shown.
 */
import { type ClusterNode, findNode, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { type Evaluated, evaluate, type Scope } from "../../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../../shared/definition/conditions/probe-variable.ts";
import { findProbedNode } from "../../../../shared/definition/coordinator.ts";
import { whole } from "../../../../shared/definition/options.ts";
import type { ActionDefinition } from "../../../../shared/definition/schema.ts";
import { fieldsRead } from "../../../../shared/definition/validation/expressions.ts";
import { nodeScope, ROLL_CALL_PROBE } from "../../observations/node-evaluation.ts";
import { readPeers } from "../../observations/peer-scopes.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import type { GivenValues, PlannedPhase, PlanRequest } from "../plan-types.ts";
import { probesReadBy } from "../required-probes.ts";
import { findDeclaredValue } from "../runbook/typed-command.ts";

interface Input {
  readonly snapshot: ClusterSnapshot;
  readonly request: PlanRequest;
  /** What the expressions may read besides the node's own values. */
  readonly scope: Scope;
}

/** Adds to each phase the arguments that its commands would get. `leader` is the node that the plan has bound, if any. */
export function addGivenValues(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  phases: readonly PlannedPhase[],
  leader = "",
): PlannedPhase[] {
  const bound = findNode(snapshot.cluster, leader);
  const input: Input = { snapshot, request, scope: bound ? { bearer: { node: bound } } : {} };
  return phases.map((phase) => {
    const action = snapshot.definition.actions[phase.action];
    const sources = Object.values(action?.given ?? {});
    if (!action || sources.length === 0) return phase;
    const differs = sources.some((source) => fieldsRead(source, "node").has("each"));
    const given = phase.nodes.map((name): [string, GivenValues[]] => {
      const node = nodeNamed(snapshot.cluster, name);
      if (!differs) return [name, [readGiven(input, action, node)]];
      const items = phase.each?.[name] ?? listOwed(request, phases, phase, name);
      return [name, items.map((each) => ({ each, ...readGiven(input, action, node, { each }) }))];
    });
    return { ...phase, given: Object.fromEntries(given) };
  });
}

/** What a phase will restore on a node: what earlier runs have switched off, and what this plan will. */
function listOwed(
  { definition, clusterRecord }: PlanRequest,
  phases: readonly PlannedPhase[],
  { owing }: PlannedPhase,
  node: string,
): string[] {
  if (owing === undefined) return [];
  const prefix = `${owing}: `;
  const owed = clusterRecord.debts.filter((debt) => debt.node === node && debt.what.startsWith(prefix));
  const planned = phases.filter(({ action }) => definition.actions[action]?.owes?.what === owing);
  return [
    ...new Set([
      ...owed.map(({ what }) => what.slice(prefix.length)),
      ...planned.flatMap(({ each }) => each?.[node] ?? []),
    ]),
  ];
}

function readGiven(input: Input, action: ActionDefinition, node: ClusterNode, about: Scope = {}): GivenValues {
  const { probing } = input.request;
  const values: Record<string, string> = {};
  const unread: Record<string, string> = {};
  for (const [name, source] of Object.entries(action.given)) {
    const read = readValue(input, node, source, about);
    // A live plan shows nothing as real that it has not seen.
    const declared = probing === "live" ? null : findDeclaredValue(input.snapshot, node, name);
    const pattern = action.parameters[name]?.pattern ?? "";
    if (read.known && whole(pattern).test(String(read.value))) values[name] = String(read.value);
    else if (read.known) unread[name] = `its value does not match ${pattern}`;
    else if (declared !== null) values[name] = declared;
    else unread[name] = probing === "none" ? "only a live plan asks the nodes" : read.reason;
  }
  return { values, ...(Object.keys(unread).length > 0 && { unread }) };
}

export function readValue(
  { snapshot, scope }: Omit<Input, "request">,
  node: ClusterNode,
  source: string,
  about: Scope = {},
): Evaluated {
  const probes = probesReadBy(snapshot.definition, node, [source]);
  // The roll call has the options that the node's agent has found.
  const readings = [...probes, ROLL_CALL_PROBE].map((probe) => ({
    probe,
    reading: snapshot.readObservation(findProbedNode(snapshot, node.name, probe), probe),
  }));
  const question = { ...snapshot, node, about, baseline: snapshot.baseline[node.name] ?? {} };
  const result = evaluate(source, {
    ...nodeScope(question, readings),
    ...readPeers(question, source, probes),
    ...scope,
  });
  if (result.known) return result;
  const missing = readings.find(({ probe }) => variableOf(probe) === result.absent)?.reading;
  return missing && !missing.seen ? { known: false, reason: missing.reason } : result;
}
