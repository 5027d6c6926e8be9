/** Refuses a job that stops a node whose unit takes other nodes down with it, unless an earlier step has stopped those. Pure. */
import { refuseDependentUnits } from "../../cluster/plan/checks/dependent-units.ts";
import type { UnitDependency } from "../../cluster/plan/plan-types.ts";
import { isPlannedRun, type PlannedStep } from "../../store/jobs/job-events.ts";
import type { PlannedJob } from "./planned-job.ts";

export function evaluateUnitDependencies(planned: PlannedJob, overrides: readonly string[]): PlannedJob {
  if (planned.plans.every(({ unitDependencies }) => !unitDependencies)) return planned;
  const { steps } = planned;
  const byCluster = Map.groupBy(steps, ({ cluster }) => cluster);
  const plans = planned.plans.map(({ unitDependencies = [], ...plan }) => {
    const isUnprepared = (one: UnitDependency): boolean =>
      (byCluster.get(plan.cluster) ?? []).some(
        (step) =>
          step.verb !== "start" &&
          step.verb !== "return" &&
          actsOn(step, one.stoppedNode) &&
          !isStoppedBefore(steps, step, one),
      );
    return refuseDependentUnits(plan, unitDependencies.filter(isUnprepared), overrides);
  });
  return { ...planned, plans };
}

const actsOn = (step: PlannedStep, node: string): boolean =>
  isPlannedRun(step) && (!step.nodes?.length || step.nodes.includes(node));

/** Whether the last step for the dependent node, among those that this one waits for, leaves it stopped. */
function isStoppedBefore(steps: readonly PlannedStep[], step: PlannedStep, { cluster, node }: UnitDependency): boolean {
  const earlier = new Set(step.after);
  for (const index of earlier) {
    const one = steps[index];
    if (one?.cluster === cluster && actsOn(one, node)) return one.verb === "stop" || one.verb === "drain";
    // Other batches are not searched further, because each batch brings back the nodes that it has stopped.
    if (one && one.batch === step.batch) for (const next of one.after) earlier.add(next);
  }
  return false;
}
