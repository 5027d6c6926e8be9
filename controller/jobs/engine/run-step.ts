/** Begins a step that is a run. Before the first step of a unit, the whole unit is checked. */

import { bringsBack, leavesDown, restartsClusters } from "../../../shared/verbs.ts";
import { extendStepOrigin } from "../../cluster/plan/origin.ts";
import type { PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import type { RolloutMemory } from "../../cluster/plan/rollout/rollout-types.ts";
import { compareNewestFirst } from "../../cluster/run/earlier/run-outline.ts";
import type { RunStarter } from "../../runtime/execution/run-starter.ts";
import { hasBegun, waitsForWindows } from "../../store/jobs/occupancy.ts";
import { isRun, listRuns, type Order, pickSteps, type RunStep } from "../../store/jobs/order.ts";
import { addTaskJob } from "../../store/jobs/order-tasks.ts";
import { getKind } from "../../store/jobs/scope.ts";
import type { Attempt } from "./begin-step.ts";
import type { OrderContext, StartStepRun } from "./kind.ts";
import { refusePartialChange, refusePartialStart } from "./removed-nodes.ts";
import { listNewlyRunning } from "./windows.ts";

/** Throws run-open, in-order, and planning errors. */
export async function attemptRun(
  context: OrderContext,
  starter: Pick<RunStarter, "start">,
  order: Order,
  step: RunStep,
): Promise<Attempt> {
  const { checkUnit, start } = getKind(context.kinds, order).runSteps ?? {};
  const ofRemoved =
    step.verb === "start" ? refusePartialStart(context, order, step) : refusePartialChange(context, order, step);
  if (ofRemoved.length > 0) return { refused: ofRemoved };
  const afterWait = await recheckUnit(context, order, step);
  // A stop that is repeated in the middle of an outage finds hosts that the unit itself has drained.
  const isMidway = order.steps.some(({ unit, state, asks }) => unit === step.unit && state === "done" && !asks);
  const opensUnit = afterWait.length === 0 && step.opens && !isMidway;
  const ofUnit = opensUnit && checkUnit ? await checkUnit(context, order, step) : afterWait;
  if (ofUnit.length > 0) return { refused: ofUnit };
  const { id, who, reason, ticket, onPause } = order;
  const { cluster, verb, index } = step;
  const options = chooseOptions(context, order, step);
  const request = { cluster, verb, options, who, reason, ticket, onPause, pin: "", order: { id, step: index } };
  const startRun: StartStepRun = async (change = (same) => same) =>
    (await starter.start({ ...request, options: change(options) })).plan;
  return start ? await start(context, order, step, startRun) : { refused: (await startRun()).refused };
}

export function selectStepOptions({ kinds, clusters }: OrderContext, order: Order, step: RunStep): PlanOptions {
  const { cluster } = clusters.get(step.cluster);
  return addTaskJob(getKind(kinds, order).selectRunOptions(order, cluster, step.nodes), order, step, cluster);
}

/** What the order's last run of the cluster has passed on. A run of somebody else may have restarted the servers since. */
function recallTurns({ runs }: OrderContext, order: Order, cluster: string): RolloutMemory | undefined {
  const [last] = listRuns(order)
    .filter((run) => run.cluster === cluster && run.rollout)
    .sort(compareNewestFirst);
  if (!last?.rollout) return undefined;
  const [newest] = runs.all(cluster);
  return newest?.order?.id === order.id ? last.rollout : { ...last.rollout, instances: {} };
}

function chooseOptions(context: OrderContext, order: Order, step: RunStep): PlanOptions {
  const { kinds, clusters, orderRegistry } = context;
  const { cluster, overrides = [] } = step;
  let options = selectStepOptions(context, order, step);
  const earlierTurns = recallTurns(context, order, cluster);
  if (earlierTurns && !restartsClusters(order.verb)) options = extendStepOrigin(options, { earlierTurns });
  if (step.verb === "stop" && bringsBack(order.verb)) {
    // A stop that is repeated comes in the middle of the outage.
    const isRepeated = order.steps.some(({ unit, repeats }) => unit === step.unit && repeats > 0);
    options = extendStepOrigin(options, { outage: isRepeated ? "continues" : "begins" });
  }
  if (step.verb === "stop" && options.without.length > 0) {
    // In the middle of an outage nobody is asked. The start leaves such a node out again.
    const risen = listNewlyRunning(order, [clusters.get(cluster).cluster], orderRegistry.readSituation());
    options = { ...options, without: options.without.filter((node) => !risen.includes(node)) };
  }
  options = getKind(kinds, order).runSteps?.adaptOptions?.(context, order, step, options) ?? options;
  return { ...options, overrides: [...options.overrides, ...overrides] };
}

/** After a wait for a window, no cluster of a unit goes down if another one would be refused. */
async function recheckUnit(context: OrderContext, order: Order, { index }: RunStep): Promise<Refusal[]> {
  const unit = waitsForWindows(order) && order.units.find(({ steps }) => steps.includes(index));
  if (!unit || unit.steps.length === 1 || hasBegun(order, unit)) return [];
  const plans = pickSteps(order, unit.steps)
    .filter(isRun)
    // The drains of a patch are checked with its host.
    .filter((step) => (step.verb === "stop" || leavesDown(order.verb)) && step.state !== "skipped")
    .map((step) => {
      const { cluster, verb } = step;
      const options = selectStepOptions(context, order, step);
      return context.planner.plan(
        cluster,
        restartsClusters(order.verb) ? order.verb : verb,
        options,
        new Set(unit.clusters),
      );
    });
  return (await Promise.all(plans)).flatMap(({ refused }) => refused);
}
