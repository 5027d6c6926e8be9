/** Builds `peers` for an action's `given`. Pure. */
import { freeNames, type Scope } from "../../../shared/definition/conditions/expression.ts";
import type { ConditionInput } from "./condition-input.ts";
import { nodeScope } from "./node-evaluation.ts";

/** The other nodes have only those of these probes that are fresh already: a command does not wait for them. */
export function readPeers(question: ConditionInput, expression: string, probes: readonly string[]): Scope {
  if (!freeNames(expression).has("peers")) return {};
  const others = question.cluster.nodes.filter(({ name }) => name !== question.node.name);
  const peers = others.map((node) => {
    const readings = probes.map((probe) => ({ probe, reading: question.readObservation(node.name, probe) }));
    return nodeScope({ ...question, node, baseline: {}, marks: {}, about: {} }, readings);
  });
  return { peers };
}
