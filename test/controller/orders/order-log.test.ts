/** The log of an order: requests of people, and its runs between them. */

import { expect, test } from "vitest";
import type { Order } from "../../../controller/orders/order.ts";
import { evolveOrder, recordRun } from "../../../controller/orders/order.ts";
import type { OrderEvent } from "../../../controller/orders/order-events.ts";
import { buildOrderLog } from "../../../controller/orders/order-history.ts";
import { outlineOf } from "../../../controller/run/earlier/run-outline.ts";
import { planned, runOf, WALL } from "../api/fake-orchestrator.ts";

test("an order's log has its people, their reasons and its runs in chronological order", () => {
  const steps = [{ cluster: "bi-prod", verb: "stop" as const, after: [] }];
  const options = { overrides: [], without: [], leader: null };
  const asked = { who: "ann", reason: "power", ticket: "CHG-1", onPause: "ask" as const };
  const events: OrderEvent[] = [
    { type: "order-created", atMs: WALL - 90_000, order: "order.1", verb: "stop", steps, options, ...asked },
    { type: "order-paused", atMs: WALL - 30_000, rule: "asked", reason: "", step: null, who: "bob", said: "a call" },
    { type: "order-ended", atMs: WALL, how: "done", verdict: "Done in order: stop bi-prod" },
  ];
  const run = { ...outlineOf(runOf(planned("stop"), [])), order: { id: "order.1", step: 0 } };
  const order = recordRun(events.reduce(evolveOrder, null) as Order, run);
  const told = buildOrderLog(order, events).map(({ who = "-", says }) => `${who} ${says}`);
  expect(told).toEqual([
    'ann asked for, in this order: stop bi-prod: "power", CHG-1',
    "- bi-prod.42 began: stop bi-prod",
    'bob paused the order: "a call"',
    "- Done in order: stop bi-prod",
  ]);
});
