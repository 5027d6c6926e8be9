/** What a program may rely on after a run or an order. Pure. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { leavesDown, takesClusters } from "../../../shared/verbs.ts";
import { type PowerObstacle, SAFE_TO_POWER_OFF, warnOfObstacles } from "../../cluster/plan/hosts-down/host-power.ts";
import type { RunOutline } from "../../cluster/run/earlier/run-outline.ts";
import { evolveOrder, isRun, type Order } from "./order.ts";
import type { OrderEventBody } from "./order-events.ts";

export interface Result {
  readonly unverified: string[];
  readonly safeToPowerOff: boolean;
}

const isDone = ({ life }: Pick<Order | RunOutline, "life">): boolean => life.is === "ended" && life.how === "done";

const hasObstacles = ({ life }: Pick<Order | RunOutline, "life">): boolean =>
  life.is === "ended" && life.powerObstacles !== undefined;

/** A step of an order does not judge its hosts: the order does. */
export function judgeRunResult(
  run: Pick<RunOutline, "verb" | "life" | "unverified"> & Partial<Pick<RunOutline, "order">>,
): Result {
  const unverified = [...(run.unverified ?? [])];
  const isComplete = run.verb === "stop" && isDone(run) && unverified.length === 0;
  return { unverified, safeToPowerOff: isComplete && !run.order && !hasObstacles(run) };
}

/** The hosts that the verdict of a stop or drain is about. */
export function listOrderHosts(
  { options, clusters: names }: Order,
  fleet: readonly { readonly cluster: Cluster }[],
): string[] {
  const nodes = fleet.flatMap(({ cluster }) => (names.includes(cluster.name) ? cluster.nodes : []));
  return [...new Set(options.hosts?.length ? options.hosts : nodes.map(({ host }) => host))];
}

export type OrderEnd = Extract<OrderEventBody, { type: "order-ended" }>;

export function addPowerVerdict(order: Order, end: OrderEnd, powerObstacles: readonly PowerObstacle[]): OrderEnd {
  if (powerObstacles.length > 0)
    return { ...end, powerObstacles, verdict: `${end.verdict}. ${warnOfObstacles(powerObstacles)}` };
  const { safeToPowerOff } = judgeOrderResult(evolveOrder(order, { ...end, atMs: order.lastAtMs }), []);
  const saysSafe = safeToPowerOff && takesClusters(order.verb) && !order.options.powerOff;
  return saysSafe ? { ...end, verdict: `${end.verdict}. ${SAFE_TO_POWER_OFF}` } : end;
}

/** `clusters`: for the nodes of steps that got no run. */
export function judgeOrderResult(order: Order, clusters: readonly { readonly cluster: Cluster }[]): Result {
  if (order.life.is !== "ended") return { unverified: [], safeToPowerOff: false };
  const steps = order.steps.filter(isRun).filter(({ state }) => state !== "unneeded");
  const unverified = steps.flatMap(({ work, nodes, host, cluster: name }) => {
    if (work?.life.is === "ended") return work.unverified ?? [];
    const declared = clusters.find(({ cluster }) => cluster.name === name)?.cluster.nodes ?? [];
    return nodes ?? declared.flatMap((node) => (!host || node.host === host ? node.name : []));
  });
  const isComplete = isDone(order) && unverified.length === 0 && steps.every(({ state }) => state === "done");
  return {
    unverified: [...new Set(unverified)],
    safeToPowerOff: isComplete && leavesDown(order.verb) && !hasObstacles(order),
  };
}
