/** What a patch checks when one of its runs begins. */
import type { Refusal } from "../../cluster/plan/plan-types.ts";
import type { Order, RunStep } from "../../store/jobs/order.ts";
import type { Attempt } from "../engine/begin-step.ts";
import type { OrderContext } from "../engine/kind.ts";
import { selectStepOptions } from "../engine/run-step.ts";
import { inspectHost } from "./inspect-host.ts";
import { repeatStops } from "./policy.ts";
import { ACTIONS_FOR } from "./sequence-patch.ts";

/** Nothing is stopped for a host that could not be patched, or drained only in part. */
export async function checkPatchUnit(context: OrderContext, order: Order, first: RunStep): Promise<Refusal[]> {
  const { agents, planner, orderRegistry } = context;

  const steps = order.steps.filter(
    ({ unit, state }) => unit === first.unit && state !== "skipped" && state !== "unneeded",
  );
  const checks = steps.map(async (step) => {
    if (step.verb === "patch")
      return (await inspectHost(agents, step.host, ACTIONS_FOR[order.options.reboot ?? "if-needed"])).refused;
    if (step.verb !== "drain" || step === first) return [];
    // The host that an earlier order has left drained returns before the next one goes down.
    if (order.options.resumes && step.host !== first.host) return [];
    const { cluster, verb } = step;
    orderRegistry.mustBeFree(cluster, { order: order.id });
    const options = selectStepOptions(context, order, step);
    // The order checks windows itself, and not for a drain that is repeated.
    return (await planner.plan(cluster, verb, { ...options, inWindow: true }, new Set(order.clusters))).refused;
  });
  return (await Promise.all(checks)).flat();
}

/** A package or a boot may have started a node during an outage. */
export function reviewPatchRefusals(order: Order, step: RunStep, refused: readonly Refusal[]): Attempt {
  const [first] = refused;
  if (first && step.verb === "stop" && order.steps.some(({ unit, repeats }) => unit === step.unit && repeats > 0)) {
    const message = `a node has started by itself (muster status ${step.cluster}), and the stop is refused: ${first.message}`;
    return { refused: [{ ...first, message, passesWhen: "that node was stopped by hand" }] };
  }
  const early = step.verb === "start" && refused.find(({ rule }) => rule === "out-of-order");
  const event = early && repeatStops(order, step, [step.cluster], early.message);
  return event ? { refused: [], event } : { refused };
}
