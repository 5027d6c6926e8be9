/** Repeats a drain whose nodes run again, because another run or a boot has started them. Pure. */
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { beganAfterResume, isRun, type Order, type RunStep } from "../../store/jobs/order.ts";
import type { OrderEventBody } from "../../store/jobs/order-events.ts";
import { append, type OrderEffect, pauseAt, type Situation } from "../engine/policy.ts";

/** Whatever starts a node more often than this before one step needs a person. */
export const MOST_REPEATS = 2;

/** `isGuarded`: whether a finished drain is checked here. */
export function repeatUndoneDrains(
  order: Order,
  { findLastRun, observeNode }: Situation,
  isGuarded: (step: RunStep) => boolean = () => true,
): OrderEffect[] {
  const drains = order.life.is === "running" ? order.steps.filter(isRun).filter((step) => step.verb === "drain") : [];
  const events = drains.flatMap((step): OrderEventBody | OrderEventBody[] => {
    const { state, cluster, nodes = [], work, index, repeats } = step;
    if (state !== "done" || !work || !isGuarded(step)) return [];
    const last = findLastRun(cluster);
    const other = last && last.order?.id !== order.id ? last : null;
    const isProofOld = other !== null || !beganAfterResume(work, order);
    const risen = nodes.filter((node) => {
      const seen = observeNode(cluster, node);
      return (other || !work.unverified?.includes(node)) && (isProofOld ? seen !== "stopped" : seen === "running");
    });
    if (risen.length === 0) return [];
    const reason = other
      ? `${other.id} may have started ${listed(risen)} since the drain`
      : `no longer seen stopped since the drain: ${listed(risen)}`;
    if (repeats < MOST_REPEATS) return { type: "order-repeated", step: index, anew: [work.id], reason };
    const why = `${reason}, although the drain was repeated. Make sure that nothing else starts nodes there, then resume`;
    return pauseAt(order, step, { rule: "cluster-changed", why });
  });
  const pause = events.find(({ type }) => type !== "order-repeated");
  return (pause ? [pause] : events).map(append);
}
