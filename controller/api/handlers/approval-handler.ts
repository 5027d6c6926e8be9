/** Handles approvals by a second person: list, watch, ask, approve and decline. */

import { MusterError } from "../../../shared/errors.ts";
import { streaming, unary } from "../../../shared/grpc/handlers.ts";
import type { AskApprovalRequest as AskApproval } from "../../../shared/wire/generated/muster/controller/v1/AskApprovalRequest.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import type { Approval } from "../../approvals/approval.ts";
import type { WantedChange } from "../../approvals/approval-events.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import { isHostOrder } from "../../orders/order-events.ts";
import { resolveScope } from "../../orders/plans/scope.ts";
import { type ApiContext, leading, requireFields } from "../context.ts";
import { approvalView } from "../messages/approval-message.ts";
import { decodePlanOptions } from "../messages/plan-options.ts";
import { streamView } from "../stream-view.ts";
import { namesOf } from "./order-handler.ts";
import { onPauseOf } from "./plan-handler.ts";

export function approvalCalls(
  context: ApiContext,
): Pick<FleetHandlers, "ListApprovals" | "GetApproval" | "WatchApproval" | "AskApproval" | "Approve" | "Decline"> {
  const { orchestrator, clock, onFault } = context;
  const view = (approval: Approval) => approvalView(approval, clock.wall());
  const get = (name: string) => {
    requireFields({ approval: name });
    return orchestrator.approvals.get(name);
  };
  return {
    ListApprovals: unary(({ cluster }) => {
      if (cluster !== "") orchestrator.cluster(cluster);
      const listed = orchestrator.approvals
        .all()
        .filter(({ wants }) => cluster === "" || wants.clusters.includes(cluster));
      return { approvals: listed.map(view) };
    }, onFault),
    GetApproval: unary(({ approval }) => view(get(approval)), onFault),
    WatchApproval: streaming(({ approval }, signal) => {
      // A cluster's name means another one as soon as this one has ended.
      const { id } = get(approval);
      return streamView(context, signal, () => {
        const now = view(get(id));
        return { view: now, last: now.state !== "waiting" };
      });
    }, onFault),
    AskApproval: unary(
      (request) =>
        leading(orchestrator, async () => {
          requireFields({ verb: request.verb, who: request.who });
          return view(
            await orchestrator.approvals.ask(
              resolveScope(wantedBy(orchestrator, request), orchestrator.clusters()),
              request.pin,
            ),
          );
        }),
      onFault,
    ),
    Approve: unary(
      ({ approval, who, shown }) =>
        leading(orchestrator, async () => {
          requireFields({ approval, who });
          return view(await orchestrator.approvals.approve(approval, { who, shown }));
        }),
      onFault,
    ),
    Decline: unary(
      ({ approval, who, reason }) =>
        leading(orchestrator, async () => {
          requireFields({ approval, who });
          return view(await orchestrator.approvals.decline(approval, { who, reason }));
        }),
      onFault,
    ),
  };
}

function wantedBy(orchestrator: OrchestratorApi, request: AskApproval): WantedChange {
  const { cluster, clusters, all, verb, who, reason, ticket } = request;
  const several = all || clusters.length > 0 || isHostOrder(verb);
  if (several === (cluster !== ""))
    throw new MusterError("bad-input", "name one `cluster`, or several in `clusters`, or set `all`");
  return {
    kind: several ? "order" : "run",
    clusters: several ? namesOf(orchestrator, clusters, all) : [cluster],
    options: decodePlanOptions(request.options, all),
    onPause: onPauseOf(request.onPause),
    ...{ verb, who, reason, ticket },
  };
}
