/**
 * Finds dead ends: phases that cannot end while some nodes are down, because their own nodes or their requirements depend on those nodes.
 * Pure.
 */

import { type Cluster, findNode } from "../../../../shared/cluster/cluster.ts";
import { listManagers } from "../../../../shared/definition/coordinator.ts";
import type { Definition, RequirementDefinition } from "../../../../shared/definition/schema.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import type { ClusterOrder } from "../../interlock/order.ts";
import { neverHolds } from "../checks/requirement.ts";
import { startsLeaderFirst } from "../drain/drained-nodes.ts";
import { goalOf } from "../node-states.ts";
import { select } from "../phases/select.ts";
import { isStartAction } from "../phases/turns.ts";
import type { PlannedPhase } from "../plan-types.ts";

export const CANNOT_FINISH = "cannot-finish";

/** The state of the cluster at one step of a walk, which is the simulation of a plan in walk-plan.ts. */
export interface Scene {
  readonly cluster: Cluster;
  readonly order: ClusterOrder;
  readonly down: ReadonlySet<string>;
  readonly drained: readonly string[];
  readonly waived: readonly string[];
  readonly isSettled: (requirement: string, phase: PlannedPhase) => boolean;
}

export interface DeadEnd {
  readonly phase: PlannedPhase;
  /** The nodes that would have to run. */
  readonly missing: readonly string[];
  readonly says: string;
}

/**
 * Finds a dead end in which a node cannot come up. A node needs its manager, each required role that starts before it, and the majority
 * that its start waits for.
 */
export function findUnmetNeed(scene: Scene, phase: PlannedPhase): DeadEnd | undefined {
  const { cluster, order, down } = scene;
  const { definition } = order;
  const [node] = phase.nodes;
  if (node === undefined || down.size === 0) return undefined;
  const awaitsUp = phase.until === goalOf(definition, "start");
  const managers = listManagerNames(cluster, order);
  const isManaged = awaitsUp || definition.actions[phase.action]?.via !== undefined;
  if (isManaged && managers.length > 0 && managers.every((name) => down.has(name))) {
    const says = `no node can come online without ${listNames(managers)}, which manages the others`;
    return { phase, missing: managers, says };
  }
  if (!awaitsUp && !bringsUp(definition, phase)) return undefined;
  const ofRole = findMissingRole(scene, phase, node);
  if (ofRole || phase.turn === undefined) return ofRole;
  return findMissingMajority(scene, phase, node) ?? findMissingCluster(scene, phase, node);
}

const listManagerNames = memoizeLast((cluster: Cluster, { definition }: ClusterOrder): string[] =>
  listManagers({ cluster, definition }).map(({ name }) => name),
);

function findMissingRole({ order, down }: Scene, phase: PlannedPhase, node: string): DeadEnd | undefined {
  const places = order.places.start;
  const isEarlier = (name: string): boolean => (places.get(name) ?? Number.POSITIVE_INFINITY) < (places.get(node) ?? 0);
  const role = order.requiredRoles.find((members) => members.every(({ name }) => down.has(name) && isEarlier(name)));
  if (!role) return undefined;
  const missing = role.map(({ name }) => name);
  return { phase, missing, says: `${node} cannot come up without ${listNames(missing)}, which must start first` };
}

/**
 * Finds a dead end for lack of a majority. If a product's start launches nodes together and waits for a majority of them, no node comes up
 * in its own turn without that majority.
 */
function findMissingMajority({ cluster, order, down }: Scene, phase: PlannedPhase, node: string): DeadEnd | undefined {
  const { procedures, requirements, actions } = order.definition;
  const launches = procedures.start && "phases" in procedures.start ? procedures.start.phases : [];
  const majorities = launches.flatMap((launch) =>
    launch.enough
      .flatMap((name) => requirements[name] ?? [])
      .filter(({ enough, show }) => enough === "majority" && show === actions[launch.do]?.goal),
  );
  for (const { of, says } of majorities) {
    if (2 * down.size < select(cluster, of, {}).length) continue;
    const members = select(cluster, of, {}).map(({ name }) => name);
    const missing = members.filter((name) => down.has(name));
    if (members.includes(node) && 2 * missing.length >= members.length)
      return { phase, missing, says: `${node} needs ${says}, which cannot be true without ${listNames(missing)}` };
  }
  return undefined;
}

/**
 * Finds a dead end in which all other nodes are down. If a product's start begins with the leader, a node in its own turn can only join
 * running nodes.
 */
function findMissingCluster(scene: Scene, phase: PlannedPhase, node: string): DeadEnd | undefined {
  const { cluster, order, down, isSettled } = scene;
  if (down.size < cluster.nodes.length - 1) return undefined;
  const others = cluster.nodes.flatMap(({ name }) => (name === node ? [] : name));
  if (others.length === 0 || !others.every((name) => down.has(name))) return undefined;
  const { start } = order.definition.procedures;
  if (!startsLeaderFirst(order.definition) || !start || !("phases" in start)) return undefined;
  // With the same command as the leader's, a node can lead by itself, if a person waives the wait for another one.
  const canLead = start.phases.some(({ on, do: action }) => on !== "all" && on.is && action === phase.action);
  if (canLead && (phase.meanwhile ?? []).every((requirement) => isSettled(requirement, phase))) return undefined;
  return { phase, missing: others, says: `${node} has no cluster to join without ${listNames(others)}` };
}

export function findUnmetRequirement(scene: Scene, phase: PlannedPhase, names: readonly string[]): DeadEnd | undefined {
  if (phase.nodes.length === 0) return undefined;
  for (const name of names.filter((one) => !scene.isSettled(one, phase))) {
    const requirement = scene.order.definition.requirements[name];
    const missing = requirement ? listMissingNodes(scene, requirement, phase) : [];
    if (!requirement || missing.length === 0) continue;
    const says = `the run would wait for ${requirement.says}, which cannot be true without ${listNames(missing)}`;
    return { phase, missing, says };
  }
  return undefined;
}

/** Lists the nodes that are down and without which the requirement cannot be met in this phase. */
function listMissingNodes(scene: Scene, requirement: RequirementDefinition, phase: PlannedPhase): string[] {
  const { cluster, order, drained, waived } = scene;
  // In a turn, a node that is left out reports nothing, even if it runs.
  const unheard = requirement.enough === "told" && phase.turn !== undefined ? waived : [];
  const down = [...scene.down, ...(requirement.needsRunning ? [] : drained)].filter(
    (name) => !phase.nodes.includes(name),
  );
  const witnesses = select(cluster, requirement.of, {});
  // Where nodes report on the whole cluster, one of them must run.
  if (requirement.enough === "told" && witnesses.every(({ name }) => down.includes(name) || unheard.includes(name)))
    return witnesses.map(({ name }) => name);
  if (down.length === 0) return [];
  const selectDown = (selector: RequirementDefinition["of"]): string[] => {
    const nodes = select(cluster, selector, {});
    if (!down.some((name) => findNode({ nodes }, name))) return [];
    return nodes.flatMap(({ name }) => (down.includes(name) ? name : []));
  };
  if (requirement.needsRunning) return selectDown(requirement.needsRunning);
  // Only a turn must keep a minimum of nodes running. A stop of the whole cluster goes below that minimum.
  const isOfAllOthers = requirement.self === "out" && requirement.enough === "all" && !requirement.allBut;
  if (phase.turn === undefined || (requirement.self !== "down" && !isOfAllOthers)) return [];
  const { definition } = order;
  const question = {
    cluster,
    definition,
    boundNodes: {},
    without: down,
    relaxed: false,
    ...(isOfAllOthers && { waived }),
  };
  const isTooFew = (self: string): boolean => neverHolds({ ...question, self }, requirement) !== null;
  return phase.nodes.some(isTooFew) ? selectDown(requirement.of) : [];
}

/** Whether the phase starts the servers of its nodes, as opposed to only restoring something on them. */
export function bringsUp(definition: Definition, { action, until, owing }: PlannedPhase): boolean {
  if (owing !== undefined || until === null || definition.actions[action]?.via) return false;
  return (
    until === goalOf(definition, "start") ||
    (isStartAction(definition, action, until) && !definition.conditions[until]?.of)
  );
}
