/** Handles approvals by a second person: list, watch, ask, approve and decline. */

import { MusterError } from "../../../shared/errors.ts";
import { readVerb, takesHosts } from "../../../shared/verbs.ts";
import type { AskApprovalRequest as AskApproval } from "../../../shared/wire/generated/muster/controller/v1/AskApprovalRequest.ts";
import type { Approval, RequestedChange } from "../../cluster/approvals/approval.ts";
import { resolveScope } from "../../store/jobs/scope.ts";
import { type Answers, type ApiContext, leading, requireFields, selectClusters } from "../context.ts";
import { approvalView } from "../messages/approval-message.ts";
import { decodePlanOptions } from "../messages/plan-options.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { streamView } from "../stream-view.ts";
import { namesOf } from "./job-handler.ts";
import { onPauseOf } from "./plan-handler.ts";

export function approvalCalls(
  context: ApiContext,
): Pick<Answers, "ListApprovals" | "GetApproval" | "WatchApproval" | "AskApproval" | "Approve" | "Decline"> {
  const { orchestrator, clock } = context;
  const view = (approval: Approval) => approvalView(approval, clock.wall());
  const get = (name: string) => {
    requireFields({ approval: name });
    return orchestrator.approvals.get(name);
  };
  return {
    ListApprovals: ({ cluster, selector }) => {
      const names = selectClusters(orchestrator, { cluster, selector }).map((known) => known.cluster.name);
      const listed = orchestrator.approvals
        .all()
        .filter(({ wants }) => cluster + selector === "" || wants.clusters.some((name) => names.includes(name)));
      return { approvals: listed.map(view) };
    },
    GetApproval: ({ approval }) => view(get(approval)),
    WatchApproval: ({ approval }, signal) => {
      // A cluster's name means another one as soon as this one has ended.
      const { id } = get(approval);
      return streamView(context, signal, () => {
        const now = view(get(id));
        return { view: now, last: now.state !== "waiting" };
      });
    },
    AskApproval: (request) =>
      leading(orchestrator, async () => {
        requireFields({ verb: request.verb, who: request.who });
        const wants = readRequestedChange(orchestrator, request);
        const resolved =
          wants.kind === "order" ? resolveScope(orchestrator.kinds, wants, orchestrator.clusters()) : wants;
        return view(await orchestrator.approvals.ask(resolved, request.pin));
      }),
    Approve: ({ approval, who, shown }) =>
      leading(orchestrator, async () => {
        requireFields({ approval, who });
        return view(await orchestrator.approvals.approve(approval, { who, shown }));
      }),
    Decline: ({ approval, who, reason }) =>
      leading(orchestrator, async () => {
        requireFields({ approval, who });
        return view(await orchestrator.approvals.decline(approval, { who, reason }));
      }),
  };
}

function readRequestedChange(orchestrator: OrchestratorApi, request: AskApproval): RequestedChange {
  const { cluster, clusters, all, who, reason, ticket } = request;
  const verb = readVerb(request.verb);
  const several = all || clusters.length > 0 || takesHosts(verb);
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
