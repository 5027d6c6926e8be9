/** Finds a node that a cluster file has put on a host after its drain or patch was planned. No step would stop it. Pure. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { isRun, type Order, type OrderStep } from "./order.ts";
import { listDue } from "./steps.ts";

interface UnplannedNode {
  readonly step: OrderStep;
  readonly why: string;
}

export function findUnplannedNode(
  order: Order,
  clusters: readonly Cluster[],
  isStopped: (cluster: string, node: string) => boolean,
): UnplannedNode | undefined {
  const stepsByHost = new Map(
    listGuardedSteps(order).flatMap((step) => step.host?.split(", ").map((host) => [host, step] as const) ?? []),
  );
  if (stepsByHost.size === 0) return undefined;
  const runsByUnit = Map.groupBy(order.steps.filter(isRun), ({ unit }) => unit);
  for (const cluster of clusters)
    for (const { name, host } of cluster.nodes) {
      const step = stepsByHost.get(host);
      if (!step) continue;
      const runs = runsByUnit.get(step.unit) ?? [];
      const isPlanned = runs.some((run) => run.cluster === cluster.name && (run.nodes?.includes(name) ?? true));
      if (!isPlanned && !isStopped(cluster.name, name))
        return { step, why: `${name} of ${cluster.name} was declared after this plan, so no step stops it` };
    }
  return undefined;
}

/** A drain is also checked at its end, which is taken as leave to reboot. */
function listGuardedSteps(order: Order): OrderStep[] {
  if (order.verb === "drain" && order.steps.every(({ state }) => state === "done")) return order.steps.slice(-1);
  return listDue(order).filter(({ verb }) => verb === "drain" || verb === "patch" || verb === "reboot");
}
