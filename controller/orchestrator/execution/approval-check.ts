/** Checks right before a run or an order starts whether a second person has approved it, where a cluster needs one. No start goes around it. */

import type { Clock } from "../../../shared/clock.ts";
import type { GivenApproval } from "../../approvals/approval-events.ts";
import { approvalNeeded, mustBeApproved, needsApproval } from "../../approvals/second-person.ts";
import { hasDeadline } from "../../orders/deadline/deadline.ts";
import { listRebootNeighbours } from "../../plan/reboots.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import type { StoredState } from "../../store/projection.ts";
import { listReadable } from "../deadline/plan-within.ts";
import type { StartOrderRequest, StartRunRequest } from "../orchestrator-api.ts";

export interface ApprovalCheckDependencies {
  readonly store: { readonly state: StoredState };
  readonly clusters: Pick<ClusterRegistry, "all" | "get" | "known" | "listUnusable">;
  readonly clock: Pick<Clock, "wall">;
}

/** Both return what the journal records with the start, null if it needs nobody. They throw approval-needed, own-approval, approval-over. */
export interface ApprovalCheck {
  readonly ofRun: (request: StartRunRequest) => GivenApproval | null;
  readonly ofOrder: (request: StartOrderRequest) => GivenApproval | null;
}

export function approvalCheck({ store, clusters, clock }: ApprovalCheckDependencies): ApprovalCheck {
  const thatNeedIt = (names: readonly string[], { verb, options }: StartRunRequest | StartOrderRequest) => [
    ...names.filter((name) => needsApproval(clusters.get(name).cluster, verb)),
    ...listRebootNeighbours({ clusters: names, verb, options }, clusters.all())
      .filter((cluster) => needsApproval(cluster, "patch"))
      .map(({ name }) => name),
  ];
  const alone = (names: readonly string[], request: StartRunRequest | StartOrderRequest) => {
    const { verb, pin, approval } = request;
    const starting = { verb, pin, needing: thatNeedIt(names, request), claimed: approval ?? null };
    return mustBeApproved(starting, store.state.approvals, clock.wall());
  };
  return {
    ofRun: (request) => (request.order ? ofStep(request, request.order.id) : alone([request.cluster], request)),
    ofOrder: (request) =>
      alone(hasDeadline(request.options) ? listReadable(clusters, request.clusters) : request.clusters, request),
  };

  /** An order is approved as a whole, before its first run. A cluster may have begun to need it since. */
  function ofStep(request: StartRunRequest, order: string): GivenApproval | null {
    const { cluster, verb } = request;
    const given = store.state.orders.get(order)?.approval ?? null;
    const needing = given ? [] : thatNeedIt([cluster], request);
    if (needing.length > 0) throw approvalNeeded(verb, needing);
    return given;
  }
}
