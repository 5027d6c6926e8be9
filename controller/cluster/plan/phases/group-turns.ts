/** With `--by-group`, the nodes that a product can lose together share one turn of its roll. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { findNode } from "../../../../shared/cluster/cluster.ts";
import type { PhaseDefinition, RollDefinition } from "../../../../shared/definition/schema.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { sanitize } from "../../../../shared/parsers/sanitize.ts";
import { procedureOf } from "../drain/roll-halves.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { readNow } from "../node-states.ts";
import type { PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { phasesWithHooks } from "./hooks.ts";
import type { BoundNodes } from "./select.ts";
import { select } from "./select.ts";

export interface TurnNodes {
  /** The name of the node, or of the group. The name of a group has a space, which no node's name has. */
  readonly name: string;
  readonly nodes: readonly ClusterNode[];
}

type Groups = NonNullable<RollDefinition["groups"]>;

/** Divides the nodes into turns. A node that is in no group has a turn of its own. */
export function groupIntoTurns(
  snapshot: ClusterSnapshot,
  { options }: PlanRequest,
  { groups }: RollDefinition,
  nodes: readonly ClusterNode[],
): TurnNodes[] {
  const nameTurn = (node: ClusterNode): string =>
    (options.byGroup && groups && readGroup(snapshot, groups, node)) || node.name;
  return [...Map.groupBy(nodes, nameTurn)].map(([name, members]) => ({ name, nodes: members }));
}

/** Reads the name of the node's group. Null if the node's role has no groups, or its group is unknown. */
function readGroup(snapshot: ClusterSnapshot, { role, title, by }: Groups, node: ClusterNode): string | null {
  const value = node.roles.includes(role) ? readNow(snapshot, node.name, by) : null;
  return value === null || value === "" ? null : `${title} ${sanitize(String(value))}`;
}

function findGroups({ definition, verb }: PlanRequest): Groups | undefined {
  const procedure = procedureOf(definition, verb);
  return procedure && "phases" in procedure ? procedure.each?.groups : undefined;
}

export function findGroup(snapshot: ClusterSnapshot, request: PlanRequest, node: ClusterNode): string | null {
  const groups = findGroups(request);
  return groups ? readGroup(snapshot, groups, node) : null;
}

export function buildGroupPhases(
  snapshot: ClusterSnapshot,
  { probing }: PlanRequest,
  phases: readonly PhaseDefinition[],
  group: TurnNodes,
  boundNodes: BoundNodes,
): PlannedPhase[] {
  return phases.flatMap((phase) => {
    const selected = select({ ...snapshot.cluster, nodes: group.nodes }, phase.on, boundNodes).map(({ name }) => name);
    if (selected.length === 0) return [];
    const nodes = phase.inGroup === "once" ? selected.slice(0, 1) : selected;
    const mode = phase.inGroup === "parallel" ? "parallel" : "serial";
    const named = { ...phase, phase: `${phase.phase}, ${group.name}`, mode };
    const planned = phasesWithHooks(snapshot, probing, named, { part: "roll", nodes, already: [] }, false);
    return planned.map((one) => ({ ...one, turn: group.name }));
  });
}

/** The refusals and warnings of a plan with `--by-group`. */
export function evaluateGroups(
  request: PlanRequest,
  phases: readonly PlannedPhase[],
): { readonly refused: Refusal[]; readonly warnings: string[] } {
  const { cluster, definition, verb, options, probing } = request;
  if (!options.byGroup) return { refused: [], warnings: [] };
  const groups = findGroups(request);
  const refuse = (rule: string, message: string, passesWhen: string) => ({
    refused: [{ rule, message, passesWhen, override: null }],
    warnings: [],
  });
  if (!groups) {
    const message = `--by-group: the definition of ${definition.title} that its hosts use has no groups for a ${verb}`;
    return refuse("no-selection", message, "--by-group is left out");
  }
  const turns = [...new Set(phases.flatMap(({ turn }) => turn ?? []))];
  const unknown = turns.filter((turn) => findNode(cluster, turn)?.roles.includes(groups.role));
  if (unknown.length > 0) {
    const remedy =
      probing === "none" ? "the plan is made from the live cluster or a capture" : "the cluster reports it";
    return refuse(
      "group-unknown",
      `the ${groups.title} of ${listNames(unknown)} is unknown`,
      `${remedy}, or --by-group is left out`,
    );
  }
  return { refused: [], warnings: turns.some((turn) => !findNode(cluster, turn)) ? [groups.warns] : [] };
}
