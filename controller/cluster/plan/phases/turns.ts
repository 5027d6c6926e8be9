/** The turns of a roll: their order, and what a phase does in its turn. A turn has one node, or one group of nodes. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { isCheckAction } from "../../../../shared/definition/procedures.ts";
import type { Definition, RollDefinition } from "../../../../shared/definition/schema.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { takesDown } from "../checks/stop-checks.ts";
import { procedureOf } from "../drain/roll-halves.ts";
import { goalOf } from "../node-states.ts";
import { issuesCommands } from "../phase-kinds.ts";
import type { Part, Plan, PlannedNode, PlannedPhase } from "../plan-types.ts";
import type { BoundNodes } from "./select.ts";

export interface OrderInput {
  readonly each: RollDefinition;
  readonly boundNodes: BoundNodes;
  /** These nodes go before all others, even if one of them leads. */
  readonly onTrial?: readonly string[];
  readonly readState: (node: ClusterNode) => PlannedNode["isNow"];
}

/**
 * Sorts the turns of a roll. The leader goes last. Stopped nodes go first, because the others may only go down once they are back. The rest
 * go by role, with the unhealthy nodes of a role first, and otherwise keep their order. A node with several roles goes with the last of
 * them.
 */
export function sortTurns<T>(
  turns: readonly T[],
  listNodes: (turn: T) => readonly ClusterNode[],
  { each, boundNodes, readState, onTrial = [] }: OrderInput,
): T[] {
  const ranked = turns.map((turn) => {
    const nodes = listNodes(turn);
    const states = nodes.map(readState);
    return {
      turn,
      waits: Number(!nodes.some(({ name }) => onTrial.includes(name))),
      leads: Number(nodes.some(({ name }) => name === boundNodes[each.last ?? ""])),
      runs: Number(!states.includes("stopped")),
      role: Math.max(...nodes.flatMap(({ roles }) => roles.map((role) => each.order.indexOf(role)))),
      isHealthy: Number(!states.includes("partial")),
    };
  });
  ranked.sort(
    (a, b) => a.waits - b.waits || a.leads - b.leads || a.runs - b.runs || a.role - b.role || a.isHealthy - b.isHealthy,
  );
  return ranked.map(({ turn }) => turn);
}

/** Whether the phase's command moves the lead to another node: it runs on the leader alone, and neither stops nor starts it. */
export function isHandOver(definition: Definition, phase: PlannedPhase): boolean {
  const { turn, on, action, until } = phase;
  if (turn === undefined || !issuesCommands(phase) || on === "all" || on.is === undefined) return false;
  return (
    !takesDown(definition, phase) && !isStartAction(definition, action, until) && !definition.actions[action]?.owes
  );
}

/** Among the phases of a turn, the index of the one that takes the node down. If the definition marks none, it is the first real action. */
export function findStopIndex(definition: Definition, phases: readonly PlannedPhase[]): number {
  const indexes = [
    phases.findIndex((phase) => takesDown(definition, phase)),
    phases.findIndex((phase) => phase.kind === "action" && !isHandOver(definition, phase)),
    phases.findLastIndex((phase) => phase.kind === "action"),
  ];
  return indexes.find((index) => index >= 0) ?? -1;
}

/**
 * Trims the turn of a node that is already stopped. Drops the commands that prepare the stop and have no goal, because they would need a
 * running server.
 */
export function dropPreparations(definition: Definition, phases: readonly PlannedPhase[]): PlannedPhase[] {
  const stop = phases.findIndex((phase) => takesDown(definition, phase));
  return phases.filter(
    (phase, index) => index >= stop || phase.kind === "task" || !issuesCommands(phase) || phase.until !== null,
  );
}

/** Whether the procedure works node by node, so that the cluster keeps serving. */
export const isRolling = ({ phases }: Pick<Plan, "phases">): boolean => phases.at(-1)?.part === "roll";

/** The procedure from which the phases of this part come. */
export const findProcedureOfPart = (definition: Definition, verb: Verb, part: Part): ReturnType<typeof procedureOf> =>
  procedureOf(definition, part === "roll" ? verb : part);

export function isStartAction(definition: Definition, action: string, goal: string | null): boolean {
  const { start } = definition.procedures;
  const ofStart = start !== undefined && "phases" in start && start.phases.some((one) => one.do === action);
  return !isCheckAction(action) && (ofStart || goal === goalOf(definition, "start"));
}
