/**
 * Builds the phases of a part for a cluster. Phases without nodes are dropped. Each node gets an action once per part:
 * in the first phase that names it on start, in the last on stop.
 */
import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import { isCheckAction } from "../../../../shared/definition/procedures.ts";
import type { Definition, PhaseDefinition } from "../../../../shared/definition/schema.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { isDebtOf } from "../debt.ts";
import { buildDrainPhases } from "../drain/drain-phases.ts";
import { isRollHalf, procedureOf } from "../drain/roll-halves.ts";
import { type ClusterSnapshot, moving, nodeStateNow } from "../node-states.ts";
import { issuesCommands } from "../phase-kinds.ts";
import type { Part, PlannedPhase, PlanRequest } from "../plan-types.ts";
import { ROLL_CALL_ACTION } from "../roll-call.ts";
import { goalOf, showsGoal } from "./build-phase.ts";
import { phasesWithHooks } from "./hooks.ts";
import { buildRollingPhases } from "./rolling-phases.ts";
import { type BoundNodes, bindingOf, select } from "./select.ts";
import { findProcedureOfPart } from "./turns.ts";

/** Lists the parts of a procedure, such as the stop and start of a restart. One that goes node by node is a roll, whatever its name. */
export function partsOf(definition: Definition, verb: Verb): readonly Part[] {
  const procedure = procedureOf(definition, verb);
  if (!procedure || "refused" in procedure) return [];
  if ("parts" in procedure) return procedure.parts;
  return [procedure.each ? "roll" : (verb as Part)];
}

/** Builds the phases of one part. The `first` part starts from the current state; a later part starts where the one before ends. */
export function buildPhases(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  part: Part,
  boundNodes: BoundNodes,
  first: boolean,
): PlannedPhase[] {
  const procedure = findProcedureOfPart(snapshot.definition, request.verb, part);
  if (!procedure || !("phases" in procedure)) return [];
  const phases = procedure.phases.filter((phase) =>
    isEnabledHere(snapshot.definition, phase, snapshot.cluster.options),
  );
  const buildEach = isRollHalf(request.verb) ? buildDrainPhases : buildRollingPhases;
  if (procedure.each) return buildEach(snapshot, request, procedure.each, phases, boundNodes);
  const members = phases.map((phase) => membersOf(snapshot, request, phase, boundNodes, first));
  const once = actOnce(phases, members, part);
  return phases.flatMap((phase, i) => {
    // A restart needs only one roll call.
    if (phase.do === ROLL_CALL_ACTION && !first) return [];
    const nodes = once[i] ?? [];
    if (nodes.length === 0) return [];
    const until = goalOf(snapshot.definition, phase);
    const shows = (name: string) => first && !isCheckAction(phase.do) && showsGoal(snapshot, name, until);
    const already = nodes.filter(shows);
    const left = nodes.filter((name) => !already.includes(name));
    const isOneByOne = first && !isCheckAction(phase.do) && !phase.mode.startsWith("parallel");
    const acting = isOneByOne ? putUnderwayFirst(snapshot, part, left) : left;
    return phasesWithHooks(snapshot, request.probing, phase, { part, nodes: acting, already }, first);
  });
}

/** Puts first the nodes that an earlier run has begun to start or stop. They must get there before the next node begins. */
function putUnderwayFirst(snapshot: ClusterSnapshot, part: Part, names: readonly string[]): string[] {
  const isUnderway = (name: string): boolean => {
    const node = nodeNamed(snapshot.cluster, name);
    if (part === "stop") return moving(snapshot, node, part);
    return part === "start" && ["moving", "partial"].includes(nodeStateNow(snapshot, node).isNow);
  };
  const { underway = [], others = [] } = Object.groupBy(names, (name) => (isUnderway(name) ? "underway" : "others"));
  return [...underway, ...others];
}

function membersOf(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  phase: PhaseDefinition,
  boundNodes: BoundNodes,
  first: boolean,
): string[] {
  const owed = new Set(request.clusterRecord.debts.flatMap((debt) => (isDebtOf(debt, phase.owing) ? [debt.node] : [])));
  if (!first) for (const name of mayOwe(snapshot, request, phase, boundNodes)) owed.add(name);
  return selectNow(snapshot, request, phase, boundNodes).filter((name) => phase.owing === undefined || owed.has(name));
}

function selectNow(
  snapshot: ClusterSnapshot,
  { options, probing }: PlanRequest,
  { on, firstWith }: PhaseDefinition,
  boundNodes: BoundNodes,
): string[] {
  const names = select(snapshot.cluster, on, boundNodes)
    .map((node) => node.name)
    .filter((name) => !options.without.includes(name));
  if (firstWith === undefined) return names;
  return names.filter((name) => probing === "none" || showsGoal(snapshot, name, firstWith)).slice(0, 1);
}

/**
 * Lists the nodes on which the stop of a restart may switch off what this phase restores. Which of them really owe it is only known when
 * the phase begins.
 */
function mayOwe(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  { owing }: PhaseDefinition,
  boundNodes: BoundNodes,
): string[] {
  const { definition, cluster } = snapshot;
  const stop = definition.procedures.stop;
  if (owing === undefined || !stop || !("phases" in stop)) return [];
  return stop.phases
    .filter((phase) =>
      [phase.do, phase.before, phase.after].some((action) => definition.actions[action ?? ""]?.owes?.what === owing),
    )
    .filter((phase) => isEnabledHere(definition, phase, cluster.options))
    .flatMap((phase) => selectNow(snapshot, request, phase, boundNodes));
}

function actOnce(phases: readonly PhaseDefinition[], members: readonly (readonly string[])[], part: Part): string[][] {
  const claimed = new Set<string>();
  const result: string[][] = phases.map(() => []);
  const order = phases.map((_, i) => i);
  for (const i of part === "stop" ? order.reverse() : order) {
    const phase = phases[i];
    if (!phase) continue;
    for (const node of members[i] ?? []) {
      const key = `${phase.do}/${node}`;
      if (!isCheckAction(phase.do) && claimed.has(key)) continue;
      claimed.add(key);
      result[i]?.push(node);
    }
  }
  return result;
}

// Keeps only the phases whose order is certain. If the leader is unknown, omits what depends on it and everything
// after: somebody could otherwise start a copy first by hand only because it is listed first. Pure.

interface KnownOrder {
  readonly phases: readonly PlannedPhase[];
  /** For display. Empty if every phase is known. */
  readonly notes: readonly string[];
}

export function knownOrder(
  definition: Definition,
  verb: Verb,
  phases: readonly PlannedPhase[],
  boundNodes: BoundNodes,
): KnownOrder {
  const procedure = procedureOf(definition, verb);
  const last = procedure && "phases" in procedure ? procedure.each?.last : undefined;
  const missing = (phase: PlannedPhase): string | null => {
    if (!issuesCommands(phase) || phase.nodes.length === 0) return null;
    return [bindingOf(phase.on), last].find((name) => name && boundNodes[name] === undefined) ?? null;
  };
  const end = phases.findIndex((phase) => missing(phase) !== null);
  const first = phases[end];
  if (!first) return { phases, notes: [] };
  const name = missing(first) ?? "";
  const title = definition.bindings[name]?.title ?? name;
  const before = phases.slice(0, end);
  const where = before.length > 0 ? `The phases after "${before.at(-1)?.name}"` : "The phases";
  return {
    phases: before,
    notes: [`${where} cannot be shown: their order depends on which node is ${title}, and that is unknown`],
  };
}
