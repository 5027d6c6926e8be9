/** The risks of starting a node whose role exists only once while other nodes stay down. Pure. */

import { type Cluster, type ClusterNode, findNode } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import type { ListedMember } from "../../observations/layout/read-layout.ts";
import { type Debt, isDebtOf } from "../debt.ts";
import { isSelected, select } from "../phases/select.ts";
import { isStartAction } from "../phases/turns.ts";
import type { PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { type ClusterFacts, findHostDrain, listUnfinished } from "../unfinished/unfinished.ts";

interface Described {
  readonly cluster: Cluster;
  readonly definition: Definition;
}

/** `due`: the nodes that would be started. */
export function listStartRisks(
  { cluster, definition }: Described,
  missing: readonly Pick<ClusterNode, "name" | "roles">[],
  due: readonly string[] = cluster.nodes.map(({ name }) => name),
): Refusal[] {
  const { risks = {}, roles } = definition;
  return Object.entries(risks).flatMap(([rule, { skipping, before, during, confirm, says }]) => {
    if (!confirm || !skipping || !during.includes("start")) return [];
    const awaited = missing.flatMap((node) => (isSelected(node, skipping, {}) ? node.name : []));
    const isEarly = select(cluster, before, {}).some(
      (node) => due.includes(node.name) && node.roles.some((role) => roles[role]?.max === 1),
    );
    const [first] = awaited;
    if (first === undefined || !isEarly) return [];
    return {
      rule,
      message: `in a start without ${listNames(awaited)}, ${says.replaceAll("{node}", first)}`,
      passesWhen: `${listNames(awaited)} can be started too`,
      override: null,
    };
  });
}

/** The nodes that a new cluster file drops, and that a start needs. They count as members until the product lists its members again. */
export function listDroppedMembers(earlier: Cluster | undefined, next: Described): ListedMember[] {
  if (earlier?.product !== next.cluster.product || next.definition.layout?.members === undefined) return [];
  const kept = new Set(next.cluster.nodes.map(({ name }) => name));
  return earlier.nodes
    .filter((node) => !kept.has(node.name) && listStartRisks(next, [node]).length > 0)
    .map(({ host, port, roles }) => ({ name: port ? `${host}:${port}` : host, roles: [...roles], isDropped: true }));
}

export type KnownFacts = ClusterFacts & { readonly definition: Definition };

/** A drain, or its turn in a roll, has told the cluster not to count on it. */
export function hasLeftCluster(known: KnownFacts, node: string): boolean {
  const {
    procedures: { roll },
    actions,
  } = known.definition;
  const drain = findHostDrain(known, findNode(known.cluster, node)?.host ?? "");
  // Its return may have attached it again, although the debt is paid only at the end.
  if (drain?.verb === "return") return false;
  // A debt may only be assumed, where the journal could lack a command, or its command may have failed. Then it proves nothing.
  const isProven = ({ was, run, unconfirmed }: Debt): boolean =>
    was !== "" && !unconfirmed && run === (drain?.clusters[known.cluster.name]?.run ?? run);
  const owed = roll && "phases" in roll ? roll.phases.map((phase) => actions[phase.do]?.owes?.what) : [];
  // The drain of a stopped node has told the cluster nothing, and owes nothing.
  return listUnfinished(known, { kind: "debt", node }).some(
    ({ debt }) => isProven(debt) && owed.some((what) => isDebtOf(debt, what)),
  );
}

export const listStartedNodes = (definition: Definition, phases: readonly PlannedPhase[]): string[] =>
  phases.flatMap(({ action, until, nodes }) => (isStartAction(definition, action, until) ? nodes : []));

/** What `--without` costs. */
export function warnOfStartRisks(request: PlanRequest, phases: readonly PlannedPhase[]): string[] {
  const { cluster, definition, options } = request;
  const missing = cluster.nodes.filter(({ name }) => options.without.includes(name) && !hasLeftCluster(request, name));
  if (missing.length === 0) return [];
  const started = listStartedNodes(
    definition,
    phases.filter(({ part }) => part === "start"),
  );
  return listStartRisks(request, missing, started).map(({ rule, message }) => `Risk of ${rule}: ${message}.`);
}
