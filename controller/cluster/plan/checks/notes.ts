/** Collects the definition's notes about each node for a plan. They refuse nothing, but are worth reading before confirming. */

import { evaluate } from "../../../../shared/definition/conditions/expression.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import { sanitize } from "../../../../shared/parsers/sanitize.ts";
import { PATCH_JOB } from "../drain/drained-nodes.ts";
import { appliesTo } from "../drain/roll-halves.ts";
import { type ClusterSnapshot, evaluateState, goalOf } from "../node-states.ts";
import { type BoundNodes, select } from "../phases/select.ts";
import type { PlannedPhase, PlanRequest } from "../plan-types.ts";
import { ruleScope } from "./rule-scope.ts";

/**
 * Returns notes on what could not be asked of nodes that still count as up or for a requirement. Nodes with the same reason share a line.
 */
export function unaskedNotes(
  { definition, options }: PlanRequest,
  snapshot: ClusterSnapshot,
  phases: readonly PlannedPhase[],
): string[] {
  const required = phases.flatMap(({ requires = [] }) =>
    requires.map((name) => definition.requirements[name]?.show ?? null),
  );
  const conditions = [...new Set([goalOf(definition, "start"), ...required])];
  const nodesBy = new Map<string, string[]>();
  for (const node of snapshot.cluster.nodes.filter(({ name }) => !options.without.includes(name))) {
    const verdicts = conditions.map((condition) => evaluateState(snapshot, node, condition).verdict);
    for (const reason of new Set(verdicts.flatMap((verdict) => (verdict.holds === "yes" ? verdict.unasked : []))))
      nodesBy.set(reason, [...(nodesBy.get(reason) ?? []), node.name]);
  }
  return [...nodesBy].map(([reason, nodes]) => `${nodes.join(", ")}: ${reason}`);
}

export function planNotes(request: PlanRequest, snapshot: ClusterSnapshot, boundNodes: BoundNodes): string[] {
  const { definition, cluster, options } = request;
  const checksBoot = options.job === PATCH_JOB || options.powerOff === true;
  const notes = Object.values(definition.notes)
    .filter((note) => appliesTo(note, request.verb) && !(note.aboutBoot && checksBoot))
    .filter((note) => isEnabledHere(definition, note, cluster.options));
  return notes.flatMap(({ on, says, once }) => {
    const about = select(request.cluster, on, boundNodes).filter(
      (node) => !request.options.without.includes(node.name),
    );
    const notesByNode = about.flatMap((node) => {
      const result = evaluate(says, ruleScope(request, snapshot, node, boundNodes, [says]));
      const texts = result.known && Array.isArray(result.value) ? result.value : [];
      const said = texts.map((text) => `${node.name} ${sanitize(String(text))}`);
      return said.length > 0 ? [said] : [];
    });
    return once ? (notesByNode[0] ?? []) : notesByNode.flat();
  });
}
