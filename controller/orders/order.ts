/** The state of an order, folded from its events. Without the state of its runs, which have logs of their own. */
import type { GivenApproval } from "../approvals/approval-events.ts";
import type { PlanOptions } from "../plan/plan-types.ts";
import type { OrderEvent } from "./order-events.ts";
import type { OrderVerb, SequencedStep } from "./sequence.ts";

type OrderLife =
  | { readonly is: "running" }
  | {
      readonly is: "paused";
      readonly rule: string;
      readonly reason: string;
      readonly step: number | null;
      readonly atMs: number;
    }
  | {
      readonly is: "ended";
      readonly how: "done" | "failed" | "aborted";
      readonly verdict: string;
      readonly atMs: number;
    };

export interface Order {
  readonly id: string;
  readonly verb: OrderVerb;
  readonly steps: readonly SequencedStep[];
  readonly options: PlanOptions;
  readonly who: string;
  readonly reason: string;
  readonly ticket: string;
  readonly onPause: "ask" | "abort";
  /** Of the request that started it, if its caller chose one. */
  readonly key?: string;
  readonly approval?: GivenApproval;
  readonly life: OrderLife;
  /** By step: the reason why a person skipped it. */
  readonly skipped: ReadonlyMap<number, string>;
  /** Failed runs whose steps a person had repeated. */
  readonly forgotten: ReadonlySet<string>;
  readonly startedAtMs: number;
  readonly lastAtMs: number;
}

/** Throws TypeError if the log does not begin with `order-created`. */
export function evolveOrder(order: Order | null, event: OrderEvent): Order {
  if (event.type === "order-created") return created(event);
  if (!order) throw new TypeError("the order's log does not begin with order-created");
  return { ...order, ...changed(order, event), lastAtMs: event.atMs };
}

function changed(order: Order, event: Exclude<OrderEvent, { type: "order-created" }>): Partial<Order> {
  switch (event.type) {
    case "order-paused":
      return { life: { is: "paused", rule: event.rule, reason: event.reason, step: event.step, atMs: event.atMs } };
    case "order-resumed":
      return { life: { is: "running" }, forgotten: new Set([...order.forgotten, ...event.anew]) };
    case "order-skipped":
      return { life: { is: "running" }, skipped: new Map([...order.skipped, [event.step, event.reason]]) };
    case "order-ended":
      return { life: { is: "ended", how: event.how, verdict: event.verdict, atMs: event.atMs } };
  }
}

function created({ type: _, order, atMs, ...about }: Extract<OrderEvent, { type: "order-created" }>): Order {
  return {
    id: order,
    ...about,
    life: { is: "running" },
    skipped: new Map(),
    forgotten: new Set(),
    startedAtMs: atMs,
    lastAtMs: atMs,
  };
}
