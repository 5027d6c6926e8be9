/** Plans an order with a deadline. A cluster that is refused, occupied or slow to answer is reported, and refuses no other. */
import { hash } from "node:crypto";
import type { Clock } from "../../../shared/clock.ts";
import { noObservations } from "../../observations/observation-reader.ts";
import { applyShortcuts } from "../../orders/deadline/deadline.ts";
import { estimateStop, needsShortcuts } from "../../orders/deadline/estimate.ts";
import { describeForecast, forecastStop } from "../../orders/deadline/forecast.ts";
import type { OrderScope } from "../../orders/hosts/host-scope.ts";
import { overridesOf } from "../../plan/checks/overrides.ts";
import { clusterState } from "../../plan/cluster-state.ts";
import { plan as createPlan } from "../../plan/create-plan.ts";
import type { Facts, Plan, PlanOptions } from "../../plan/plan-types.ts";
import { withRunOptions } from "../../plan/run-options.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { refusedFor } from "../execution/begin-step.ts";
import { needsAmong } from "../planning/dependency-check.ts";
import type { Occupancy } from "../planning/occupancy.ts";
import type { PlannedOrder } from "../planning/order-planner.ts";
import type { Planner } from "../planning/planner.ts";
import type { RunRegistry } from "../run-registry.ts";

/** A probe may hang for minutes. The other clusters wait so long for it. Real time. */
export const PLANNED_WITHIN_MS = 15_000;

interface PlanWithinDependencies {
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly planner: Planner;
  readonly occupancy: Occupancy;
  readonly facts: (cluster: string) => Facts;
  readonly technical: Clock;
}

type PlanCluster = (cluster: string, verb: string, options: PlanOptions, handled: ReadonlySet<string>) => Promise<Plan>;
export type PlanSteps = (clusters: readonly string[], planCluster: PlanCluster) => Promise<PlannedOrder>;

export async function planWithin(
  dependencies: PlanWithinDependencies,
  scope: OrderScope,
  planSteps: PlanSteps,
): Promise<PlannedOrder> {
  const { clusters, runs, planner, occupancy, technical, facts } = dependencies;
  const { verb, options } = scope;
  const { withinMs = 0, unattended, set = {} } = options;
  const names = listReadable(clusters, scope.clusters);
  const unread = scope.clusters.filter((name) => !names.includes(name));
  const known = names.map((name) => {
    const { cluster, definition } = clusters.get(name);
    return { definition, cluster: withRunOptions(cluster, definition, set) };
  });
  const about = { needs: needsAmong(clusters.known), fixed: Object.keys(set) };
  const estimate = (stopped: readonly string[]) =>
    estimateStop(verb === "stop" ? known : [], (name) => runs.all(name), options.powerOff, { ...about, stopped });
  const held = new Map(unread.map((name) => [name, "its file or definition cannot be read; see muster status"]));
  const refusals = new Map<string, Plan["refused"]>();
  const assumed = estimate([]).clusters;

  const planned = await planSteps(names, async (name, _verb, given, handled) => {
    const own = applyShortcuts(given, assumed[name], needsShortcuts(assumed[name], withinMs));
    const busy = occupancy.findRefusal(name, { order: null });
    // Nobody reads the plan of an unattended order, and each run is planned again in its turn.
    const planning = unattended || busy ? null : planner.plan(name, verb, own, handled);
    const live =
      planning && (await (names.length > 1 ? awaitWithin(planning, PLANNED_WITHIN_MS, technical) : planning));
    if (live?.refused.length === 0) return live;
    if (live) refusals.set(name, live.refused);
    if (!unattended) held.set(name, live ? refusedFor(live) : (busy?.message ?? "its probes have not answered yet"));
    const { cluster, definition } = clusters.get(name);
    const fromFile = { cluster: withRunOptions(cluster, definition, own.set), definition, verb, options: own };
    const shown =
      live ?? createPlan({ ...fromFile, facts: facts(name), readObservation: noObservations, probing: "none" });
    // Its state may keep changing, which must not outdate the order.
    return { ...shown, id: cluster.fileDigest.slice(0, 8), refused: [] };
  });

  const plans = new Map(planned.plans.map((plan) => [plan.cluster, plan]));
  const stopped = planned.plans.flatMap(({ cluster, nodes }) => (clusterState(nodes) === "stopped" ? cluster : []));
  const shown = Object.entries(assumed).filter(([name]) => !stopped.includes(name));
  const forecast = forecastStop(
    { ...estimate(stopped), clusters: Object.fromEntries(shown) },
    withinMs,
    [...held].map(([cluster, reason]) => ({ cluster, reason })),
    (name, rule) => overridesOf({ overridden: plans.get(name)?.overridden ?? [] }).some((one) => one.rule === rule),
  );
  const isRefused = refusals.size === names.length;
  return {
    ...planned,
    id: hash("sha256", JSON.stringify([planned.id, options, forecast.shortcuts])).slice(0, 8),
    plans: planned.plans.map((plan) =>
      isRefused ? { ...plan, refused: [...plan.refused, ...(refusals.get(plan.cluster) ?? [])] } : plan,
    ),
    warnings: [...(verb === "stop" && !isRefused ? describeForecast(forecast) : []), ...planned.warnings],
    forecast,
    deadline: { clusters: Object.fromEntries(shown), unread },
  };
}

/** Without the clusters that cannot be read, unless no other is left. */
export function listReadable(
  clusters: Pick<ClusterRegistry, "known" | "listUnusable">,
  names: readonly string[],
): readonly string[] {
  const unusable = clusters.listUnusable().map(({ cluster }) => cluster);
  const readable = [...new Set(names)].filter((name) => clusters.known.has(name) || !unusable.includes(name));
  return readable.length > 0 ? readable : names;
}

/** Null if the work takes longer. It goes on. */
export async function awaitWithin<T>(work: Promise<T>, ms: number, clock: Pick<Clock, "sleep">): Promise<T | null> {
  const ended = new AbortController();
  try {
    return await Promise.race([work, clock.sleep(ms, ended.signal).then(() => null)]);
  } finally {
    ended.abort();
  }
}
