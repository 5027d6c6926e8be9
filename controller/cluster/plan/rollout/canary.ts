/** Adds a canary to a restart: one node takes its turn of a roll before the others stop. Pure. */

import { hash } from "node:crypto";
import { findNode, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { candidates as listLeadCandidates } from "../../observations/bindings.ts";
import { noObservations } from "../../observations/observation-reader.ts";
import { findPendingRestart } from "../pending-restart.ts";
import { partsOf } from "../phases/phases.ts";
import type { Plan, PlannedPhase, PlanRequest } from "../plan-types.ts";
import { EMPTY_CLUSTER_RECORD } from "../plan-types.ts";
import { resolveRollout, warnOfUnseenCrashes } from "./rollout.ts";
import { listNodesOnTrial, TRIAL_FAILED } from "./trials.ts";

/**
 * How many nodes are tried as the canary. Each costs a plan, and a roll that refuses so many has a reason that concerns the whole cluster.
 */
const MAX_CANDIDATES = 5;

type Planner = (request: PlanRequest) => Plan;

/** Adds a canary to the plan `restart` if one is wanted. If no node can be the canary, adds a warning or a refusal instead. */
export function addCanary(request: PlanRequest, restart: Plan, makePlan: Planner): Plan {
  const { cluster, definition, options } = request;
  const warn = (text: string): Plan => ({ ...restart, warnings: [...restart.warnings, text] });
  const { canary: isWanted, soakMs } = resolveRollout(cluster, options, restart.trials);
  const candidates = partsOf(definition, "roll")[0] === "roll" ? listCandidates(request, restart) : null;
  if (!isWanted) {
    if (options.soak && soakMs > 0) return warn("This restart has no canary, so nothing is soaked. Add --canary.");
    const isUndecided = cluster.rollout?.canary === undefined && !options.noCanary;
    const advice = "With --canary, one node restarts first, so a bad change cannot keep the whole cluster down.";
    return isUndecided && candidates?.length ? { ...restart, notes: [...restart.notes, advice] } : restart;
  }
  const onTrial = listNodesOnTrial(request);
  if (onTrial.length > 1 || restart.refused.some(({ rule }) => rule !== TRIAL_FAILED)) return restart;
  const found = findCanary(request, onTrial.length > 0 ? onTrial : (candidates ?? []), makePlan);
  if ("roll" in found) {
    const { roll, node } = found;
    return joinPlans(
      request,
      { ...restart, refused: [] },
      roll,
      node,
      planAfterCanary(request, roll, node, makePlan) ?? restart.phases,
    );
  }
  if (onTrial.length > 0) return restart;
  const blocker = candidates ? found.blocker : `${definition.title} has no rolling restart`;
  // With every node stopped, there is no service to protect.
  if (restart.nodes.every(({ isNow }) => isNow === "stopped") || !canSpareNode(request, makePlan))
    return warn(`NO CANARY: ${blocker}. Every node is stopped, in the usual order, before any start is tried.`);
  if (request.probing === "none")
    return warn("A canary goes first, and is not shown: the controller chooses it by the nodes' roles and health.");
  const passesWhen =
    "a node can be spared, or --no-canary accepts that every node is stopped before any start is tried";
  return {
    ...restart,
    refused: [
      {
        rule: "no-canary",
        message: `one node should restart first as a canary, but ${blocker}`,
        passesWhen,
        override: null,
      },
    ],
  };
}

function findCanary(
  request: PlanRequest,
  candidates: readonly string[],
  makePlan: Planner,
): { readonly node: string; readonly roll: Plan } | { readonly blocker: string } {
  let blocker = "no node can be spared";
  for (const node of candidates.slice(0, MAX_CANDIDATES)) {
    const roll = makePlan({ ...request, verb: "roll", options: { ...request.options, nodes: [node] } });
    if (roll.refused[0]) blocker = `no node can be spared (${roll.refused[0].message})`;
    else if (!isBound(roll, node) && roll.phases.some(({ turn }) => turn === node)) return { node, roll };
  }
  return { blocker };
}

/** Whether some node could be a canary, going by the cluster file alone, whatever the nodes' health. */
export function canSpareNode(
  { cluster, definition }: Pick<PlanRequest, "cluster" | "definition">,
  makePlan: Planner,
): boolean {
  if (partsOf(definition, "roll")[0] !== "roll") return false;
  const [binding] = Object.values(definition.bindings);
  const leader = (binding && listLeadCandidates(cluster, binding)[0]?.name) ?? null;
  const options = { overrides: [], without: [], leader };
  const request = {
    cluster,
    definition,
    options,
    verb: "stop",
    clusterRecord: EMPTY_CLUSTER_RECORD,
    readObservation: noObservations,
    probing: "none",
  } as const;
  return "roll" in findCanary(request, listCandidates(request, makePlan(request)), makePlan);
}

const isBound = ({ bindings }: Plan, name: string): boolean =>
  Object.values(bindings).some(({ node }) => node === name);

/**
 * Lists the nodes that could be the canary, best first: one with a pending change, then one with the leader's roles, then one of the most
 * common role. An arbiter would prove little.
 */
function listCandidates(request: PlanRequest, restart: Plan): string[] {
  const { cluster, definition, options, probing, clusterRecord } = request;
  const snapshot = { ...request, baseline: clusterRecord.baseline };
  const byRoles = Map.groupBy(cluster.nodes, ({ roles }) => roles.join());
  const ranked = restart.nodes
    .filter(({ node, isNow }) => (isNow === "up" || probing === "none") && !options.without.includes(node))
    .filter(({ node, roles }) => !isBound(restart, node) && roles.every((role) => definition.roles[role]?.max !== 1))
    .map(({ node, roles, isNow }) => ({
      node,
      isPending: Number(
        resolveRollout(cluster, options).canary &&
          findPendingRestart(snapshot, nodeNamed(cluster, node), isNow).needed === "yes",
      ),
      mayLead: Number(
        Object.values(restart.bindings).some((bound) => findNode(cluster, bound.node)?.roles.join() === roles.join()),
      ),
      peers: byRoles.get(roles.join())?.length ?? 0,
    }));
  ranked.sort((a, b) => b.isPending - a.isPending || b.mayLead - a.mayLead || b.peers - a.peers);
  return cluster.nodes.length > 1 ? ranked.map(({ node }) => node) : [];
}

/**
 * Plans the restart's phases again as the canary's turn may leave things: if a person goes on after a failed canary, the start must restore
 * what that turn has switched off. Null if the turn changes no later phase.
 */
function planAfterCanary(request: PlanRequest, roll: Plan, node: string, makePlan: Planner): Plan["phases"] | null {
  const { definition, clusterRecord } = request;
  const owed = roll.phases.flatMap(({ action }) => definition.actions[action]?.owes ?? []);
  const debts = owed.map(({ what, paidBy }) => ({ node, what, paidBy, was: "", run: "", atMs: 0 }));
  const restartedFirst = roll.nodes.find(
    (one) => one.node === node && ["stopped", "partial"].includes(one.isNow),
  )?.node;
  return debts.length === 0 && !restartedFirst
    ? null
    : makePlan({
        ...request,
        restartedFirst,
        clusterRecord: { ...clusterRecord, debts: [...clusterRecord.debts, ...debts] },
      }).phases;
}

const countStarts = (phases: Plan["phases"]): number => phases.filter(({ part }) => part === "start").length;

function joinPlans(request: PlanRequest, restart: Plan, roll: Plan, canary: string, phases: Plan["phases"]): Plan {
  const at = phases[0]?.kind === "roll-call" ? 1 : 0;
  const turn = roll.phases.filter(({ kind }) => at === 0 || kind !== "roll-call").map(markAsCanary);
  const ofDebts =
    countStarts(phases) > countStarts(restart.phases)
      ? " Its own steps in the start run only if that turn was left unfinished."
      : "";
  return {
    ...restart,
    id: hash("sha256", `${restart.id} ${roll.id}`).slice(0, 8),
    phases: phases.toSpliced(at, 0, ...turn),
    bindings: { ...roll.bindings, ...restart.bindings },
    warnings: [...restart.warnings, ...warnOfUnseenCrashes(request, roll.rollout)],
    overridden: [...new Set([...restart.overridden, ...roll.overridden])],
    notes: [
      `${canary} restarts first, as the canary. If it does not come back healthy, the run pauses while the others serve.${ofDebts}`,
      ...restart.notes,
    ],
    rollout: { soakMs: 0, checks: [], ...roll.rollout, canary },
  };
}

export const markAsCanary = (phase: PlannedPhase): PlannedPhase =>
  phase.isCanary ? phase : { ...phase, name: `Canary: ${phase.name}`, isCanary: true };
