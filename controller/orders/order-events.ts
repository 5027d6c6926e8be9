/**
 * The events of an order. Its log, `order.N`, is the source of truth for the order. The run of a step is recorded in
 * that run's own `run-created`, so that no crash can separate the two. Event shapes never change: later versions must
 * read the logs of this one.
 */
import type { GivenApproval } from "../approvals/approval-events.ts";
import type { PlanOptions } from "../plan/plan-types.ts";
import type { OrderVerb, SequencedStep } from "./sequence.ts";

export type OrderEvent = { readonly atMs: number } & OrderEventBody;

export type OrderEventBody =
  | {
      readonly type: "order-created";
      readonly order: string;
      /** Only if numbers were skipped: the number of the order before, 0 if there is none. */
      readonly follows?: number;
      readonly verb: OrderVerb;
      readonly steps: readonly SequencedStep[];
      readonly options: PlanOptions;
      readonly who: string;
      readonly reason: string;
      readonly ticket: string;
      readonly onPause: "ask" | "abort";
      /** Chosen by the caller: the same request again starts nothing. */
      readonly key?: string;
      /** Set if one of the clusters needs a second person: it counts for all steps. */
      readonly approval?: GivenApproval;
    }
  /** No further run starts; open runs continue. `step`: the step that caused the pause, if any. */
  | {
      readonly type: "order-paused";
      readonly rule: string;
      readonly reason: string;
      readonly step: number | null;
      /** Who asked for the pause, and the reason given. Missing in older logs. */
      readonly who?: string;
      readonly said?: string;
    }
  /** `anew`: failed runs that no longer count, so that their steps are repeated. */
  | { readonly type: "order-resumed"; readonly who: string; readonly anew: readonly string[] }
  | { readonly type: "order-skipped"; readonly who: string; readonly step: number; readonly reason: string }
  | { readonly type: "order-ended"; readonly how: "done" | "failed" | "aborted"; readonly verdict: string };

/** Orders are named order.1, order.2 …, so no cluster may have this name. */
export const ORDER = "order";
export const isOrderId = (name: string): boolean => /^order\.\d+$/.test(name);
