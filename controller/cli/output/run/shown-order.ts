/** What `muster` prints about an order of several clusters. */

import type { Order } from "../../../../shared/wire/generated/muster/controller/v1/Order.ts";
import { listReachedSteps } from "../patch/patch-steps.ts";
import { orderStepKey, renderOrder, renderOrderLine } from "./render-order.ts";
import type { RunOrOrder } from "./run-or-order.ts";

export function shownOrder(order: Order): RunOrOrder {
  const { id, state, verdict, ...rest } = order;
  // What a due step waits for, such as the next window, changes while its state does not.
  const held = new Set(order.pause ? [] : listReachedSteps(order).filter((step) => step.state === "waiting"));
  return {
    id,
    state,
    document: { order: id, state, verdict, ...rest },
    // As of when it arrived: the times of its steps do not advance by themselves either.
    live: ({ wallMs, sinceMs, away, rows }, style) =>
      [
        renderOrder(order, wallMs - sinceMs, style, Math.max(3, Math.floor(rows / 3))),
        ...(away === "" ? [] : [away]),
      ].join("\n"),
    lines: (wallMs) =>
      (order.verb === "patch" ? listReachedSteps(order) : order.steps).map((step) => ({
        key: held.has(step) ? `${orderStepKey(step)} ${step.sentence}` : orderStepKey(step),
        text: renderOrderLine(order, step, wallMs),
      })),
    outcome: (liveIsShown, wallMs, style) =>
      liveIsShown && state !== "paused" ? null : renderOrder(order, wallMs, style),
    answer: (wallMs, style) => renderOrder(order, wallMs, style),
    explain: (wallMs, style) => renderOrder(order, wallMs, style),
  };
}
