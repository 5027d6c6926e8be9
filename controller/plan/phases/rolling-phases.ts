/** Builds the phases of a procedure that goes node by node: all phases of one node come before the next node's. */

import type { ClusterNode } from "../../../shared/cluster/cluster.ts";
import { phaseKind } from "../../../shared/definition/procedures.ts";
import type { PhaseDefinition, RollDefinition } from "../../../shared/definition/schema.ts";
import { listDrainedNodes } from "../drain/drained-nodes.ts";
import { checksWholeCluster } from "../drain/roll-halves.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { type Debt, isDebtOf, type PlannedPhase, type PlanRequest } from "../plan-types.ts";
import { goalOf, showsGoal } from "./build-phase.ts";
import { phasesOn, phasesWithHooks } from "./hooks.ts";
import { type BoundNodes, select } from "./select.ts";

export function buildRollingPhases(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  each: RollDefinition,
  phases: readonly PhaseDefinition[],
  boundNodes: BoundNodes,
): PlannedPhase[] {
  const nodes = listRolledNodes(snapshot, request, each, boundNodes);
  const whole = phases.filter(checksWholeCluster);
  const own = phases.filter((phase) => !checksWholeCluster(phase));
  const away = [...request.options.without, ...listDrainedNodes(request)];
  const all = snapshot.cluster.nodes.map((node) => node.name).filter((name) => !away.includes(name));
  return [
    ...whole.flatMap((phase) =>
      phasesWithHooks(snapshot, request.probing, phase, { part: "roll", nodes: all, already: [] }, true),
    ),
    ...nodes.flatMap((node) => buildNodePhases(snapshot, request, own, node, boundNodes)),
  ];
}

/**
 * Ordered by role, then as in the cluster file. The node bound to `last` comes last. A node with several roles comes
 * with the last of them.
 */
export function listRolledNodes(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  each: RollDefinition,
  boundNodes: BoundNodes,
): ClusterNode[] {
  const named = request.options.nodes ?? [];
  const rank = (node: ClusterNode) => Math.max(...node.roles.map((role) => each.order.indexOf(role)));
  const isLast = (node: ClusterNode) => Number(each.last !== undefined && boundNodes[each.last] === node.name);
  return select(snapshot.cluster, each.on, boundNodes)
    .filter((node) => !request.options.without.includes(node.name))
    .filter((node) => (named.length > 0 ? named.includes(node.name) : !each.named))
    .toSorted((a, b) => isLast(a) - isLast(b) || rank(a) - rank(b));
}

export function buildNodePhases(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  phases: readonly PhaseDefinition[],
  node: ClusterNode,
  boundNodes: BoundNodes,
): PlannedPhase[] {
  let begun = false;
  const planned: PlannedPhase[] = [];
  const owed: Pick<Debt, "what">[] = request.facts.debts.filter((debt) => debt.node === node.name);
  for (const phase of phases) {
    if (!select(snapshot.cluster, phase.on, boundNodes).some((one) => one.name === node.name)) continue;
    if (phase.owing !== undefined && !owed.some((debt) => isDebtOf(debt, phase.owing))) continue;
    const isCheck = phaseKind(phase.do) === "check";
    // Only the first step of a node starts from its current state.
    const already: boolean =
      !begun &&
      !isCheck &&
      request.probing !== "none" &&
      showsGoal(snapshot, node.name, goalOf(snapshot.definition, phase));
    begun ||= !isCheck && !already;
    const over = { part: "roll", nodes: already ? [] : [node.name], already: already ? [node.name] : [] } as const;
    const steps = phasesOn(snapshot, phase, over);
    for (const { action, nodes } of steps) {
      const owes = snapshot.definition.actions[action]?.owes;
      if (owes && nodes.length > 0) owed.push(owes);
    }
    planned.push(...steps);
  }
  return planned;
}
