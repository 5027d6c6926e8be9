/**
 * Keeps only the phases whose order is certain. If the leader is unknown, omits what depends on it and everything
 * after: somebody could otherwise start a copy first by hand only because it is listed first. Pure.
 */

import type { Definition } from "../../../shared/definition/schema.ts";
import { procedureOf } from "../drain/roll-halves.ts";
import type { PlannedPhase } from "../plan-types.ts";
import { type BoundNodes, bindingOf } from "./select.ts";

export interface KnownOrder {
  readonly phases: readonly PlannedPhase[];
  /** For display. Empty if every phase is known. */
  readonly notes: readonly string[];
}

export function knownOrder(
  definition: Definition,
  verb: string,
  phases: readonly PlannedPhase[],
  boundNodes: BoundNodes,
): KnownOrder {
  const procedure = procedureOf(definition, verb);
  const last = procedure && "phases" in procedure ? procedure.each?.last : undefined;
  const missing = (phase: PlannedPhase): string | null => {
    if (phase.kind === "check" || phase.nodes.length === 0) return null;
    return [bindingOf(phase.on), last].find((name) => name && boundNodes[name] === undefined) ?? null;
  };
  const end = phases.findIndex((phase) => missing(phase) !== null);
  const first = phases[end];
  if (!first) return { phases, notes: [] };
  const name = missing(first) ?? "";
  const title = definition.bindings[name]?.title ?? name;
  const before = phases.slice(0, end);
  const where = before.length > 0 ? `What comes after "${before.at(-1)?.name}"` : "Every phase";
  return { phases: before, notes: [`${where} is left out: its order depends on who is ${title}, which is not known`] };
}
