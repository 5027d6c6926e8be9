/** Refuses a plan whose gates cannot open, instead of letting it wait for their deadline. Pure. */

import { type ClusterNode, nodeNamed } from "../../../shared/cluster/cluster.ts";
import { listManagers } from "../../../shared/definition/coordinator.ts";
import type { RequirementDefinition } from "../../../shared/definition/schema.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { listDrainedNodes, PATCH_JOB } from "../drain/drained-nodes.ts";
import { type ClusterSnapshot, goalOf, moving } from "../node-states.ts";
import { select } from "../phases/select.ts";
import type { PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { ROLL_CALL_ACTION } from "../roll-call.ts";
import { listPhaseNodes } from "../tasks/task-phases.ts";
import { findHostDrain } from "../unfinished/unfinished.ts";
import { neverHolds } from "./requirement.ts";

export const CANNOT_FINISH = "cannot-finish";

/** No node comes up without the one node that manages the others. */
export function refuseStartWithoutManager(
  request: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): Refusal[] {
  const { cluster, definition, verb, options } = request;
  // Any other roll needs a healthy cluster.
  const isResumedRoll = verb === "roll" && Boolean(options.resumes && options.nodes?.length);
  // The return to a stopped cluster only checks that its nodes are stopped.
  const isStartingReturn =
    verb === "return" &&
    phases.some(
      ({ kind, nodes, until }) => kind !== "roll-call" && nodes.length > 0 && until !== goalOf(definition, "stop"),
    );
  const isOfSome = isResumedRoll || isStartingReturn;
  if (verb !== "start" && !isOfSome) return [];
  const isLeftOut = (name: string): boolean =>
    options.without.includes(name) || (isOfSome && !options.nodes?.includes(name));
  // A node that is left out is not probed. While another is up, it may well run.
  const isDown = (name: string, host: string): boolean =>
    nodes.some(
      ({ node, isNow }) => node === name && (isNow === "stopped" || (verb === "return" && isNow === "unknown")),
    ) ||
    (verb !== "return" && nodes.every(({ isNow }) => isNow !== "up")) ||
    (findHostDrain(request, host)?.clusters[cluster.name]?.down === true &&
      !nodes.some(({ node, isNow }) => node === name && isNow === "up"));
  return listManagers(request)
    .filter(({ name, host }) => isLeftOut(name) && isDown(name, host))
    .map(({ name }) => ({
      rule: CANNOT_FINISH,
      message: `no node can come online without ${name}, which manages the others and is left out`,
      passesWhen: `${name} is started too`,
      override: CANNOT_FINISH,
      risk: "starts the other servers, and then waits in vain unless that node runs",
    }));
}

/** A stopped cluster cannot start without all the nodes of its first phase, such as its only coordinator. */
export function refuseStartWithoutFirstNodes(request: PlanRequest, nodes: readonly PlannedNode[]): Refusal[] {
  const { cluster, definition, verb, options } = request;
  const { start } = definition.procedures;
  const beginsStopped = verb === "restart" || (verb === "start" && nodes.every(({ isNow }) => isNow !== "up"));
  if (!beginsStopped || !start || !("phases" in start)) return [];
  const phase = start.phases.find((one) => one.do !== ROLL_CALL_ACTION);
  const first = phase ? select(cluster, phase.on, {}).map(({ name }) => name) : [];
  if (first.length === 0 || !first.every((name) => options.without.includes(name))) return [];
  return [
    {
      rule: CANNOT_FINISH,
      message: `the start begins with ${listNames(first)}, which ${first.length === 1 ? "is" : "are"} left out`,
      passesWhen: `${listNames(first)} ${first.length === 1 ? "is" : "are"} started too`,
      override: CANNOT_FINISH,
      risk: "starts the other servers against the vendor's order, unless those nodes run",
    },
  ];
}

/** No cluster serves without any node of a role that it must have. */
export function refuseStartWithoutRole(request: PlanRequest): Refusal[] {
  const { cluster, definition, verb, options } = request;
  if (verb !== "start") return [];
  return Object.entries(definition.roles).flatMap(([role, { min = 0 }]) => {
    const nodes = cluster.nodes.filter(({ roles }) => roles.includes(role));
    // A node that is left out is not probed, so only a finished drain shows that it is down.
    const isAway = ({ name, host }: ClusterNode): boolean =>
      options.without.includes(name) && findHostDrain(request, host)?.clusters[cluster.name]?.down === true;
    if (min === 0 || nodes.length === 0 || !nodes.every(isAway)) return [];
    const names = listNames(nodes.map(({ name }) => name));
    return {
      rule: CANNOT_FINISH,
      message: `${cluster.name} cannot serve without ${names}: it has no other node of the role ${role}`,
      passesWhen: `${names} ${nodes.length === 1 ? "is" : "are"} started too`,
      override: CANNOT_FINISH,
      risk: "starts the other servers, and may then wait in vain",
    };
  });
}

/**
 * For the gates and floors of a roll or a return that need nodes which stay down. `judged`: the requirements that the plan has already
 * refused or waived.
 */
export function refuseUnreachableGates(
  request: PlanRequest,
  snapshot: ClusterSnapshot,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
  judged: readonly string[],
): Refusal[] {
  if (request.verb !== "return" && request.verb !== "roll")
    return refuseUnansweredGates(request, nodes, phases, judged);
  const acted = listPhaseNodes(phases);
  const isStopping = ({ node, isNow }: PlannedNode): boolean =>
    isNow === "moving" && !acted.has(node) && moving(snapshot, nodeNamed(request.cluster, node), "stop");
  const stopped = nodes.flatMap((one) => (one.isNow === "stopped" || isStopping(one) ? one.node : []));
  // A patch returns each host that it takes, whoever has drained it.
  const drained = listDrainedNodes(request).filter((node) => request.options.job !== PATCH_JOB || !acted.has(node));
  const staying = [...new Set([...stopped, ...drained])].filter((node) => !acted.has(node));
  if (stopped.length + drained.length === 0) return [];
  const site = { ...request, waived: request.options.without };
  const ofPlan = listUnreachableGates(site, phases, staying, drained);
  const gates = ofPlan.length > 0 ? ofPlan : listGatesAheadOfTurn(site, phases, stopped);
  return gates
    .filter(({ name }) => !judged.includes(name) && !request.options.overrides.includes(name))
    .map(refuseGate);
}

/** A stop would wait for an answer from nodes that give none, while nodes that they need are stopped. A deadline has its shortcuts. */
function refuseUnansweredGates(
  request: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
  judged: readonly string[],
): Refusal[] {
  if (request.options.unattended || request.options.withinMs !== undefined) return [];
  const states = new Map(nodes.map(({ node, isNow }) => [node, isNow]));
  const unanswered = phases.filter((phase) => {
    const mayRun = phase.nodes.filter((node) => states.get(node) !== "stopped");
    return phase.part === "stop" && mayRun.length > 0 && mayRun.every((node) => states.get(node) !== "up");
  });
  const stopped = nodes.flatMap(({ node, isNow }) => (isNow === "stopped" ? node : []));
  return listUnreachableGates({ ...request, waived: [] }, unanswered, stopped)
    .filter(({ name, requirement }) => requirement.needsRunning && !judged.includes(name))
    .map(refuseGate);
}

const refuseGate = ({ requirement, missing }: UnreachableGate): Refusal => ({
  rule: CANNOT_FINISH,
  message: `the run would wait for ${requirement.says}, which cannot hold without ${listNames(missing)}`,
  passesWhen: `${listNames(missing)} ${missing.length === 1 ? "has" : "have"} been started`,
  override: CANNOT_FINISH,
  risk: "does the earlier phases, and then pauses there",
});

interface GateSite extends Pick<PlanRequest, "cluster" | "definition"> {
  /** The nodes that were left out, which a requirement of all others does not count. */
  readonly waived: readonly string[];
}

interface UnreachableGate {
  readonly name: string;
  readonly requirement: RequirementDefinition;
  /** The nodes without which it cannot hold. */
  readonly missing: readonly string[];
}

/** The requirements of these phases that cannot hold while these nodes stay down. `drained`: those count as down even once they run. */
export function listUnreachableGates(
  site: GateSite,
  phases: readonly PlannedPhase[],
  staying: readonly string[],
  drained: readonly string[] = [],
): UnreachableGate[] {
  const listNeeds = ({ enough = [], requires = [] }: PlannedPhase): string[] => [...enough, ...requires];
  return [...new Set(phases.flatMap(listNeeds))].flatMap((name) => {
    const requirement = site.definition.requirements[name];
    if (!requirement) return [];
    const waiting = phases.filter((phase) => listNeeds(phase).includes(name));
    const down = requirement.needsRunning ? staying : [...new Set([...staying, ...drained])];
    const missing = listMissingNodes(site, requirement, waiting, down);
    return missing.length > 0 ? { name, requirement, missing } : [];
  });
}

/** The gates of the first turn that needs a stopped node to run, which only a later turn would start. */
function listGatesAheadOfTurn(
  site: GateSite,
  phases: readonly PlannedPhase[],
  stopped: readonly string[],
): UnreachableGate[] {
  let down = stopped;
  for (const [turn, own] of Map.groupBy(phases, (phase) => phase.turn)) {
    if (turn === undefined) continue;
    const started = listPhaseNodes(own);
    down = down.filter((node) => !started.has(node));
    if (down.length === 0) break;
    // The turn of a stopped node takes nothing down, so no floor holds it up.
    const takesDown = [...started].some((node) => !stopped.includes(node));
    const gates = listUnreachableGates(site, own, down).filter(
      ({ requirement }) => takesDown || requirement.needsRunning,
    );
    if (gates.length > 0) return gates;
  }
  return [];
}

/** Those of the nodes that stay down without which the requirement cannot hold in these phases. */
function listMissingNodes(
  { cluster, definition, waived }: GateSite,
  requirement: RequirementDefinition,
  phases: readonly PlannedPhase[],
  staying: readonly string[],
): string[] {
  const selectStaying = (selector: RequirementDefinition["of"]): string[] =>
    select(cluster, selector, {}).flatMap(({ name }) => (staying.includes(name) ? name : []));
  if (requirement.needsRunning) return selectStaying(requirement.needsRunning);
  const isOfAllOthers = requirement.self === "out" && requirement.enough === "all" && !requirement.allBut;
  if (requirement.self !== "down" && !isOfAllOthers) return [];
  const question = {
    cluster,
    definition,
    boundNodes: {},
    without: staying,
    relaxed: false,
    ...(isOfAllOthers && { waived }),
  };
  const isTooFew = (self: string): boolean => neverHolds({ ...question, self }, requirement) !== null;
  return phases.some(({ nodes }) => nodes.some(isTooFew)) ? selectStaying(requirement.of) : [];
}
