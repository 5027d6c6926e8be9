/** Compares the resource limits of the servers that a run has brought back with those that its plan recorded. Pure. */
import type { ProcessLimits } from "../../../../shared/state/process-limits.ts";
import { findLoweredLimits, readNodeLimits } from "../../plan/server-limits.ts";
import { currentObservations } from "../base/current-observations.ts";
import type { DecisionInput } from "../base/decision.ts";
import { describeLowered, type LimitsFinding } from "../model/limits-report.ts";
import { listReturnedNodes } from "../model/returned-nodes.ts";
import type { Run } from "../model/run.ts";

/**
 * Lists the limits that are lower than before, or unknown. An aborted run waits for no probe, so it lists only the lower limits that have
 * been seen already.
 */
export function compareLimits(run: Run, input: DecisionInput, how: "done" | "aborted"): LimitsFinding[] {
  const recorded = new Map(Object.entries(run.plan.limits ?? {}));
  const readObservation = currentObservations(run, input, how === "done" ? run.watermark : 0);
  const findings = listReturnedNodes(run).flatMap((node) => {
    const before = recorded.get(node.name);
    if (before === undefined) return [];
    const after = readNodeLimits({ definition: input.definition, readObservation }, node);
    const finding = compareNode(node.name, before, after);
    return finding && (how === "done" || "lowered" in finding) ? [finding] : [];
  });
  const groups = Map.groupBy(findings, (finding) => ("lowered" in finding ? finding.lowered : finding.unknown));
  return [...groups.values()].flatMap((same) =>
    same[0] ? [{ ...same[0], nodes: same.flatMap(({ nodes }) => nodes) }] : [],
  );
}

function compareNode(
  node: string,
  before: readonly ProcessLimits[] | null,
  after: readonly ProcessLimits[] | string,
): LimitsFinding | null {
  const nodes = [node];
  if (before === null) return { nodes, unknown: "its agent did not report them before the stop" };
  if (typeof after === "string") return { nodes, unknown: after };
  const lowered = findLoweredLimits(before, after);
  if (lowered === null) return { nodes, unknown: "its processes have other names than before" };
  if (lowered.length === 0) return null;
  return { nodes, lowered: describeLowered(lowered), resources: [...new Set(lowered.map(({ resource }) => resource))] };
}
