/** Whatever verb starts a stopped node keeps the order of the product's start. Pure. */

import { formatVerb } from "../../../shared/advice/format-request.ts";
import { findNode, listNodesOn } from "../../../shared/cluster/cluster.ts";
import { listManagers } from "../../../shared/definition/coordinator.ts";
import { isCheckAction } from "../../../shared/definition/procedures.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import type { ConditionOnNode } from "../../observations/node-evaluation.ts";
import { isAuxiliary } from "../phase-kinds.ts";
import { bindingOf, select } from "../phases/select.ts";
import { isStartAction } from "../phases/turns.ts";
import type { PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { findHostDrain } from "../unfinished/unfinished.ts";
import { assume, evaluateRequirement } from "./requirement.ts";
import { CANNOT_FINISH } from "./unreachable-gates.ts";

/** For the turns of a roll or return. The run itself checks the leader, and nodes that go down later. */
export function refuseEarlyStarts(
  request: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): Refusal[] {
  const { cluster, definition, verb } = request;
  const stopped = new Set(nodes.flatMap(({ node, isNow }) => (isNow === "stopped" ? node : [])));
  const started = new Set(listStartedInTurns(request, phases).filter((node) => stopped.has(node)));
  if (started.size === 0 || nodes.length === 1 || !definition.procedures.start) return [];
  const isNoneSeenRunning = nodes.every(({ isNow }) => isNow === "stopped" || isNow === "unknown");
  // After an aborted stop, the last nodes may only be slow to end.
  const isGoingDown = verb === "roll" && request.facts.takenDown && nodes.every(({ isNow }) => isNow !== "up");
  if (isNoneSeenRunning || isGoingDown) {
    const message = `no node of ${cluster.name} is seen ${isNoneSeenRunning ? "running" : "up"}, and only a start knows which node goes first`;
    // A return has its own refusal for this.
    return verb === "return"
      ? []
      : [
          {
            rule: "cluster-down",
            message,
            passesWhen: `it was started: ${formatVerb("start", cluster.name)}`,
            override: null,
          },
        ];
  }
  const ofDrains = refuseUnmanagedDrains(request, stopped, phases);
  if (ofDrains.length > 0) return ofDrains;
  const byTurn = [...started].flatMap((node) => [node, ...listStartedTogether(request, node)]);
  for (const node of new Set(byTurn.filter((name) => started.has(name)))) {
    for (const name of listStartedTogether(request, node)) if (started.has(name)) stopped.delete(name);
    const needed = [
      ...listEarlierNodes(request, node, stopped),
      ...listManagingNodes(request, node, phases),
      // A turn ends with its node online, which it cannot be while the manager waits for a later turn.
      ...listManagers(request).flatMap(({ name }) => (started.has(name) ? name : [])),
    ].filter((name) => stopped.has(name));
    if (needed.length === 0) continue;
    return [
      {
        rule: "out-of-order",
        message: `${node} would be started, but ${listNames([...new Set(needed)])} must run first`,
        passesWhen: `the cluster was started in its own order: ${formatVerb("start", cluster.name)}`,
        override: `out-of-order:${node}`,
        risk: "starts a node against the order of the product",
      },
    ];
  }
  return [];
}

const listStartedInTurns = ({ definition }: PlanRequest, phases: readonly PlannedPhase[]): string[] =>
  phases
    .filter((phase) => phase.turn !== undefined && !isAuxiliary(phase))
    .flatMap(({ action, until, nodes }) => (isStartAction(definition, action, until) ? nodes : []));

/** Where a start launches nodes together and waits for a majority of them, none comes up in a turn of its own without that majority. */
export function refuseTurnWithoutMajority(
  request: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): Refusal[] {
  const { cluster, definition } = request;
  const { start } = definition.procedures;
  if (!start || !("phases" in start)) return [];
  const majorities = start.phases.flatMap((phase) =>
    phase.enough
      .flatMap((name) => definition.requirements[name] ?? [])
      .filter(({ enough, show }) => enough === "majority" && show === definition.actions[phase.do]?.goal),
  );
  const states = new Map(nodes.map(({ node, isNow }) => [node, isNow]));
  return majorities.flatMap((requirement) => {
    const members = select(cluster, requirement.of, {}).map(({ name }) => name);
    const first = listStartedInTurns(request, phases).find((node) => members.includes(node));
    // The floors of its turn judge a node that is up.
    if (first === undefined || states.get(first) === "up") return [];
    const stopped = members.filter((node) => node !== first && states.get(node) === "stopped");
    if (2 * stopped.length < members.length) return [];
    return {
      rule: CANNOT_FINISH,
      message: `${first} needs ${requirement.says}, which cannot hold without ${listNames(stopped)}`,
      passesWhen: `they were started together: ${formatVerb("start", cluster.name)}`,
      override: CANNOT_FINISH,
      risk: `starts ${first}, and then waits in vain unless others are started by hand`,
    };
  });
}

/** A roll would bring the stopped node back first. A patch must drain the whole host before that. */
function refuseUnmanagedDrains(
  request: PlanRequest,
  stopped: ReadonlySet<string>,
  phases: readonly PlannedPhase[],
): Refusal[] {
  return [...stopped].flatMap((manager) => {
    const managed = listStartedTogether(request, manager).filter(
      (node) => !stopped.has(node) && listManagingNodes(request, node, phases).includes(manager),
    );
    if (managed.length === 0) return [];
    return {
      rule: "out-of-order",
      message: `${listNames(managed)} can only be drained through ${manager}, which is stopped on the same host`,
      passesWhen: `${manager} runs again`,
      override: null,
    };
  });
}

/** A patch is previewed as a roll, but the nodes of a host come back in one return, which has its own order. */
function listStartedTogether({ cluster, verb, options }: PlanRequest, node: string): string[] {
  if (verb !== "roll" || !options.ofHost) return [node];
  return listNodesOn(cluster, findNode(cluster, node)?.host ?? "").map(({ name }) => name);
}

/** The nodes that a start would wait for before it starts this one. */
function listEarlierNodes(request: PlanRequest, node: string, stopped: ReadonlySet<string>): string[] {
  const { cluster, definition, options } = request;
  const { start } = definition.procedures;
  const launch =
    start && "phases" in start ? start.phases.filter((phase) => phase.on !== "all" && !isCheckAction(phase.do)) : [];
  const tiers = launch
    .filter(({ on }) => bindingOf(on) === null)
    .map(({ on, enough }) => ({ members: select(cluster, on, {}), enough }));
  const own = tiers.findIndex(({ members }) => members.some(({ name }) => name === node));
  const evaluate = (name: string): ConditionOnNode => assume(stopped.has(name) ? "no" : "yes");
  const question = { cluster, definition, self: null, without: [], relaxed: true, boundNodes: {}, evaluate };
  const isMet = (name: string): boolean => {
    const requirement = definition.requirements[name];
    return !requirement || evaluateRequirement(question, requirement).holds !== "no";
  };
  return tiers
    .slice(0, Math.max(0, own))
    .flatMap(({ members, enough }) => (enough.length > 0 && enough.every(isMet) ? [] : members))
    .flatMap(({ name, host }) => (options.without.includes(name) || findHostDrain(request, host) ? [] : name));
}

/** The nodes through which its turn runs commands, if no other can take their place. */
function listManagingNodes(
  { cluster, definition }: PlanRequest,
  node: string,
  phases: readonly PlannedPhase[],
): string[] {
  const roles = phases.flatMap(({ nodes, action }) => (nodes.includes(node) && definition.actions[action]?.via) || []);
  const unique = roles.filter((role) => definition.roles[role]?.max === 1);
  return cluster.nodes.flatMap((one) => (one.roles.some((role) => unique.includes(role)) ? one.name : []));
}
