/** What a person can do about an order that is paused, or has ended unfinished. */

import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { OrderInput as OrderMessage } from "../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { PauseInput } from "../../../shared/wire/generated/muster/controller/v1/Pause.ts";
import type { Choice } from "../../cluster/run/base/choice.ts";
import type { JobKind } from "../../jobs/engine/kind.ts";
import type { Order, OrderPause } from "../../store/jobs/order.ts";
import { getKind } from "../../store/jobs/scope.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { adviseAfterWork, adviseOnOrder } from "./next-steps.ts";

export function pauseView(kinds: readonly JobKind[], order: Order, pause: OrderPause): PauseInput {
  return {
    rule: pause.rule,
    reason: sanitize(pause.reason),
    sinceMs: pause.atMs,
    choices: listChoices(kinds, order, pause),
  };
}

function listChoices(kinds: readonly JobKind[], order: Order, pause: OrderPause): Choice[] {
  return getKind(kinds, order)
    .listChoices(order, pause)
    .map((one) => (pause.rule === "asked" && one.asks === "resume" ? { ...one, does: "resume" } : one));
}

/** For one order on a screen. Lists leave this out, because it makes plans. */
export function addOrderAdvice(
  orchestrator: OrchestratorApi,
  order: Order,
  shown: OrderMessage,
  wallMs: number,
): OrderMessage {
  const { life, clusters } = order;
  if (life.is === "ended") {
    const isLatest = (cluster: string): boolean =>
      orchestrator.orders.all().find((one) => one.clusters.includes(cluster))?.id === order.id;
    const own = life.how === "done" ? [] : clusters.filter(isLatest);
    const next = own
      .values()
      .map((cluster) => adviseAfterWork(orchestrator, cluster, wallMs))
      .find((steps) => steps.length > 0);
    return { ...shown, next: [...(next ?? [])] };
  }
  if (!shown.pause || life.is !== "paused") return shown;
  const choices = adviseOnOrder(orchestrator, order, listChoices(orchestrator.kinds, order, life), wallMs);
  return { ...shown, pause: { ...shown.pause, choices } };
}
