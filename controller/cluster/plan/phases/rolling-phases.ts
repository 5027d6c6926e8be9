/** Builds the phases of a procedure that goes node by node: all phases of one node come before the next node's. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { isCheckAction } from "../../../../shared/definition/procedures.ts";
import type { FirstPhaseDefinition, PhaseDefinition, RollDefinition } from "../../../../shared/definition/schema.ts";
import { isSelected } from "../../../../shared/definition/selectors.ts";
import { type Debt, isDebtOf } from "../debt.ts";
import { listDrainedNodes, listTakenBack } from "../drain/drained-nodes.ts";
import { checksWholeCluster, isRollHalf } from "../drain/roll-halves.ts";
import { type ClusterSnapshot, evaluateState, nodeStateNow } from "../node-states.ts";
import { findPendingRestart } from "../pending-restart.ts";
import type { PlannedPhase, PlanRequest } from "../plan-types.ts";
import { listNodesOnTrial } from "../rollout/trials.ts";
import { goalOf, showsGoal } from "./build-phase.ts";
import { buildGroupPhases, findGroup, groupIntoTurns, type TurnNodes } from "./group-turns.ts";
import { phasesOn, phasesWithHooks } from "./hooks.ts";
import { type BoundNodes, select } from "./select.ts";
import { dropPreparations, sortTurns } from "./turns.ts";

export function buildRollingPhases(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  each: RollDefinition,
  phases: readonly PhaseDefinition[],
  boundNodes: BoundNodes,
): PlannedPhase[] {
  const rolled = listRolledNodes(snapshot, request, each, boundNodes);
  const { steps } = selectFirstSteps(snapshot, request, boundNodes);
  const onTrial = [...listNodesOnTrial(request), ...listTakenBack(request)];
  const isTaken = (node: ClusterNode): boolean => {
    if (!request.options.ifNeeded || onTrial.includes(node.name)) return true;
    const { needed, programs, unknown } = findPendingRestart(snapshot, node);
    const isLoaded = steps.some(({ phase, nodes }) => phase.loadsSettings && nodes.includes(node.name));
    return needed !== "no" && !(isLoaded && programs.length === 0 && unknown === "");
  };
  const whole = phases.filter(checksWholeCluster);
  const own = phases.filter((phase) => !checksWholeCluster(phase));
  const unavailable = [...request.options.without, ...listDrainedNodes(request)];
  const all = snapshot.cluster.nodes.map((node) => node.name).filter((name) => !unavailable.includes(name));
  const readState = (node: ClusterNode) => nodeStateNow(snapshot, node).isNow;
  const unsorted = groupIntoTurns(snapshot, request, each, rolled.filter(isTaken));
  const turns = sortTurns(unsorted, ({ nodes }) => nodes, { each, boundNodes, readState, onTrial });
  return [
    ...whole.flatMap((phase) =>
      phasesWithHooks(snapshot, request.probing, phase, { part: "roll", nodes: all, already: [] }, true),
    ),
    ...buildFirstPhases(snapshot, request, steps),
    ...turns.flatMap((turn) => buildTurnPhases(snapshot, request, own, turn, boundNodes)),
  ];
}

export function buildFirstPhases(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  steps: FirstSteps["steps"],
): PlannedPhase[] {
  return steps.flatMap(({ phase, nodes }) => {
    const over = { part: "roll", nodes, already: [] } as const;
    const written: PhaseDefinition = { ...phase, mode: "serial", enough: [] };
    return isCheckAction(phase.do)
      ? phasesWithHooks(snapshot, request.probing, written, over, true)
      : phasesOn(snapshot, written, over);
  });
}

export function buildTurnPhases(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  phases: readonly PhaseDefinition[],
  turn: TurnNodes,
  boundNodes: BoundNodes,
): PlannedPhase[] {
  const node = turn.nodes.find(({ name }) => name === turn.name);
  if (!node) return buildGroupPhases(snapshot, request, phases, turn, boundNodes);
  const group = findGroup(snapshot, request, node);
  const planned = buildNodePhases(snapshot, request, phases, node, boundNodes).map((phase) =>
    group ? { ...phase, group } : phase,
  );
  return nodeStateNow(snapshot, node).isNow === "stopped" ? dropPreparations(snapshot.definition, planned) : planned;
}

interface FirstSteps {
  readonly steps: readonly { readonly phase: FirstPhaseDefinition; readonly nodes: readonly string[] }[];
  readonly warnings: readonly string[];
}

/**
 * Selects the roll's `first` phases, which precede all turns, with the nodes that need each. One may rely on another, so none is selected
 * unless the roll takes every node, and it is known of every node whether it needs them.
 */
export function selectFirstSteps(snapshot: ClusterSnapshot, request: PlanRequest, boundNodes: BoundNodes): FirstSteps {
  const { cluster, definition, verb, options, probing } = request;
  const procedure = isRollHalf(verb) ? undefined : definition.procedures[verb];
  const first = procedure && "phases" in procedure && procedure.each ? (procedure.first ?? []) : [];
  const present = cluster.nodes.filter(({ name }) => !options.without.includes(name));
  const answers = (probing === "none" ? [] : first).map((phase) => {
    const nodes = select(cluster, phase.on, boundNodes)
      .filter((node) => !options.without.includes(node.name) && nodeStateNow(snapshot, node).isNow !== "stopped")
      .map((node) => ({ name: node.name, ...evaluateState(snapshot, node, phase.where).verdict }));
    const showing = nodes.filter(({ holds }) => holds === "yes").map(({ name }) => name);
    return { phase, nodes: showing, unseen: nodes.find(({ holds }) => holds === "unknown") };
  });
  const steps = answers.filter(({ nodes }) => nodes.length > 0);
  const leaveOut = (why: string): FirstSteps => {
    const names = steps.filter(({ phase }) => !isCheckAction(phase.do)).map(({ phase }) => `"${phase.phase}"`);
    return { steps: [], warnings: names.length === 0 ? [] : [`Left out: ${names.join(", ")}, because ${why}.`] };
  };
  const { phase, unseen } = answers.find((one) => one.unseen) ?? {};
  if (phase && unseen) {
    const question = `${unseen.name} ${definition.conditions[phase.where]?.says}`;
    return leaveOut(`it is unknown whether ${question}: ${unseen.evidence.join(", ")}`);
  }
  if (options.nodes?.length && present.some(({ name }) => !options.nodes?.includes(name)))
    return leaveOut("--nodes does not name every node");
  return { steps, warnings: steps.flatMap((step) => step.phase.warns ?? []) };
}

/** Lists the nodes that the roll takes, in the order for a healthy cluster. */
export function listRolledNodes(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  each: RollDefinition,
  boundNodes: BoundNodes,
): ClusterNode[] {
  const named = request.options.nodes ?? [];
  const nodes = select(snapshot.cluster, each.on, boundNodes)
    .filter((node) => !request.options.without.includes(node.name))
    .filter((node) => (named.length > 0 ? named.includes(node.name) : !each.named));
  return sortTurns(nodes, (node) => [node], { each, boundNodes, readState: () => "up" });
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
  const owed: Pick<Debt, "what">[] = request.clusterRecord.debts.filter((debt) => debt.node === node.name);
  for (const phase of phases) {
    if (!isSelected(node, phase.on, boundNodes)) continue;
    if (phase.owing !== undefined && !owed.some((debt) => isDebtOf(debt, phase.owing))) continue;
    const isCheck = isCheckAction(phase.do);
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
    planned.push(...steps.map((step) => ({ ...step, turn: node.name })));
  }
  return planned;
}
