/** Lists the refusals that a drain of some hosts would get for the cluster's state, so that `muster ok-to-stop` gives them too. Pure. */

import { isLarge } from "../../../../shared/cluster/cluster.ts";
import { listChecks } from "../checks/stop-checks.ts";
import { refuseTwoLeaders } from "../checks/two-leaders.ts";
import { plan } from "../create-plan.ts";
import type { PlanRequest, Refusal } from "../plan-types.ts";
import { PROXY_RULE } from "../proxies/proxy-steps.ts";
import type { StopRequest } from "./stop-refusals.ts";

/**
 * The rules to ignore, because they only ask whether Muster could stop the nodes and start them again. Every other rule counts, including
 * any that is added later.
 */
const OF_MUSTERS_OWN_WORK: readonly string[] = [
  ...["agent-silent", "roll-call", "unseen", "no-procedure"],
  ...["drained-by-other", "start-evidence", PROXY_RULE],
];

export function listDrainRefusals(known: Omit<StopRequest, "verb">, hosts: ReadonlySet<string>): Refusal[] {
  const { cluster, definition, clusterRecord, probing } = known;
  if (probing === "none") return [];
  const nodes = cluster.nodes.flatMap(({ name, host }) => (hosts.has(host) ? name : []));
  const options = { overrides: [], without: [], leader: null, nodes, origin: { is: "host-step" } } as const;
  const request: PlanRequest = { ...known, verb: "drain", options };
  // Planning a large cluster would delay every other call, so only the check for two leaders is made.
  if (isLarge(cluster)) return refuseTwoLeaders(request, { ...known, baseline: clusterRecord.baseline });
  // `listChecks` is about the next start, and `findStopRefusals` evaluates the definition's rules for hosts that go down together.
  const ignored = [
    ...OF_MUSTERS_OWN_WORK,
    ...listChecks(request).map(({ name }) => name),
    ...Object.keys(definition.rules),
  ];
  return plan(request).refused.filter(({ rule }) => !ignored.includes(rule));
}
