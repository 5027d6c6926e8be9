/** Tracks requests for a second person's approval of a plan, and how each one ended. The state is built from journal events. Pure. */

import type { Verb } from "../../../shared/verbs.ts";
import type { PlanOptions } from "../plan/plan-types.ts";

/** How long a request stays open. Somebody on call may need half an hour, and the requester should still be there when the work starts. */
export const APPROVAL_WITHIN_MS = 60 * 60_000;
/** How many ended requests are kept, for callers that still wait for the answer and for the list of approvals. */
const OVER_REMEMBERED = 100;

export interface Approval {
  /** The id of the run's or job's plan: the approval counts for nothing else. */
  readonly id: string;
  readonly wants: RequestedChange;
  readonly askedAtMs: number;
  readonly untilMs: number;
  readonly status: ApprovalStatus;
  /** A cluster whose file has changed since the request. The id of a plan covers that file. */
  readonly changedCluster?: string;
}

export type ApprovalStatus =
  | { readonly is: "waiting" }
  /** `run` is the run or job that the approval has started. */
  | { readonly is: "approved"; readonly who: string; readonly atMs: number; readonly run: string }
  | { readonly is: "declined"; readonly who: string; readonly atMs: number; readonly reason: string }
  /** The plan has changed since the request. */
  | { readonly is: "outdated"; readonly atMs: number }
  /** The same person has asked for another plan of the same clusters. */
  | { readonly is: "replaced"; readonly atMs: number }
  /** Nobody has answered in time. This status is computed from the clock, and is not in the journal. */
  | { readonly is: "expired"; readonly atMs: number };

export const approvalsLog = ({ kind, clusters }: Pick<RequestedChange, "kind" | "clusters">): string =>
  `${kind === "order" ? "order" : clusters[0]}.approvals`;

export function readStatusNow({ status, untilMs }: Approval, wallMs: number): ApprovalStatus {
  return status.is === "waiting" && wallMs >= untilMs ? { is: "expired", atMs: untilMs } : status;
}

/** Applies an event to `approvals`, which stays sorted by the time of the request, oldest first. */
export function applyApprovalEvent(approvals: Map<string, Approval>, event: ApprovalEvent): void {
  const { id, atMs } = event;
  switch (event.type) {
    case "approval-asked": {
      const { wants, untilMs } = event;
      for (const other of approvals.values())
        if (isSameWish(other.wants, wants)) endApproval(approvals, other.id, { is: "replaced", atMs });
      approvals.delete(id);
      approvals.set(id, { id, wants, askedAtMs: atMs, untilMs, status: { is: "waiting" } });
      forget(approvals, atMs);
      return;
    }
    case "approval-declined":
      endApproval(approvals, id, { is: "declined", who: event.who, reason: event.reason, atMs });
      return;
    case "approval-outdated":
      endApproval(approvals, id, { is: "outdated", atMs });
  }
}

export function noteChangedFile(approvals: Map<string, Approval>, cluster: string): void {
  for (const approval of approvals.values())
    if (approval.status.is === "waiting" && approval.wants.clusters.includes(cluster))
      approvals.set(approval.id, { ...approval, changedCluster: cluster });
}

/** Gives a waiting request its final status. A request that has already ended is left as it is. */
export function endApproval(approvals: Map<string, Approval>, id: string, status: ApprovalStatus): void {
  const approval = approvals.get(id);
  if (approval?.status.is === "waiting") approvals.set(id, { ...approval, status });
}

/** Whether two requests come from one person, for the same kind of work on the same clusters. Only one such request may wait. */
const isSameWish = (a: RequestedChange, b: RequestedChange) =>
  a.who === b.who && a.kind === b.kind && String([...a.clusters].sort()) === String([...b.clusters].sort());

function forget(approvals: Map<string, Approval>, atMs: number): void {
  const over = [...approvals.values()].filter((approval) => readStatusNow(approval, atMs).is !== "waiting");
  for (const { id } of over.slice(0, Math.max(0, over.length - OVER_REMEMBERED))) approvals.delete(id);
}

// The events of the logs `CLUSTER.approvals` and `order.approvals` record each request, and its end if it was not approved. An approval
// itself is part of `run-created` or `order-created`, so that no crash can separate it from the start. Event shapes never change.

/** The run or job that starts as soon as the request is approved. The kind `order` means a job. */
export interface RequestedChange {
  readonly kind: "run" | "order";
  readonly clusters: readonly string[];
  readonly verb: Verb;
  readonly options: PlanOptions;
  readonly who: string;
  readonly reason: string;
  readonly ticket: string;
  readonly onPause: "ask" | "abort";
}

/** `ignorable` lets a controller that does not know these events skip them, and still lead. */
export type ApprovalEvent = { readonly atMs: number; readonly ignorable: true } & ApprovalEventBody;

/** `id` is the id of the run's or job's plan. */
export type ApprovalEventBody =
  | {
      readonly type: "approval-asked";
      readonly id: string;
      readonly wants: RequestedChange;
      readonly untilMs: number;
    }
  | { readonly type: "approval-declined"; readonly id: string; readonly who: string; readonly reason: string }
  /** Somebody tried to approve the request, but the plan had changed by then. */
  | { readonly type: "approval-outdated"; readonly id: string };

/** The approval that `run-created` and `order-created` record where a cluster needs a second person. `without` means root bypassed it. */
export type GivenApproval =
  | { readonly is: "given"; readonly id: string; readonly who: string }
  /** The UPS acts, and this admin has armed it. */
  | { readonly is: "armed"; readonly who: string }
  /** Autostart acts, and this admin has applied the cluster file. */
  | { readonly is: "autostart"; readonly who: string }
  | { readonly is: "without" };

/** Whether Muster acts by itself, on what an admin has approved once. */
export const isStanding = (approval: GivenApproval | null | undefined): boolean =>
  approval?.is === "armed" || approval?.is === "autostart";
