/** Evaluates the definition's own rules on every node of a plan. */

import { appliesTo } from "../drain/roll-halves.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import type { BoundNodes } from "../phases/select.ts";
import type { PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { evaluateRule } from "./evaluate-rule.ts";

export function ruleRefusals(
  request: PlanRequest,
  snapshot: ClusterSnapshot,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
  boundNodes: BoundNodes,
): Refusal[] {
  const stops = phases.some((phase) => phase.part === "stop");
  const stopped = new Set(nodes.flatMap(({ node, isNow }) => (stops && isNow === "stopped" ? [node] : [])));
  const named = phases.filter((p) => p.kind === "act").flatMap((p) => p.nodes);
  const acted = new Set(named.filter((name) => !stopped.has(name)));
  return Object.entries(request.definition.rules)
    .filter(([, rule]) => appliesTo(rule, request.verb))
    .flatMap(([name, rule]) => evaluateRule({ request, snapshot, acted, boundNodes }, name, rule))
    .map(({ refusal }) => refusal);
}
