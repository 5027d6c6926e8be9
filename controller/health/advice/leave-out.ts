/** The nodes that a start cannot bring back, and whether the others may start without them. Pure. */

import { listManagers } from "../../../shared/definition/coordinator.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { resolveBinding } from "../../cluster/observations/bindings.ts";
import { isDebtOf } from "../../cluster/plan/debt.ts";
import { startsLeaderFirst } from "../../cluster/plan/drain/drained-nodes.ts";
import type { PlannedNode } from "../../cluster/plan/plan-types.ts";
import { findRivalry, listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import { evaluateStartWithout } from "../../cluster/plan/walk/start-without.ts";
import { type ClusterNow, readState } from "./fleet-state.ts";

export const listSilent = (now: ClusterNow): PlannedNode[] =>
  now.nodes.filter(({ isNow, host }) => isNow === "unknown" && !now.isHeard(host));

/** Whether the cluster runs, and Muster has not begun to take it down. What is wrong then is the fault of single nodes. */
export const isRunningOn = ({ clusterRecord, nodes }: ClusterNow): boolean =>
  !clusterRecord.isStoppedOnPurpose && nodes.some(({ isNow }) => isNow === "up");

/** Lists the nodes that run, but are neither up nor starting or stopping. */
export const listAiling = (now: ClusterNow): PlannedNode[] => now.nodes.filter(({ isNow }) => isNow === "partial");

/** Whether another node has something to restore that only a command on one of the nodes in `without` can restore. */
export function isNeededForDebts(now: ClusterNow, without: readonly string[]): boolean {
  const included = now.cluster.nodes.filter(({ name }) => !without.includes(name));
  const owed = included.flatMap(({ name }) => listUnfinished(now, { kind: "debt", node: name }));
  return Object.values(now.definition.actions).some(
    ({ via, owes }) =>
      via && owed.some(({ debt }) => isDebtOf(debt, owes?.what)) && !included.some(({ roles }) => roles.includes(via)),
  );
}

/**
 * Explains why Muster advises no start without these nodes, or returns undefined if they are not needed. A plan only warns of some of these
 * reasons, because there a person has left the nodes out.
 */
export function explainNeed(now: ClusterNow, without: readonly string[]): string | undefined {
  const manager = listManagers(now).find(({ name }) => without.includes(name) && readState(now, name) !== "up");
  if (manager) return `no other node comes online without ${manager.name}`;
  const loss = evaluateStartWithout(now, without).find(
    ({ node, risk }) => risk.losesData && readState(now, node) !== "partial",
  );
  if (loss) return loss.risk.says;
  if (isNeededForDebts(now, without)) return `only ${listNames(without)} can restore what Muster has switched off`;
  const unknown = listPossiblyNewest(now, without);
  return unknown.length > 0 ? `${listNames(unknown)} may have the newest data` : undefined;
}

/**
 * Lists the nodes in `without` that may have the newest data. While a leader is seen, the other nodes join it. Otherwise the first node to
 * start decides which data survive.
 */
function listPossiblyNewest(now: ClusterNow, without: readonly string[]): string[] {
  const { cluster, definition, readObservation, clusterRecord } = now;
  if (!startsLeaderFirst(definition)) return [];
  const rivalry = findRivalry(now);
  const givenUp = rivalry?.kept.length ? rivalry.nodes : [];
  return Object.entries(definition.bindings).flatMap(([name, { among }]) => {
    if (resolveBinding(cluster, definition, name, readObservation).is === "seen") return [];
    const recorded = clusterRecord.bindings[name];
    const leader = recorded?.standing === "confirmed-at-stop" ? recorded.node : undefined;
    const possiblyNewest = now.nodes.filter(({ node, roles }) =>
      leader ? node === leader : roles.some((role) => among.includes(role)),
    );
    return possiblyNewest.flatMap(({ node }) => (without.includes(node) && !givenUp.includes(node) ? node : []));
  });
}
