/**
 * Refuses a plan whose requirements are not met. A phase uses requirements in two ways. A guard (`requires`) must hold before each command,
 * so the plan checks it in advance. A gate (`enough`) ends the phase, so it must not need more nodes than are left.
 */

import { formatVerb } from "../../../../shared/advice/format-request.ts";
import { findNode, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import type { RequirementDefinition } from "../../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import type { ConditionOnNode } from "../../observations/node-evaluation.ts";
import { listDrainedNodes, PATCH_JOB } from "../drain/drained-nodes.ts";
import { type ClusterSnapshot, evaluateState, nodeStateNow } from "../node-states.ts";
import { isHostStep } from "../origin.ts";
import { partsOf } from "../phases/phases.ts";
import { type BoundNodes, select } from "../phases/select.ts";
import type { PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { parseOverride } from "./overrides.ts";
import {
  assume,
  createGuardEvaluator,
  type GuardEvaluator,
  isBrokenByStop,
  isReachedByRun,
  listGoingTogether,
  neverHolds,
} from "./requirement.ts";

/** The most nodes that advice to roll the other nodes may name. A longer list would hide the refusal. */
const MAX_NODES_OFFERED = 24;

export function requirementRefusals(
  request: PlanRequest,
  snapshot: ClusterSnapshot,
  phases: readonly PlannedPhase[],
  boundNodes: BoundNodes,
): Refusal[] {
  const gates = new Set(phases.flatMap((phase) => phase.enough ?? []));
  const gateRefusals = [...gates].flatMap((name) => gateRefusal(request, name, boundNodes));
  const returnPhases = findReturnPhases(request, snapshot, phases);
  const { undo, resumes } = request.options;
  // An undo or a resume may itself bring about what the phase at `index` requires.
  const mayRepair = (name: string, index: number): boolean => {
    if (returnPhases.size > 0) return Boolean(undo || resumes);
    // If no node is brought back, a condition that only later phases wait for will be as it is now.
    const { show } = request.definition.requirements[name] ?? {};
    return Boolean(undo) && (request.verb !== "roll" || phases.findIndex(({ until }) => until === show) < index);
  };
  const evaluators = new Map<string, GuardEvaluator>();
  const guardRefusals = phases.flatMap((phase, index) =>
    (phase.requires ?? [])
      .filter((name) => !isLeftToRun(request, phase, name))
      .flatMap((name) => {
        const isRepair = mayRepair(name, index);
        const step = {
          phase,
          boundNodes,
          isRepair,
          evaluators,
          nodesBack: [...returnPhases.values()].filter((end) => end < index).length,
          isBack: (node: string) => (returnPhases.get(node) ?? index) < index,
        };
        return phase.nodes.flatMap((node) => guardRefusal(request, snapshot, name, node, step));
      }),
  );
  const distinct = new Map(
    [...gateRefusals, ...guardRefusals].map((refusal) => [`${refusal.rule} ${refusal.message}`, refusal]),
  );
  return offerOtherNodes(request, [...distinct.values()]);
}

/** Whether a guard is checked only by the run, and not in advance by the plan. */
function isLeftToRun({ definition, clusterRecord }: PlanRequest, phase: PlannedPhase, name: string): boolean {
  // `crossedIf` marks a minimum that the stop of a whole cluster must go below.
  if (isReachedByRun(definition, name) || definition.requirements[name]?.crossedIf) return true;
  // A stop that continues an earlier one leaves this requirement to the run, which asks a person at the same point as before.
  const continuesStop = phase.part === "stop" && clusterRecord.isStoppedOnPurpose;
  return Boolean(continuesStop) && isBrokenByStop(definition, name);
}

/** Adds advice to a roll's permanent refusals: the nodes that the cluster can spare can still be rolled. */
function offerOtherNodes({ cluster, verb, options }: PlanRequest, refused: readonly Refusal[]): Refusal[] {
  if (verb !== "roll" || isHostStep(options) || options.nodes?.length) return [...refused];
  const irreplaceable = refused.flatMap(({ isPermanent, override }) =>
    isPermanent && override ? parseOverride(override, true).node : [],
  );
  const nodes = cluster.nodes.flatMap(({ name }) =>
    irreplaceable.includes(name) || options.without.includes(name) ? [] : name,
  );
  const isPossible =
    nodes.length > 0 &&
    nodes.length <= MAX_NODES_OFFERED &&
    refused.every(({ isPermanent, override }) => !isPermanent || override);
  if (!isPossible) return [...refused];
  const offer = `. To roll only the other nodes: ${formatVerb("roll", cluster.name, { nodes })}`;
  return refused.map((one) => (one.isPermanent ? { ...one, passesWhen: `${one.passesWhen}${offer}` } : one));
}

/** Checks the gates of start phases whose nodes are all left out. The plan lacks these phases, but later ones depend on their gates. */
export function refuseGatesOfLeftOutPhases(request: PlanRequest, boundNodes: BoundNodes): Refusal[] {
  const { cluster, definition, verb, options } = request;
  const { start } = definition.procedures;
  if (!start || !("phases" in start) || !partsOf(definition, verb).includes("start")) return [];
  const leftOut = start.phases.filter((phase) => {
    const nodes = isEnabledHere(definition, phase, cluster.options) ? select(cluster, phase.on, boundNodes) : [];
    return nodes.length > 0 && nodes.every(({ name }) => options.without.includes(name));
  });
  const gates = new Set(leftOut.flatMap((phase) => phase.enough ?? []));
  return [...gates].flatMap((name) => gateRefusal(request, name, boundNodes));
}

/** Maps each node that is stopped or unhealthy now to the index of the last phase of the turn that brings it back. */
function findReturnPhases(
  { verb }: PlanRequest,
  snapshot: ClusterSnapshot,
  phases: readonly PlannedPhase[],
): Map<string, number> {
  const ends = new Map(phases.flatMap(({ turn }, index) => (turn && verb === "roll" ? [[turn, index] as const] : [])));
  const isDown = (name: string): boolean => {
    const node = findNode(snapshot.cluster, name);
    return node !== undefined && ["stopped", "partial"].includes(nodeStateNow(snapshot, node).isNow);
  };
  return new Map([...ends].filter(([name]) => isDown(name)));
}

interface GuardedStep {
  readonly phase: PlannedPhase;
  readonly boundNodes: BoundNodes;
  /** The plan may meet the requirement by undoing a change, or by bringing back a node that an earlier run has left down. */
  readonly isRepair: boolean;
  /** An earlier turn brings this node back, so its present state does not count. The run checks it before the command. */
  readonly isBack: (node: string) => boolean;
  readonly nodesBack: number;
  /** Steps that ask the same question share its evaluator. Otherwise each turn would walk the whole cluster. */
  readonly evaluators: Map<string, GuardEvaluator>;
}

/** Refuses the plan if a gate can never open, so that this is known before anything is changed. */
function gateRefusal(request: PlanRequest, name: string, boundNodes: BoundNodes): Refusal[] {
  const requirement = request.definition.requirements[name];
  if (!requirement) return [];
  const question = { ...buildRequirementInput(request, name, boundNodes), self: null };
  const whyImpossible = neverHolds(question, requirement);
  if (whyImpossible === null) return [];
  const overrideHelps =
    requirement.allBut !== undefined && neverHolds({ ...question, relaxed: true }, requirement) === null;
  return [
    refusal(name, requirement, `the plan needs ${requirement.says}: ${whyImpossible}`, overrideHelps ? name : null),
  ];
}

/** Refuses the plan if the guard `name` does not hold for the command on the node `self`. The refusal is permanent if it never can. */
function guardRefusal(
  request: PlanRequest,
  snapshot: ClusterSnapshot,
  name: string,
  self: string,
  { phase, boundNodes, isRepair, isBack, nodesBack, evaluators }: GuardedStep,
): Refusal[] {
  const requirement = request.definition.requirements[name];
  if (!requirement) return [];
  const question = { ...buildRequirementInput(request, name, boundNodes), self };
  const whyImpossible = neverHolds(question, requirement);
  const refuse = (why: string, isUnknown = false): Refusal[] => {
    const message = `${self} needs ${requirement.says}${isUnknown ? ", which Muster cannot confirm" : ""}: ${why}`;
    const override = requirement.overridable ? `${name}:${self}` : null;
    const risk = override && describeRisk(request, name, phase, self);
    const refused = {
      ...refusal(name, requirement, message, override),
      ...(risk && { risk }),
      ...(isUnknown && { isUnknown }),
    };
    return [
      whyImpossible === null ? refused : { ...refused, passesWhen: adviseOnMissingNodes(request), isPermanent: true },
    ];
  };
  // The failed node may be what spoils the cluster's health. The run checks that before each command.
  const isDeferred = isRepair && requirement.overridable && requirement.self !== "down";
  // If nothing was probed or the check is deferred, only what the cluster file alone rules out is refused.
  if (request.probing === "none" || isDeferred) return whyImpossible === null ? [] : refuse(whyImpossible);
  const evaluate = (node: string, condition: string): ConditionOnNode =>
    isBack(node) ? assume(requirement.enough === "none" ? "no" : "yes") : createEvaluator(snapshot)(node, condition);
  const together = listGoingTogether(requirement, phase);
  const group = together.length > 1 ? together : [];
  const drained = listDrainedNodes(request);
  const key = JSON.stringify([name, nodesBack, group.length > 0 && phase.name, drained.includes(self) && self]);
  const listDown = (): string[] => [...drained.filter((node) => node !== self), ...group];
  const evaluator =
    evaluators.get(key) ?? createGuardEvaluator({ ...question, evaluate, down: listDown() }, requirement);
  evaluators.set(key, evaluator);
  const verdict = evaluator(self);
  if (verdict.holds === "yes") return [];
  return refuse(verdict.evidence, verdict.holds === "unknown");
}

/** Returns an evaluator that caches each condition's result on each node, because every step's requirements may ask about all nodes. */
const createEvaluator = memoizeLast((snapshot: ClusterSnapshot) => {
  const results = new Map(
    Object.keys(snapshot.definition.conditions).map((name) => [name, new Map<string, ConditionOnNode>()]),
  );
  return (node: string, condition: string): ConditionOnNode => {
    const known = results.get(condition)?.get(node);
    if (known) return known;
    const result = evaluateState(snapshot, nodeNamed(snapshot.cluster, node), condition);
    results.get(condition)?.set(node, result);
    return result;
  };
});

/** What the definition says it costs to go on without the requirement. Empty if it says nothing. */
function describeRisk({ definition }: PlanRequest, name: string, { part }: PlannedPhase, node: string): string {
  const risks = Object.values(definition.risks ?? {}).filter(
    ({ accepting, during }) => accepting.includes(name) && during.includes(part),
  );
  return risks.map(({ says }) => `means that ${says.replaceAll("{node}", node)}`).join(", and ");
}

/** Returns the `passesWhen` of a requirement for which waiting does not help, because the missing nodes are undeclared or left out. */
function adviseOnMissingNodes({ cluster, definition, options }: PlanRequest): string {
  const { restart } = definition.procedures;
  const suggestion =
    options.job === PATCH_JOB ? `add --outage ${cluster.name}` : `use ${formatVerb("restart", cluster.name)}`;
  const whole = restart && !("refused" in restart) ? `. If an outage is acceptable, ${suggestion}` : "";
  return `the cluster has enough such nodes, and the plan leaves none of them out${whole}`;
}

const buildRequirementInput = (
  { cluster, definition, options }: PlanRequest,
  name: string,
  boundNodes: BoundNodes,
) => ({
  cluster,
  definition,
  boundNodes,
  without: options.without,
  relaxed: options.overrides.includes(name),
});

const refusal = (
  rule: string,
  { passesWhen }: RequirementDefinition,
  message: string,
  override: string | null,
): Refusal => ({ rule, message, passesWhen, override });
