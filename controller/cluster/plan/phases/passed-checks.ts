/** Shortens a stop that continues an earlier one, by leaving out checks that can no longer be answered. Pure. */

import { listNames } from "../../../../shared/document/nearest.ts";
import { issuesCommands } from "../phase-kinds.ts";
import type { PlannedNode, PlannedPhase, PlanRequest } from "../plan-types.ts";

/**
 * Leaves out, with a warning, each wait for running work that an earlier stop has gone past, if none of its nodes is up. For example,
 * servers no longer list their queries once the storage under them has stopped.
 */
export function omitPassedChecks(
  { clusterRecord }: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): { phases: PlannedPhase[]; warnings: string[] } {
  const isServing = (name: string): boolean => nodes.some(({ node, isNow }) => node === name && isNow === "up");
  const wasPassed = (index: number): boolean =>
    phases
      .slice(index + 1)
      .some(({ part, nodes, already }) => part === "stop" && nodes.length === 0 && already.length > 0);
  const passed = phases.filter(
    (phase, index) =>
      clusterRecord.isStoppedOnPurpose &&
      phase.part === "stop" &&
      !issuesCommands(phase) &&
      phase.held &&
      !phase.nodes.some(isServing) &&
      wasPassed(index),
  );
  return {
    phases: phases.filter((phase) => !passed.includes(phase)),
    warnings: passed.map(
      ({ name, nodes }) =>
        `The phase "${name}" is left out: an earlier stop has gone past it, and nothing is served by ${listNames(nodes)}.`,
    ),
  };
}
