/**
 * Builds the state from which the walk (simulation) of a new plan begins: what is seen of each member, and what is presumed of the unseen
 * ones. Pure.
 */

import { type ClusterNode, findNode, listNodesOn } from "../../../../shared/cluster/cluster.ts";
import { isRunning, type MemberState, runsWithout } from "../../interlock/interlock.ts";
import type { ClusterOrder } from "../../interlock/order.ts";
import { parseOverride } from "../checks/overrides.ts";
import { listDrainedNodes, PATCH_JOB } from "../drain/drained-nodes.ts";
import { isRollHalf } from "../drain/roll-halves.ts";
import { type ClusterSnapshot, moving } from "../node-states.ts";
import { isHurried } from "../origin.ts";
import type { PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { listPhaseNodes } from "../tasks/task-phases.ts";
import { findHostDrain } from "../unfinished/unfinished.ts";
import { hasLeftCluster, readMemberState, wasReleased } from "./members.ts";
import type { WalkStart } from "./walk-plan.ts";

export interface PlanToWalk {
  readonly request: PlanRequest;
  readonly snapshot: ClusterSnapshot;
  readonly order: ClusterOrder;
  readonly nodes: readonly PlannedNode[];
  readonly phases: readonly PlannedPhase[];
  /** The plan's refusals from rules and requirements, before any override is applied. */
  readonly refused: readonly Refusal[];
}

type StateReader = (name: string) => MemberState;

export function describeStart(plan: PlanToWalk): WalkStart {
  const { request, snapshot, order, nodes, phases } = plan;
  const { cluster, options } = request;
  const observed = new Map(nodes.map((one) => [one.node, readMemberState(snapshot, order, one)]));
  for (const one of request.reported ?? [])
    if (observed.get(one.node) === "unknown") observed.set(one.node, readMemberState(snapshot, order, one));
  // A roll that is planned from the cluster file alone, without probes, assumes that the cluster runs.
  if (request.probing === "none" && request.verb === "roll")
    for (const { name } of cluster.nodes) if (!options.without.includes(name)) observed.set(name, "up");
  const readState: StateReader = (name) => observed.get(name) ?? "unknown";
  const acted = listPhaseNodes(phases);
  const untouched = cluster.nodes.filter(({ name }) => !acted.has(name));
  return {
    cluster,
    order,
    states: { readState, hasLeft: (name) => hasLeft(plan, readState, name), hasHad: () => false },
    presumedDown: new Set(listPresumedDown(plan, readState, untouched)),
    // A patch returns each host that it takes, whoever has drained it.
    drained: listDrainedNodes(request).filter((name) => options.job !== PATCH_JOB || !acted.has(name)),
    waived: options.without,
    together: isRollHalf(request.verb) ? acted : new Set(),
    listHostmates: (node) => listHostmates(request, acted, node),
    isSettled: (requirement, phase) => isResolved(plan, readState, requirement, phase),
  };
}

/**
 * Lists the nodes that come back together with this one. The roll of a patch has a turn for each node, but stands for the returns of whole
 * hosts.
 */
function listHostmates({ cluster, verb, options }: PlanRequest, acted: ReadonlySet<string>, name: string): string[] {
  const host = verb === "roll" && options.job === PATCH_JOB ? findNode(cluster, name)?.host : undefined;
  return host ? listNodesOn(cluster, host).flatMap((node) => (acted.has(node.name) ? node.name : [])) : [];
}

/** The rules that have refused the plan, or that a person has overridden. */
export const listEvaluatedRules = ({ refused, request }: PlanToWalk): string[] => [
  ...refused.map(({ rule }) => rule),
  ...request.options.overrides.map((text) => parseOverride(text, false).rule),
];

function hasLeft({ request, order }: PlanToWalk, readState: StateReader, name: string): boolean {
  const state = readState(name);
  if (state === "up") return false;
  // A person who leaves a node out is told the cost again, unless Muster itself has released that node.
  const isTyped = request.options.without.includes(name) && !isHurried(request.options);
  if (isTyped || isRunning(state)) return wasReleased(request, order, name);
  return (state === "down" && runsWithout(order, { readState }, name)) || hasLeftCluster(request, order, name);
}

/** Lists the nodes without a command that count as down: those that are stopping, and unseen ones that there is no reason to count on. */
function listPresumedDown(
  { request, snapshot, nodes, phases }: PlanToWalk,
  readState: StateReader,
  untouched: readonly ClusterNode[],
): string[] {
  const { cluster, options, verb } = request;
  const staysUp = nodes.some(({ isNow }) => isNow === "up") && phases.every(({ part }) => part !== "stop");
  const isPresumedDown = (node: ClusterNode): boolean => {
    const state = readState(node.name);
    if (state !== "unknown") return state === "running" && moving(snapshot, node, "stop");
    // The roll of a patch stands for its returns, and a return counts on no silent node.
    if (verb === "return" || (verb === "roll" && options.job === PATCH_JOB)) return true;
    if (!options.without.includes(node.name)) return false;
    // While another node is up, one that is left out and silent may well run.
    return !staysUp || findHostDrain(request, node.host)?.clusters[cluster.name]?.down === true;
  };
  return untouched.filter(isPresumedDown).map(({ name }) => name);
}

function isResolved(plan: PlanToWalk, readState: StateReader, requirement: string, phase: PlannedPhase): boolean {
  const { options } = plan.request;
  if (phase.part === "stop") {
    // A node that is up answers the gate of a stop by itself, and a stop with a deadline has shortcuts.
    const isAnswered = plan.nodes.some(({ node, isNow }) => isNow === "up" && phase.nodes.includes(node));
    if (isHurried(options) || isAnswered || phase.nodes.every((node) => readState(node) === "down")) return true;
  }
  if (!phase.enough?.includes(requirement)) return listEvaluatedRules(plan).includes(requirement);
  // The override of a requirement before a command does not open a gate of the same name.
  const isOverridden = (node: string): boolean =>
    options.overrides.includes(requirement) || options.overrides.includes(`${requirement}:${node}`);
  const isWaived = phase.nodes.every(isOverridden) && phase.waivable?.includes(requirement) === true;
  return isWaived || plan.refused.some(({ rule, override }) => rule === requirement && override === null);
}
