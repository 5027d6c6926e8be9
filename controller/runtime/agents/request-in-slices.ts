/** Requests probes of a whole cluster without blocking the event loop. */
import type { Clock } from "../../../shared/clock.ts";
import { findNode, isLarge } from "../../../shared/cluster/cluster.ts";
import { CALLS_PER_TURN } from "./agents.ts";
import type { ProbeScheduler } from "./probe-scheduler.ts";

/** Resolves when the last probe has been requested. The probes of a small cluster are requested all at once. */
export async function requestInSlices(
  clock: Pick<Clock, "sleep">,
  scheduler: Pick<ProbeScheduler, "request">,
  ...[cluster, definition, wanted, ...how]: Parameters<ProbeScheduler["request"]>
): Promise<void> {
  const groups = isLarge(cluster)
    ? [...Map.groupBy(wanted, ({ node }) => findNode(cluster, node)?.host).values()]
    : [wanted];
  for (let i = 0; i < groups.length; i += CALLS_PER_TURN) {
    if (i > 0) await clock.sleep(0);
    scheduler.request(cluster, definition, groups.slice(i, i + CALLS_PER_TURN).flat(), ...how);
  }
}
