/** Refuses a plan whose gates cannot open, instead of letting it wait for their deadline. Pure. */

import { listNames } from "../../../shared/document/nearest.ts";
import { select } from "../phases/select.ts";
import type { PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { listPhaseNodes } from "../tasks/task-phases.ts";
import { findHostDrain } from "../unfinished/unfinished.ts";

export const CANNOT_FINISH = "cannot-finish";

/** No node comes up without the one node that manages the others. */
export function refuseStartWithoutManager(request: PlanRequest, nodes: readonly PlannedNode[]): Refusal[] {
  const { cluster, definition, verb, options } = request;
  // Any other roll needs a healthy cluster.
  const isResumedRoll = verb === "roll" && Boolean(options.resumes && options.nodes?.length);
  if (verb !== "start" && !isResumedRoll) return [];
  const isLeftOut = (name: string): boolean =>
    options.without.includes(name) || (isResumedRoll && !options.nodes?.includes(name));
  // A node that is left out is not probed. While another is up, it may well run.
  const isDown = (name: string, host: string): boolean =>
    nodes.some(({ node, isNow }) => node === name && isNow === "stopped") ||
    nodes.every(({ isNow }) => isNow !== "up") ||
    findHostDrain(request, host)?.clusters[cluster.name]?.down === true;
  const managing = Object.values(definition.actions).flatMap(({ via }) =>
    via && definition.roles[via]?.max === 1 ? via : [],
  );
  return cluster.nodes
    .filter(({ name, roles }) => isLeftOut(name) && roles.some((role) => managing.includes(role)))
    .filter(({ name, host }) => isDown(name, host))
    .map(({ name }) => ({
      rule: CANNOT_FINISH,
      message: `no node can come online without ${name}, which manages the others and is left out`,
      passesWhen: `${name} is started too`,
      override: CANNOT_FINISH,
      risk: "starts the other servers, and then waits in vain unless that node runs",
    }));
}

/** For gates that need nodes running which are stopped, and which the plan does not start. */
export function refuseUnreachableGates(
  { cluster, definition }: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): Refusal[] {
  const gates = new Set(phases.flatMap(({ enough = [] }) => enough));
  const acted = listPhaseNodes(phases);
  const staying = new Set(nodes.flatMap(({ node, isNow }) => (isNow === "stopped" && !acted.has(node) ? node : [])));
  return [...gates].flatMap((gate) => {
    const { needsRunning, says } = definition.requirements[gate] ?? {};
    const missing = needsRunning ? select(cluster, needsRunning, {}).filter(({ name }) => staying.has(name)) : [];
    if (missing.length === 0) return [];
    const names = listNames(missing.map(({ name }) => name));
    return {
      rule: CANNOT_FINISH,
      message: `it would wait for ${says}, which cannot hold without ${names}`,
      passesWhen: `${names} ${missing.length === 1 ? "has" : "have"} been started`,
      override: CANNOT_FINISH,
      risk: "does the earlier phases, and then pauses there",
    };
  });
}
