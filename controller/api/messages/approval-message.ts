/** What waits for a second person, as wire messages: the approval itself, and in place of the run that the cluster does not have yet. */

import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { capitalize } from "../../../shared/text.ts";
import type { ApprovalInput as ApprovalMessage } from "../../../shared/wire/generated/muster/controller/v1/Approval.ts";
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import { type Approval, type ApprovalStatus, readStatusNow } from "../../cluster/approvals/approval.ts";
import { howItEnded } from "../../cluster/approvals/second-person.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { NO_AGE } from "./age.ts";
import { encodePlanOptions } from "./plan-options.ts";

export function approvalView(approval: Approval, wallMs: number): ApprovalMessage {
  const { id, wants, askedAtMs, untilMs } = approval;
  const { kind, clusters, verb, options, who, reason, ticket, onPause } = wants;
  const status = readStatusNow(approval, wallMs);
  const over = sanitize(howItEnded(approval, wallMs));
  return {
    ...{ id, kind, verb, who, reason, ticket, onPause, untilMs, askedMs: askedAtMs },
    state: status.is,
    clusters: [...clusters],
    options: encodePlanOptions(options),
    sentence: over === "" ? waitsFor(approval) : `${beginsWithName(status) ? over : capitalize(over)}.`,
    by: status.is === "approved" || status.is === "declined" ? status.who : "",
    endedMs: status.is === "waiting" ? 0 : status.atMs,
    run: status.is === "approved" ? status.run : "",
  };
}

/** Names are written as they are: `bob` is not `Bob`. */
const beginsWithName = ({ is }: ApprovalStatus) => is === "approved" || is === "declined" || is === "replaced";

/** Times are in UTC, as everywhere. */
const waitsFor = ({ id, untilMs }: Approval) =>
  `A second person must approve it before ${new Date(untilMs).toISOString().slice(11, 16)}Z, and it starts at once: muster approve ${id}`;

/** What waits for a second person at this cluster, newest first. */
export const waitingFor = ({ approvals }: Pick<OrchestratorApi, "approvals">, cluster: string, wallMs: number) =>
  approvals.all().filter((one) => one.wants.clusters.includes(cluster) && readStatusNow(one, wallMs).is === "waiting");

/** Stands in for the run of a cluster that waits for a second person. Null if there is nothing to approve. */
export function unapprovedView(orchestrator: OrchestratorApi, name: string, wallMs: number): RunMessage | null {
  const [approval] = waitingFor(orchestrator, name, wallMs);
  if (!approval || orchestrator.openRuns(name).length > 0) return null;
  const { cluster, definition } = orchestrator.cluster(name);
  const { verb, who, reason, ticket } = approval.wants;
  return {
    id: "",
    cluster: name,
    product: cluster.product,
    title: definition.title,
    ...{ verb, who, reason, ticket },
    state: "waiting",
    startedMs: approval.askedAtMs,
    leftMs: NO_AGE,
    sentence: waitsFor(approval),
  };
}
