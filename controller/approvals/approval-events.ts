/**
 * The events of CLUSTER.approvals, and of order.approvals: who asks for a second person's approval, and how it ended without one. That somebody
 * approved is part of `run-created` or `order-created`, so that no crash can separate the two. Event shapes never change.
 */
import type { PlanOptions } from "../plan/plan-types.ts";

/** What starts as soon as it is approved. */
export interface WantedChange {
  readonly kind: "run" | "order";
  readonly clusters: readonly string[];
  readonly verb: string;
  readonly options: PlanOptions;
  readonly who: string;
  readonly reason: string;
  readonly ticket: string;
  readonly onPause: "ask" | "abort";
}

/** `ignorable`: versions of Muster that know no approvals can still lead. */
export type ApprovalEvent = { readonly atMs: number; readonly ignorable: true } & ApprovalEventBody;

/** `id`: of the plan, or of the planned order. */
export type ApprovalEventBody =
  | {
      readonly type: "approval-asked";
      readonly id: string;
      readonly wants: WantedChange;
      readonly untilMs: number;
    }
  | { readonly type: "approval-declined"; readonly id: string; readonly who: string; readonly reason: string }
  /** Somebody wanted to approve it, and the plan was another one by then. */
  | { readonly type: "approval-outdated"; readonly id: string };

/** Part of `run-created` and `order-created` where a cluster needs a second person. `without`: root went past it. */
export type GivenApproval =
  | { readonly is: "given"; readonly id: string; readonly who: string }
  /** The UPS acts, and this admin has armed it. */
  | { readonly is: "armed"; readonly who: string }
  | { readonly is: "without" };
