/** What `muster` prints about an order of several clusters. */

import type { Order } from "../../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { OrderStep } from "../../../../shared/wire/generated/muster/controller/v1/OrderStep.ts";
import { listReachedSteps } from "../patch/patch-steps.ts";
import { orderStepKey, renderOrder, renderOrderLine } from "./render-order.ts";
import type { ProgressEvent, RunOrOrder } from "./run-or-order.ts";

export function shownOrder(order: Order): RunOrOrder {
  const { id, state, verdict, ...rest } = order;
  return {
    id,
    state,
    pausedRun: order.pause ? undefined : order.steps.find((step) => step.state === "paused")?.run,
    document: { order: id, state, verdict, ...rest },
    // As of when it arrived: the times of its steps do not advance by themselves either.
    live: ({ wallMs, sinceMs, away, rows }, style) =>
      [
        renderOrder(order, wallMs - sinceMs, style, Math.max(3, Math.floor(rows / 3))),
        ...(away === "" ? [] : [away]),
      ].join("\n"),
    events: () => listOrderEvents(order),
    waits: (wallMs) => {
      const active = order.steps.filter(({ state }) => ["beginning", "running", "paused"].includes(state));
      const awaited = active.length > 0 ? active : listDueSteps(order);
      return awaited.map((step) => renderOrderLine(order, step, wallMs));
    },
    outcome: (liveIsShown, wallMs, style) =>
      liveIsShown && state !== "paused" ? null : renderOrder(order, wallMs, style),
    answer: (wallMs, style) => renderOrder(order, wallMs, style),
    explain: (wallMs, style) => renderOrder(order, wallMs, style),
  };
}

const listDueSteps = (order: Order): OrderStep[] => listReachedSteps(order).filter(({ state }) => state === "waiting");

/** A step that is being planned has not begun, and what a run does at a moment is no event. */
function listOrderEvents(order: Order): ProgressEvent[] {
  // What a due step waits for, such as the next window, changes while its state does not.
  const held = new Set(order.pause ? [] : listDueSteps(order));
  const shown = new Set(order.verb === "patch" ? listReachedSteps(order) : order.steps);
  return order.steps.flatMap((step, index): ProgressEvent[] => {
    if (!shown.has(step) || step.state === "beginning") return [];
    const brief = step.state === "running" && step.run !== "" ? { ...step, sentence: "" } : step;
    return [
      {
        subject: String(index),
        key: held.has(step) ? `${orderStepKey(step)} ${step.sentence}` : orderStepKey(step),
        isPast: false,
        render: (wallMs) => renderOrderLine(order, brief, wallMs),
      },
    ];
  });
}
