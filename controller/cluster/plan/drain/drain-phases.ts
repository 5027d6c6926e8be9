/** Builds the phases of a drain or a return. Either may be repeated, and finds its nodes in any state. Pure. */
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { isCheckAction } from "../../../../shared/definition/procedures.ts";
import { phaseSchema } from "../../../../shared/definition/schema/phase-schema.ts";
import type { Definition, PhaseDefinition, RollDefinition } from "../../../../shared/definition/schema.ts";
import { findRelease } from "../../interlock/order.ts";
import {
  type ClusterSnapshot,
  evaluateState,
  isSeenFalse,
  nodeStateNow,
  goalOf as standingGoal,
} from "../node-states.ts";
import { issuesCommands } from "../phase-kinds.ts";
import { buildPhase, goalOf } from "../phases/build-phase.ts";
import { buildGroupPhases, groupIntoTurns, type TurnNodes } from "../phases/group-turns.ts";
import { buildNodePhases, listRolledNodes } from "../phases/rolling-phases.ts";
import { type BoundNodes, select } from "../phases/select.ts";
import { isStartAction } from "../phases/turns.ts";
import type { PlannedPhase, PlanRequest } from "../plan-types.ts";
import { ROLL_CALL_ACTION } from "../roll-call.ts";
import { findHostDrain } from "../unfinished/unfinished.ts";
import { arrangeCluster } from "../walk/members.ts";
import { startsLeaderFirst, staysStopped } from "./drained-nodes.ts";
import { checksWholeCluster, stopsNode } from "./roll-halves.ts";

/** The action of the phase that a drain or return adds to those of the roll. */
export const STATE_CHECK = "check-host-nodes";

export function buildDrainPhases(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  each: RollDefinition,
  phases: readonly PhaseDefinition[],
  boundNodes: BoundNodes,
): PlannedPhase[] {
  const { cluster, definition, options, verb } = request;
  const isIdle = staysStopped(request, snapshot);
  const nodes = listRolledNodes(snapshot, request, isIdle ? { ...each, on: "all" } : each, boundNodes);
  const check = (phase: PhaseDefinition, on: readonly ClusterNode[]) => {
    const names = on.map(({ name }) => name);
    return buildPhase(snapshot, phase, "roll", names, [], goalOf(definition, phase));
  };
  // The roll call covers only these nodes: other hosts get no command, and requirements count a silent one as down.
  const rollCall = phases.filter((phase) => phase.do === ROLL_CALL_ACTION).map((phase) => check(phase, nodes));
  if (isIdle) return [...rollCall, check(finalCheck(definition, "stop"), nodes)];
  const listLeft = (node: ClusterNode): readonly PhaseDefinition[] => {
    const own = phases.filter((one) => !checksWholeCluster(one) && select(cluster, one.on, boundNodes).includes(node));
    return (verb === "drain" ? selectDrainSteps : selectReturnSteps)(snapshot, request, own, node);
  };
  const turns = groupIntoTurns(snapshot, request, each, nodes);
  const stepsOf = (turn: TurnNodes): PlannedPhase[] => {
    // A group takes the steps of whichever of its nodes has the most steps left.
    const left = turn.nodes.map(listLeft).reduce((a, b) => (b.length > a.length ? b : a));
    const node = turn.nodes.find(({ name }) => name === turn.name);
    return node
      ? buildNodePhases(snapshot, request, left, node, boundNodes)
      : buildGroupPhases(snapshot, request, left, turn, boundNodes);
  };
  if (verb === "drain") {
    const present = cluster.nodes.filter(
      ({ name, host }) => !options.without.includes(name) && !findHostDrain(request, host),
    );
    const whole = phases.filter((phase) => checksWholeCluster(phase) && phase.do !== ROLL_CALL_ACTION);
    return [...rollCall, ...whole.map((phase) => check(phase, present)), ...turns.flatMap(stepsOf)];
  }
  const steps = turns.toReversed().map(stepsOf);
  const started = new Set(
    steps.flat().flatMap((phase) => (issuesCommands(phase) ? [...phase.nodes, ...phase.already] : [])),
  );
  const awaited = nodes.filter((node) => started.has(node.name) || nodeStateNow(snapshot, node).isNow === "up");
  // A node's last checks may ask for a whole cluster, so they wait until the host's other nodes have started.
  const end = (own: readonly PlannedPhase[]) => own.findLastIndex(issuesCommands) + 1;
  return [
    ...rollCall,
    ...steps.flatMap((own) => own.slice(0, end(own))),
    ...steps.flatMap((own) => own.slice(end(own))),
    check(finalCheck(definition, "start"), awaited),
  ];
}

/**
 * Selects the phases that a drain still needs on the node. Phases that prepare a stop need a node that serves, so they are not repeated on
 * one that is stopped. On one that is half started after a finished drain, they are repeated only if their goal is seen to be unmet.
 */
function selectDrainSteps(
  snapshot: ClusterSnapshot,
  { cluster, definition, clusterRecord }: PlanRequest,
  phases: readonly PhaseDefinition[],
  node: ClusterNode,
): readonly PhaseDefinition[] {
  const stops = phases.filter((phase) => stopsNode(definition, phase));
  const { isNow } = nodeStateNow(snapshot, node);
  if (stops.length === 0 || isNow === "stopped") return stops;
  if (isNow === "up" || !findHostDrain({ cluster, clusterRecord }, node.host)?.clusters[cluster.name]?.down)
    return phases;
  const release = findRelease(arrangeCluster(snapshot), node);
  return phases.filter((phase) => {
    if (stops.includes(phase) || isCheckAction(phase.do)) return stops.includes(phase);
    const goal = evaluateState(snapshot, node, goalOf(definition, phase));
    // A release that still holds needs no command, but it is the interlock's proof that the node may stop.
    return isSeenFalse(goal) || (phase.do === release && goal.verdict.holds === "yes");
  });
}

function selectReturnSteps(
  snapshot: ClusterSnapshot,
  { cluster, definition, clusterRecord, probing }: PlanRequest,
  phases: readonly PhaseDefinition[],
  node: ClusterNode,
): readonly PhaseDefinition[] {
  const isNow = probing === "none" ? "stopped" : nodeStateNow(snapshot, node).isNow;
  const start = phases.findIndex((phase) => startsNode(definition, phase));
  const isBack = isNow === "up" && !findHostDrain({ cluster, clusterRecord }, node.host)?.clusters[cluster.name];
  return phases.flatMap((phase, index) => {
    const pays = clusterRecord.debts.some(
      (debt) => debt.node === node.name && debt.paidBy === goalOf(definition, phase),
    );
    // What a roll does between stop and start must not hit a node that has started by itself.
    if (index < start && isNow !== "stopped" && !pays) return [];
    // An action without a goal would run again at every repetition.
    if (isBack && !isCheckAction(phase.do) && goalOf(definition, phase) === null) return [];
    if (cluster.nodes.length === 1) return { ...phase, meanwhile: [] };
    // Hours may have passed since the stop, so the leader that the node will follow is checked before the start command, not only after.
    const follows = index === start && startsLeaderFirst(definition);
    return follows ? { ...phase, requires: [...phase.requires, ...phase.meanwhile] } : phase;
  });
}

const startsNode = (definition: Definition, phase: PhaseDefinition): boolean =>
  isStartAction(definition, phase.do, goalOf(definition, phase));

/** Builds the check that ends a drain or return. A step is skipped on a single observation of its goal; a check needs a steady state. */
function finalCheck(definition: Definition, part: "stop" | "start"): PhaseDefinition {
  const about =
    part === "stop"
      ? { phase: "Stopped", within: "1m", why: "it needs no command" }
      : { phase: "Caught up", within: "15m", why: "the host counts as down until its nodes are steadily up" };
  return phaseSchema.parse({
    ...about,
    on: "all",
    do: STATE_CHECK,
    until: standingGoal(definition, part) ?? undefined,
  });
}
