/** What must happen first in the clusters that are tied to this one by `needs`. Pure. */

import { listMissing, listStarts } from "./bring-back.ts";
import type { ClusterNow, FleetState } from "./fleet-state.ts";
import type { Offer, RequestCheck, Stage } from "./next-step.ts";

/** Offers the start of a needed cluster, if one of `offers` is refused without it. */
export function offerNeeded(
  fleet: FleetState,
  now: ClusterNow,
  offers: readonly Offer[],
  check: RequestCheck,
): Offer[] {
  const { name, needs = [] } = now.cluster;
  const down = needs
    .flatMap((one) => fleet.readCluster(one) ?? [])
    .filter((one) => listMissing(one).length > 0 || one.nodes.some(({ isNow }) => isNow === "stopped"));
  const isBlocked = (request: Stage): boolean => check(request).some(({ rule }) => rule === "needs-down");
  if (down.length === 0 || !offers.some(({ requests }) => requests.some(isBlocked))) return [];
  return down.map((needed) => ({
    requests: listStarts(needed),
    describe: () => `First starts ${needed.cluster.name}, which ${name} needs`,
  }));
}
