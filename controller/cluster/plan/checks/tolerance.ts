/** Computes how many more nodes of a group may fail at once, by a definition's `tolerances`. The result is only for display. Pure. */
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import type { Evaluated } from "../../../../shared/definition/conditions/expression.ts";
import type { ToleranceDefinition } from "../../../../shared/definition/schema.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { select } from "../phases/select.ts";
import { evaluateForDisplay } from "./shown-notes.ts";

/** `spare` is negative if too few nodes are left. */
type Tolerance = { readonly spare: number } | { readonly whyUnknown: string };

/**
 * Computes a group's tolerance. `healthy` lists its nodes that were seen up. `snapshot.down` names every node of the cluster that was not.
 */
export function evaluateTolerance(
  snapshot: ClusterSnapshot,
  { takesOver, spare, toldBy }: ToleranceDefinition,
  healthy: readonly ClusterNode[],
): Tolerance {
  if (healthy.length === 0) return { spare: -1 };
  const witnesses = toldBy ? select(snapshot.cluster, toldBy, {}) : healthy;
  if (witnesses.length === 0) return { whyUnknown: "the cluster has no node that can tell" };
  let fewest = -1;
  for (const node of healthy) {
    const { result } = evaluateForDisplay(snapshot, node, takesOver);
    if (!result.known || typeof result.value !== "boolean") return explainUnknown(node, result);
    if (result.value) fewest += 1;
  }
  if (spare === undefined) return { spare: fewest };
  for (const node of witnesses) {
    const { result } = evaluateForDisplay(snapshot, node, spare);
    if (!result.known || !isNumber(result.value)) return explainUnknown(node, result);
    fewest = Math.min(fewest, Math.floor(Number(result.value)));
  }
  return { spare: Math.max(fewest, -1) };
}

const isNumber = (value: unknown): boolean => typeof value === "bigint" || Number.isFinite(value);

const explainUnknown = ({ name }: ClusterNode, result: Evaluated): Tolerance => ({
  whyUnknown: `${name}: ${result.known ? "the definition's expression has a value of another type" : result.reason}`,
});
