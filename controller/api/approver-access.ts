/** What must be proven of people who approve, and of those who go without an approval. */
import { MusterError, NotLeaderError } from "../../shared/errors.ts";
import { type Caller, callerText, isPerson } from "../../shared/identity/caller.ts";
import type { Approval } from "../approvals/approval.ts";
import { mayAct, type Rights } from "../identity/roles.ts";
import type { OrchestratorApi } from "../orchestrator/orchestrator-api.ts";

/**
 * The approval that a request answers. Its id is written into the request, so that the handler decides about the same one as the checks here.
 * Throws not-found; on a standby, which may not know it yet, not-leader.
 */
export function approvalIn(
  { approvals, leading }: Pick<OrchestratorApi, "approvals" | "leading">,
  request: { approval?: string },
): Approval {
  const lead = leading();
  if (!lead.leads) throw new NotLeaderError(lead.leader);
  const approval = approvals.get(request.approval ?? "");
  request.approval = approval.id;
  return approval;
}

/** Root alone may start without the second person that a cluster needs. Throws MusterError("not-allowed"). */
export function mayGoWithout(caller: Caller, request: { readonly withoutApproval?: boolean }): void {
  if (request.withoutApproval !== true || !isPerson(caller)) return;
  const message = `${callerText(caller)} is not root on a controller's host, and only root there may bypass an approval`;
  throw new MusterError("not-allowed", message);
}

/**
 * The approver must be a person by name, and whoever asked must still have the right to. `rightsNow`: see rightsOfActor.
 * Throws MusterError("not-allowed").
 */
export function mustProvePerson(
  caller: Caller,
  { who, clusters }: Pick<Approval["wants"], "who" | "clusters">,
  rightsNow: (name: string) => Rights | null,
): void {
  if (!isPerson(caller))
    throw new MusterError(
      "not-allowed",
      "root on a controller's host proves no name: approve with a login of your own (muster login), or start it with --without-approval",
    );
  const rights = rightsNow(who);
  if (!rights || !clusters.every((cluster) => mayAct(rights, "operator", cluster)))
    throw new MusterError("not-allowed", `${who}, who asked for it, is no operator of ${clusters.join(", ")} any more`);
}
