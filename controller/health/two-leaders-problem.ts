/** The problems of a cluster that has more than one leader, or whose nodes disagree about who leads. Pure. */

import { describeRivals, hasOutlastedHandOver, listRivalWriters } from "../plan/checks/two-leaders.ts";
import type { ClusterView } from "./cluster-view.ts";
import type { Problem } from "./problem.ts";

export function listLeaderProblems(view: ClusterView): Problem[] {
  const rivals = findTwoLeaders(view);
  return rivals.length > 0 ? rivals : listDisputes(view);
}

function findTwoLeaders({ snapshot, cluster, facts, rivalsForMs }: ClusterView): Problem[] {
  const writers = rivalsForMs === null ? [] : listRivalWriters(snapshot);
  if (!hasOutlastedHandOver(snapshot, writers, rivalsForMs ?? 0)) return [];
  const [remembered] = Object.values(facts.bindings);
  const { message } = describeRivals(snapshot, writers, remembered?.node);
  const subjects = writers.map(({ node }) => node.name);
  return [{ code: "two-leaders", subjects, message, command: `muster status ${cluster.name}` }];
}

function listDisputes({ bindings }: ClusterView): Problem[] {
  return Object.entries(bindings).flatMap(([name, bound]): Problem[] => {
    if (bound.is !== "disagreed") return [];
    const message = `the ${name} is disputed: ${bound.reason}`;
    const cost = "Muster cannot tell which node must stop last and start first.";
    return [{ code: "binding-disputed", subjects: [name], message, cost, command: "muster doctor" }];
  });
}
