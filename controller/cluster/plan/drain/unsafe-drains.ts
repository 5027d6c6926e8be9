/** Refuses a drain, or the drains of a patch, if the cluster cannot spare those hosts. Pure. */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import { checkLaterDrains } from "../hosts-down/group-requirements.ts";
import { findStopRefusals } from "../hosts-down/stop-refusals.ts";
import type { PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { listPhaseNodes } from "../tasks/task-phases.ts";
import { listHostDrains } from "../unfinished/unfinished.ts";
import { hasPatchReturned } from "./drained-nodes.ts";

/** Lists the refusals that `muster ok-to-stop` would add to the roll's checks of each single node. Rules in `found` are not repeated. */
export function refuseUnsafeStop(request: PlanRequest, found: readonly Refusal[]): Refusal[] {
  const { cluster, options } = request;
  const hostsOf = (names: readonly string[] = []) => names.flatMap((name) => findNode(cluster, name)?.host ?? []);
  const drains = listHostDrains(request).filter((drain) => !hasPatchReturned(request, drain));
  const down = new Set([...drains.map(({ host }) => host), ...hostsOf(options.without)]);
  const { refused } = findStopRefusals(request, new Set(hostsOf(options.nodes)), down);
  const isSaid = ({ rule }: Refusal) => found.some((one) => one.rule === rule);
  // The plan resolves its own bindings, and takes --leader into account.
  const isOfBinding = ({ rule }: Refusal) =>
    Object.keys(request.definition.bindings).some((name) => rule === `no-${name}`);
  return refused.filter((refusal) => !isSaid(refusal) && !isOfBinding(refusal));
}

/**
 * Refuses the roll that stands for a patch if one of the patch's drains would be unsafe. Nodes that are not up and have no turn count as
 * unavailable during all of those drains.
 */
export function refuseLaterDrains(
  request: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
  found: readonly Refusal[],
): Refusal[] {
  const up = new Set(nodes.flatMap(({ node, isNow }) => (isNow === "up" ? node : [])));
  const acted = listPhaseNodes(phases.filter(({ turn }) => turn !== undefined));
  const drained = request.cluster.nodes.filter(({ name }) => acted.has(name) && up.has(name));
  const absent = request.cluster.nodes.filter(({ name }) => !acted.has(name) && !up.has(name));
  const isSaid = ({ rule }: Refusal): boolean => found.some((one) => one.rule === rule);
  // A host on which only some nodes run goes first, so its drain can be evaluated now.
  const byHost = Map.groupBy(nodes, ({ host }) => host).values();
  const halfDown = byHost.find(
    (own) =>
      own.some(({ node, isNow }) => acted.has(node) && isNow === "stopped") &&
      own.some(({ isNow }) => isNow !== "stopped"),
  );
  const ofFirst = halfDown && {
    ...request,
    verb: "drain" as const,
    options: { ...request.options, nodes: halfDown.map(({ node }) => node) },
  };
  return [...checkLaterDrains(request, drained, absent), ...(ofFirst ? refuseUnsafeStop(ofFirst, found) : [])].filter(
    (refusal) => !isSaid(refusal),
  );
}
