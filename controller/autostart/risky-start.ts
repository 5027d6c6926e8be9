import { findNode } from "../../shared/cluster/cluster.ts";
import { hasLeftCluster, type KnownFacts, listStartRisks } from "../plan/checks/start-risks.ts";
import type { Refusal } from "../plan/plan-types.ts";
import { findHostDrain } from "../plan/unfinished/unfinished.ts";
import type { AutostartView, NodeView } from "./autostart-view.ts";
import type { StartRequest } from "./decide-autostart.ts";
import { readIntent } from "./wanted-record.ts";

/**
 * For the node of a role that exists only once: it must not start before a node that ran and is not back.
 * While it runs, it has already reacted to that absence, and other nodes may join.
 */
export function refuseRiskyStart(
  { record, nodes, intents }: AutostartView,
  known: KnownFacts,
  { due, without }: StartRequest,
): Refusal[] {
  const isMissing = ({ node, isDrained }: NodeView): boolean => {
    if (Object.hasOwn(record.nodes, node) && !isDrained) return true;
    if (hasMissedDrain(known, node) && !hasLeftCluster(known, node)) return true;
    const { wanted, isUnsettled = false } = readIntent(intents, node);
    return (wanted === "up" || isUnsettled) && !hasLeftCluster(known, node);
  };
  const missing = nodes.filter((one) => without.includes(one.node) && isMissing(one));
  return listStartRisks(
    known,
    missing.map(({ node, roles }) => ({ name: node, roles })),
    due,
  );
}

/** Whether a start of all the others needs a person while this node stays down. */
export const isNeededAtStart = (known: KnownFacts, node: string): boolean =>
  !hasLeftCluster(known, node) &&
  listStartRisks(
    known,
    known.cluster.nodes.filter(({ name }) => name === node),
  ).length > 0;

/** Its host is drained, but it went down together with the others, or before its drain could stop it. So nothing has failed over from it. */
export function hasMissedDrain(known: KnownFacts, node: string): boolean {
  const drain = findHostDrain(known, findNode(known.cluster, node)?.host ?? "");
  const { hadFallen = false, down = false } = drain?.clusters[known.cluster.name] ?? {};
  return drain !== undefined && (hadFallen || !down);
}
