/** Lists the nodes that should be up after a finished run, so that it can report how they have come back. Pure. */
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import type { Run } from "./run.ts";
import { skippedIn } from "./skipped-nodes.ts";

export function listReturnedNodes(run: Run): ClusterNode[] {
  const { verb, without, drained = [] } = run.plan;
  if (verb === "stop" || verb === "drain") return [];
  // A host counts as drained until its return has ended.
  const unavailable = new Set([...without, ...skippedIn(run), ...(verb === "return" ? [] : drained)]);
  return run.cluster.nodes.filter(({ name, host }) => !unavailable.has(name) && !run.deadHosts.has(host));
}
