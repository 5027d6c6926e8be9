/** Validates operator requests for an order, and returns the event to record. */

import { MusterError } from "../../shared/errors.ts";
import { accountFor } from "./deadline/account.ts";
import { nameRun, type RunOfStep, stepNow } from "./decide-order.ts";
import { summarizePatch } from "./hosts/patch-progress.ts";
import type { Order } from "./order.ts";
import { nameStep, type OrderEventBody } from "./order-events.ts";
import { isPowerStep, mayCutPower } from "./power/power-account.ts";

export type OperatorOrderRequest =
  | { readonly do: "pause"; readonly who: string; readonly reason: string }
  | { readonly do: "resume"; readonly who: string }
  | { readonly do: "skip" | "hard-off"; readonly who: string; readonly cluster: string; readonly reason: string }
  | { readonly do: "abort"; readonly who: string; readonly reason: string };

/** Null if there is nothing to do. Throws wrong-run-state, not-found. */
export function validateOrderRequest(
  order: Order,
  request: OperatorOrderRequest,
  runOf: RunOfStep,
): OrderEventBody | null {
  if (order.life.is === "ended") throw new MusterError("wrong-run-state", `${order.id} has ended: ${order.life.how}`);
  switch (request.do) {
    case "pause": {
      if (order.life.is === "paused") return null;
      const reason = `${request.who} asked for it${request.reason === "" ? "" : `: ${request.reason}`}`;
      return { type: "order-paused", rule: "asked", reason, step: null, who: request.who, said: request.reason };
    }
    case "resume":
      return order.life.is === "running"
        ? null
        : { type: "order-resumed", who: request.who, anew: broken(order, runOf) };
    case "skip":
      return {
        type: "order-skipped",
        who: request.who,
        ...(order.verb === "patch"
          ? skipHost(order, request.cluster, runOf)
          : { step: skippable(order, request.cluster, runOf) }),
        reason: request.reason,
      };
    case "hard-off": {
      const { cluster: host, who, reason } = request;
      const step = order.steps.findIndex((one) => one.verb === "power-off" && one.host === host);
      if (step < 0) throw new MusterError("not-found", `${order.id} powers off no host ${host}`);
      if (mayCutPower(order, step)) return { type: "hard-off-asked", step, who, reason };
      throw new MusterError(
        "wrong-run-state",
        `the power of ${host} is cut only in a pause of ${order.id}, if the host has a power device, its nodes were seen stopped, and its shutdown has not ended`,
      );
    }
    case "abort":
      return { type: "order-ended", how: "aborted", verdict: aborted(order, request, runOf) };
  }
}

const broken = (order: Order, runOf: RunOfStep): string[] =>
  order.steps.flatMap((_, i) => {
    const now = stepNow(order, runOf, i);
    return now.is === "broken" ? [now.run.id] : [];
  });

/** The cluster's first step that is neither done nor in progress. */
function skippable(order: Order, cluster: string, runOf: RunOfStep): number {
  // Whoever waits for a drain takes its end as leave to reboot.
  if (order.verb === "drain")
    throw new MusterError("wrong-run-state", `a drain cannot leave a cluster running: resume or abort ${order.id}`);
  const its = order.steps.flatMap((step, i) => ((isPowerStep(step) ? step.host : step.cluster) === cluster ? [i] : []));
  if (its.length === 0) throw new MusterError("not-found", `${order.id} has no step of ${cluster}`);
  const next = its.find((i) => {
    const { is } = stepNow(order, runOf, i);
    return is === "ahead" || is === "broken" || (is === "open" && isPowerStep(order.steps[i]));
  });
  if (next === undefined)
    throw new MusterError("wrong-run-state", `${order.id} has no step of ${cluster} left to skip`);
  return next;
}

/**
 * A host that was not begun is left alone. One that is drained is returned without further commands, unless one of them
 * may still be running, or only its return is left: then it stays drained.
 */
function skipHost(order: Order, host: string, runOf: RunOfStep): { step: number; also: number[] } {
  const its = order.steps.flatMap((step, i) =>
    step.host === host ? [{ ...step, i, is: stepNow(order, runOf, i).is }] : [],
  );
  if (its.length === 0) throw new MusterError("not-found", `${order.id} patches no host ${host}`);
  const open = its.filter(({ is, cluster }) => is === "open" && cluster === "");
  if (open.length > 0 && (order.life.is !== "paused" || its[0]?.unit !== host))
    throw new MusterError(
      "wrong-run-state",
      `${nameStep(open[0])} has no result yet: wait for it, or abort ${order.id}`,
    );
  const left = its.filter(({ is }) => is === "ahead" || is === "broken");
  const work = left.filter(({ verb }) => verb !== "return");
  const isBegun = its.some(({ is, i }) => is !== "ahead" || order.repeatedFor?.includes(i));
  const [step, ...also] = (isBegun && open.length === 0 && work.length > 0 ? work : [...open, ...left]).map(
    ({ i }) => i,
  );
  if (step === undefined) throw new MusterError("wrong-run-state", `${order.id} has no step of ${host} left to skip`);
  // An outage without a host to patch is not begun.
  const rest = order.steps.flatMap((one, i) =>
    one.unit === its[0]?.unit && one.host !== host && !order.skipped.has(i) ? [i] : [],
  );
  const isPointless = !isBegun && rest.every((i) => !order.steps[i]?.host && stepNow(order, runOf, i).is === "ahead");
  return { step, also: isPointless ? [...also, ...rest] : also };
}

function aborted(
  order: Order,
  { who, reason }: Extract<OperatorOrderRequest, { do: "abort" }>,
  runOf: RunOfStep,
): string {
  const now = order.steps.map((step, i) => ({ step, now: stepNow(order, runOf, i) }));
  const ahead = now.flatMap(({ step, now: { is } }) => (is === "ahead" ? [nameStep(step)] : []));
  const open = now.flatMap(({ now: step }, i) => (step.is === "open" ? [nameRun(order, i, step.run)] : []));
  const by = `Aborted by ${who}${reason === "" ? "" : ` (${reason})`}`;
  if (order.deadline)
    return `${by}. ${
      accountFor(
        order,
        now.map((one) => one.now),
      ).text
    }`;
  const goes = open.length > 0 ? `; still running: ${open.join(", ")}` : "";
  const left =
    order.verb === "patch"
      ? summarizePatch(
          order,
          now.map((one) => one.now),
        )
      : `not begun: ${ahead.join(", ") || "nothing"}`;
  return `${by}; ${left}${goes}`;
}
