/** Builds the variable `peers`, through which an action's `given` expressions read the other nodes. Pure. */
import { freeNames, type Scope } from "../../../shared/definition/conditions/expression.ts";
import type { ConditionInput } from "./condition-input.ts";
import { nodeScope } from "./node-evaluation.ts";

/** Returns a scope with `peers` if the expression reads it. Peers have only results that are already fresh: a command does not wait. */
export function readPeers(question: ConditionInput, expression: string, probes: readonly string[]): Scope {
  if (!freeNames(expression).has("peers")) return {};
  const others = question.cluster.nodes.filter(({ name }) => name !== question.node.name);
  const peers = others.map((node) => {
    const readings = probes.map((probe) => ({ probe, reading: question.readObservation(node.name, probe) }));
    return nodeScope({ ...question, node, baseline: {}, marks: {}, about: {} }, readings);
  });
  return { peers };
}
