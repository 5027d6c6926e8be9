/**
 * The orders of the folded state: the open ones, and a bounded memory of those that have ended. Whatever else is asked about an old order is
 * read from its log. Pure.
 */

import { LIMITS } from "../../../shared/limits.ts";
import type { RunOutline } from "../../cluster/run/earlier/run-outline.ts";
import { judgeEnding } from "../../cluster/run/model/evolve-changes.ts";
import type { FactEvent } from "../../cluster/run/model/facts.ts";
import type { Outage } from "../ups-state.ts";
import { isByUps } from "./occupancy.ts";
import { evolveOrder, type Order, recordRun } from "./order.ts";
import type { OrderEvent } from "./order-events.ts";
import { learnFromOrder, type PastOrders, readOrderNumber } from "./past-orders.ts";

/** So many orders are listed, of the fleet or of a cluster, and so many ended ones are kept whole. */
export const ORDERS_REMEMBERED = 50;
/** Fewer are kept if they have more steps than this together: a patch has five for each host. */
const STEPS_REMEMBERED = 10_000;
/** A request is recognised by its key for so many orders with a key: a drain and a return of every host of the largest order. */
export const KEYS_REMEMBERED = 2 * LIMITS.hostsPerOrder;

export interface StoredOrders extends PastOrders {
  /** In the order of their creation. */
  readonly open: Map<string, Order>;
  /** In the order of their ends. */
  readonly ended: Map<string, Order>;
  /** The highest number of an order that is no longer kept. */
  forgotten: number;
  /** The numbers of the newest orders, highest first: of the fleet, and by cluster. */
  newest: readonly number[];
  readonly newestOf: Map<string, readonly number[]>;
  /** By the key of its request: the id of an order. */
  readonly keys: Map<string, string>;
  /** By order: runs that are stored before it. NATS may lose events, which are then written again by their time. */
  readonly earlyRuns: Map<string, readonly RunOutline[]>;
}

export const emptyOrders = (): StoredOrders => ({
  open: new Map(),
  ended: new Map(),
  forgotten: 0,
  newest: [],
  newestOf: new Map(),
  keys: new Map(),
  earlyRuns: new Map(),
  samples: new Map(),
  hosts: new Map(),
  switches: new Map(),
});

export const findOrder = ({ open, ended }: StoredOrders, id: string): Order | undefined =>
  open.get(id) ?? ended.get(id);

/** Returns whether the order has ended with this event. */
export function applyOrderEvent(orders: StoredOrders, id: string, event: OrderEvent): boolean {
  const before = findOrder(orders, id) ?? null;
  const order = (orders.earlyRuns.get(id) ?? []).reduce(recordRun, evolveOrder(before, event));
  orders.earlyRuns.delete(id);
  if (!before) indexOrder(orders, order);
  keepOrder(orders, order);
  if (event.type !== "order-ended" || before?.life.is === "ended") return false;
  learnFromOrder(orders, order);
  return true;
}

/** Call it whenever the life of a run has changed. */
export function applyRunChange(orders: StoredOrders, run: RunOutline): void {
  const { id = "" } = run.order ?? {};
  const order = findOrder(orders, id);
  if (order) keepOrder(orders, recordRun(order, run));
  else if (readOrderNumber(id) > orders.forgotten) orders.earlyRuns.set(id, [...(orders.earlyRuns.get(id) ?? []), run]);
}

/** The result of a host's command that outlived its order. A resume must know whether it has succeeded. */
export function settleOrderCommand(
  orders: StoredOrders,
  { id, ended, atMs }: Extract<FactEvent, { type: "command-settled" }>,
): void {
  const order = orders.ended.get(id.split("/")[0] ?? "");
  const step = order?.steps.find(({ work }) => work?.id === id);
  if (!order || !step) return;
  const how = judgeEnding(ended) === "done" ? "done" : "failed";
  const verdict = `it ${how === "done" ? "succeeded" : "failed"} after the end of the order`;
  const event = { type: "host-command-ended", step: step.index, id, ended, tail: [], how, verdict, atMs } as const;
  keepOrder(orders, { ...evolveOrder(order, event), lastAtMs: order.lastAtMs });
}

function keepOrder({ open, ended }: StoredOrders, order: Order): void {
  const [right, wrong] = order.life.is === "ended" ? [ended, open] : [open, ended];
  right.set(order.id, order);
  wrong.delete(order.id);
}

function indexOrder(orders: StoredOrders, { id, key, clusters }: Order): void {
  const add = (numbers: readonly number[] = []) =>
    [readOrderNumber(id), ...numbers].sort((a, b) => b - a).slice(0, ORDERS_REMEMBERED);
  orders.newest = add(orders.newest);
  for (const cluster of clusters) orders.newestOf.set(cluster, add(orders.newestOf.get(cluster)));
  if (key !== undefined) orders.keys.set(key, id);
  if (orders.keys.size > KEYS_REMEMBERED) orders.keys.delete(orders.keys.keys().next().value ?? "");
}

/**
 * Returns the ids of the orders that are forgotten now. The newest order stays, because the next one names the hash of its last event; and so
 * does the one that has just ended. `outage`: the UPS decides by the orders that it has made for it.
 */
export function forgetOldOrders(orders: StoredOrders, outage: Outage | null, inUse: ReadonlySet<Order>): string[] {
  const forgotten: string[] = [];
  let steps = 0;
  for (const [age, order] of [...orders.ended.values()].reverse().entries()) {
    steps += order.steps.length;
    const number = readOrderNumber(order.id);
    const isNeeded =
      age === 0 || number === orders.newest[0] || (outage && isByUps(order) && number > outage.afterOrder);
    if (isNeeded || inUse.has(order) || (age < ORDERS_REMEMBERED && steps <= STEPS_REMEMBERED)) continue;
    orders.ended.delete(order.id);
    orders.forgotten = Math.max(orders.forgotten, number);
    forgotten.push(order.id);
  }
  return forgotten;
}
