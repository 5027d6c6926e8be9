import { findNode } from "../../shared/cluster/cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { select } from "../plan/phases/select.ts";
import { type Debt, isDebtOf, type Refusal } from "../plan/plan-types.ts";
import { type ClusterFacts, findHostDrain, listUnfinished } from "../plan/unfinished/unfinished.ts";
import { listed } from "../run/model/truncate-evidence.ts";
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
    // It went down together with the others, or before its drain could stop it. So nothing has failed over from it.
    const drain = findHostDrain(known, findNode(known.cluster, node)?.host ?? "");
    const { hadFallen = false, down = false } = drain?.clusters[known.cluster.name] ?? {};
    if (drain && (hadFallen || !down) && !hasLeftCluster(known, node)) return true;
    const { wanted, isUnsettled = false } = readIntent(intents, node);
    return (wanted === "up" || isUnsettled) && !hasLeftCluster(known, node);
  };
  const missing = nodes.filter((one) => without.includes(one.node) && isMissing(one));
  return listStartRisks(
    known,
    missing.map(({ node }) => node),
    due,
  );
}

/** Whether a start of all the others needs a person while this node stays down. */
export const isNeededAtStart = (known: KnownFacts, node: string): boolean =>
  !hasLeftCluster(known, node) &&
  listStartRisks(
    known,
    [node],
    known.cluster.nodes.map(({ name }) => name),
  ).length > 0;

type KnownFacts = ClusterFacts & { readonly definition: Definition };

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

function listStartRisks(
  { cluster, definition }: KnownFacts,
  missing: readonly string[],
  due: readonly string[],
): Refusal[] {
  const { risks = {}, roles } = definition;
  return Object.entries(risks).flatMap(([rule, { skipping, before, during, confirm, says }]) => {
    if (!confirm || !skipping || !during.includes("start")) return [];
    const awaited = select(cluster, skipping, {}).flatMap(({ name }) => (missing.includes(name) ? name : []));
    const isEarly = select(cluster, before, {}).some(
      (node) => due.includes(node.name) && node.roles.some((role) => roles[role]?.max === 1),
    );
    const [first] = awaited;
    if (first === undefined || !isEarly) return [];
    return {
      rule,
      message: `in a start without ${listed(awaited)}, ${says.replaceAll("{node}", first)}`,
      passesWhen: `${listed(awaited)} can be started too`,
      override: null,
    };
  });
}
