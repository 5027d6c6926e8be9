/** The order in which a product's nodes stop and start, read from the phases of its definition. Pure. */

import { goalOf, isStopAction } from "../../../shared/definition/goals.ts";
import { isCheckAction } from "../../../shared/definition/procedures.ts";
import type { Definition, PhaseDefinition, SelectorDefinition } from "../../../shared/definition/schema.ts";
import { type BoundNodes, isSelected } from "../../../shared/definition/selectors.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";

export type Move = "start" | "stop";

export interface Member {
  readonly name: string;
  readonly roles: readonly string[];
}

/** Members that make their move together, or in any order among themselves. */
export interface Tier {
  readonly action: string;
  /** The condition that shows that a member has made its move. */
  readonly gate: string;
  /** The next tier waits only for enough of its members, such as a majority. */
  readonly needsOnlySome: boolean;
  /** Whether the tier's member is the node that a binding names, such as the leader. */
  readonly isBound: boolean;
  readonly members: readonly Member[];
}

export interface ClusterOrder {
  readonly definition: Definition;
  readonly members: readonly Member[];
  readonly boundNodes: BoundNodes;
  /** The tiers of each move, earliest first. A member of no tier may move at any time. */
  readonly tiers: Readonly<Record<Move, readonly Tier[]>>;
  /** For each move, maps a member's name to the index of its tier. */
  readonly places: Readonly<Record<Move, ReadonlyMap<string, number>>>;
  readonly byName: ReadonlyMap<string, Member>;
  /** For each role that the cluster must have, its members. */
  readonly requiredRoles: readonly (readonly Member[])[];
}

export function arrangeMembers(
  definition: Definition,
  members: readonly Member[],
  boundNodes: BoundNodes,
): ClusterOrder {
  const tiers = {
    start: listTiers(definition, members, boundNodes, "start"),
    stop: listTiers(definition, members, boundNodes, "stop"),
  };
  const listPlaces = (move: Move): Map<string, number> =>
    new Map(tiers[move].flatMap((tier, place) => tier.members.map(({ name }) => [name, place] as const)));
  const requiredRoles = Object.entries(definition.roles)
    .filter(([, { min = 0 }]) => min > 0)
    .map(([role]) => members.filter(({ roles }) => roles.includes(role)))
    .filter((ofRole) => ofRole.length > 0);
  return {
    definition,
    members,
    boundNodes,
    tiers,
    places: { start: listPlaces("start"), stop: listPlaces("stop") },
    byName: new Map(members.map((member) => [member.name, member])),
    requiredRoles,
  };
}

export function findTier({ tiers, places }: ClusterOrder, node: string, move: Move): Tier | undefined {
  return tiers[move][places[move].get(node) ?? -1];
}

/** Returns whether an action starts or stops this node, or null if it does neither. A restart in place is not a move in the order. */
export function findMove(order: ClusterOrder, node: string, action: string, until: string | null): Move | null {
  const { definition } = order;
  const isOfStop = listPhases(definition, "stop").some((phase) => phase.do === action);
  const leavesNodeDown = isOfStop || until === goalOf(definition, "stop");
  if (leavesNodeDown && isStopAction(definition, action, until)) return "stop";
  if (findTier(order, node, "stop")?.action === action) return "stop";
  // The founder of the cluster comes first, so nothing stands against it when it only joins, as in a roll.
  if (listJoiners(order, node).length > 0) return findTier(order, node, "start")?.action === action ? "start" : null;
  return order.tiers.start.some((tier) => tier.action === action) ? "start" : null;
}

/** If this node founds the cluster with a different command than the others use, returns the members that join it. Otherwise none. */
export function listJoiners({ tiers, places }: ClusterOrder, node: string): readonly Member[] {
  const place = places.start.get(node) ?? -1;
  const [own, next] = [tiers.start[place], tiers.start[place + 1]];
  return own?.isBound && next && next.action !== own.action ? next.members : [];
}

/** Sorts the members into the tiers of a move. A member starts in the first phase that selects it, and stops in the last. */
function listTiers(definition: Definition, members: readonly Member[], boundNodes: BoundNodes, move: Move): Tier[] {
  const steps = listOrderedSteps(definition)[move];
  const byStep = Map.groupBy(members, (member) => {
    const namesMember = ({ on }: OrderedStep): boolean => isSelected(member, on, boundNodes);
    return move === "start" ? steps.find(namesMember) : steps.findLast(namesMember);
  });
  return steps.flatMap((step) => {
    const own = byStep.get(step);
    return own ? { ...step, members: own } : [];
  });
}

interface OrderedStep extends Omit<Tier, "members"> {
  readonly on: SelectorDefinition;
}

const listOrderedSteps = memoizeLast((definition: Definition) => ({
  start: readOrderedSteps(definition, "start"),
  stop: readOrderedSteps(definition, "stop"),
}));

/** The phases that move the servers of some of the nodes. A phase for all nodes sets no order among them. */
function readOrderedSteps(definition: Definition, move: Move): OrderedStep[] {
  const phases = listPhases(definition, move);
  const isOrdered = (phase: PhaseDefinition): boolean =>
    phase.on !== "all" && changesServer(definition, phase) && !definition.actions[phase.do]?.owes && !phase.owing;
  return phases.flatMap((phase, index) => {
    if (!isOrdered(phase)) return [];
    const next = phases[index + 1];
    const isCheckedNext = next && isCheckAction(next.do) && JSON.stringify(next.on) === JSON.stringify(phase.on);
    const gate = (isCheckedNext && next.until) || (readGoal(definition, phase) ?? "");
    const isBound = phase.on !== "all" && phase.on.is !== undefined;
    return { on: phase.on, action: phase.do, gate, isBound, needsOnlySome: phase.enough.length > 0 };
  });
}

/**
 * The action by which a roll releases this member before its stop, such as the detach of a leaf or the hand-over of a leader.
 * Null if the roll stops it as it is.
 */
export function findRelease({ definition, boundNodes }: ClusterOrder, member: Member): string | null {
  const phases = listPhases(definition, "roll");
  const stop = phases.findIndex((phase) => isStopAction(definition, phase.do, phase.until));
  const release = phases
    .slice(0, Math.max(stop, 0))
    .find(
      (phase) => phase.on !== "all" && changesServer(definition, phase) && isSelected(member, phase.on, boundNodes),
    );
  return release?.do ?? null;
}

/** Whether the product can take a single node out of a running cluster. */
export const hasRoll = (definition: Definition): boolean => listPhases(definition, "roll").length > 0;

function listPhases({ procedures }: Definition, name: Move | "roll"): readonly PhaseDefinition[] {
  const procedure = procedures[name];
  return procedure && "phases" in procedure ? procedure.phases : [];
}

const readGoal = ({ actions }: Definition, phase: PhaseDefinition): string | undefined =>
  phase.until ?? actions[phase.do]?.goal;

/** Whether a phase's command changes the state of the server, and not only that of a service beside it. */
function changesServer(definition: Definition, phase: PhaseDefinition): boolean {
  const goal = readGoal(definition, phase);
  return !isCheckAction(phase.do) && goal !== undefined && definition.conditions[goal]?.of === undefined;
}
