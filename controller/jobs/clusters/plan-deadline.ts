/** Plans a job with a deadline, and forecasts whether it fits. Changes nothing. */

import { formatSteering } from "../../../shared/advice/format-request.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { encodeOptions } from "../../cluster/codec/stored-options.ts";
import { noObservations } from "../../cluster/observations/observation-reader.ts";
import { overridesOf } from "../../cluster/plan/checks/overrides.ts";
import { plan as createPlan } from "../../cluster/plan/create-plan.ts";
import { clusterState } from "../../cluster/plan/node-states.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import type { Plan } from "../../cluster/plan/plan-types.ts";
import { withRunOptions } from "../../cluster/plan/run-options.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { awaitWithin } from "../../runtime/await-within.ts";
import { needsAmong } from "../../runtime/planning/related-clusters.ts";
import { listReadable } from "../../store/cluster-registry.ts";
import { findRefusal } from "../../store/jobs/occupancy.ts";
import { type JobScope, omitPower } from "../../store/jobs/scope.ts";
import { describeRefusals, PLANNED_WITHIN_MS } from "../engine/begin-step.ts";
import type { JobContext } from "../engine/kind.ts";
import { digestPlan, type PlannedJob } from "../engine/planned-job.ts";
import type { Situation } from "../engine/policy.ts";
import { applyShortcuts } from "./deadline.ts";
import { describeForecast, estimateStop, forecastStop, needsShortcuts } from "./estimate-stop.ts";
import type { PlanSteps } from "./plan-clusters.ts";

/** Plans a job with a deadline. A cluster that is refused, occupied or slow to answer is reported, and does not block the others. */
export async function planWithin(context: JobContext, scope: JobScope, planSteps: PlanSteps): Promise<PlannedJob> {
  const { clusters, runs, planner, jobRegistry, realTime, readClusterRecord } = context;
  const { verb, options } = scope;
  const { withinMs = 0, set = {} } = options;
  const unattended = isUnattendedRequest(options);
  const names = listReadable(clusters, scope.clusters);
  const unread = scope.clusters.filter((name) => !names.includes(name));
  const known = names.map((name) => {
    const { cluster, definition } = clusters.get(name);
    return { definition, cluster: withRunOptions(cluster, definition, omitPower(options, cluster).set) };
  });
  const about = { needs: needsAmong(clusters.known), fixed: Object.keys(set) };
  const estimate = (stopped: readonly string[]) =>
    estimateStop(verb === "stop" ? known : [], (name) => runs.all(name), options.powerOff, { ...about, stopped });
  const blocked = new Map(unread.map((name) => [name, "its file or definition cannot be read; see muster status"]));
  const refusals = new Map<string, Plan["refused"]>();
  const assumed = estimate([]).clusters;

  const planned = await planSteps(context, { ...scope, clusters: names }, async (name, _verb, given, handled) => {
    const own = applyShortcuts(given, assumed[name], needsShortcuts(assumed[name], withinMs), unattended);
    const busy = findRefusal(jobRegistry, name, { job: null });
    // Nobody reads the plan of an unattended job, and each run is planned again in its turn.
    const planning = unattended || busy ? null : planner.plan(name, verb, own, handled);
    const live = planning && (await (names.length > 1 ? awaitWithin(planning, PLANNED_WITHIN_MS, realTime) : planning));
    if (live?.refused.length === 0) return live;
    if (live) refusals.set(name, live.refused);
    if (!unattended)
      blocked.set(name, live ? describeRefusals(live.refused) : (busy?.message ?? "its probes have not answered yet"));
    const { cluster, definition } = clusters.get(name);
    const fromFile = { cluster: withRunOptions(cluster, definition, own.set), definition, verb, options: own };
    const shown =
      live ??
      createPlan({
        ...fromFile,
        clusterRecord: readClusterRecord(name),
        readObservation: noObservations,
        probing: "none",
      });
    // The id depends only on the cluster file: the cluster's state may keep changing, which must not outdate the job's plan.
    return { ...shown, id: cluster.fileDigest.slice(0, 8), refused: [] };
  });

  const plans = new Map(planned.plans.map((plan) => [plan.cluster, plan]));
  const stopped = planned.plans.flatMap(({ cluster, nodes }) => (clusterState(nodes) === "stopped" ? cluster : []));
  const shown = Object.entries(assumed).filter(([name]) => !stopped.includes(name));
  const forecast = forecastStop(
    { ...estimate(stopped), clusters: Object.fromEntries(shown) },
    withinMs,
    [...blocked].map(([cluster, reason]) => ({ cluster, reason: describeDelay(runs.openOf(cluster), reason) })),
    (name, rule) => overridesOf({ overridden: plans.get(name)?.overridden ?? [] }).some((one) => one.rule === rule),
  );
  const silences = [...blocked.keys()].flatMap((name) => warnOfSilence(jobRegistry.readSituation(), scope, name));
  const isRefused = refusals.size === names.length;
  return {
    ...planned,
    id: digestPlan(planned.id, encodeOptions(options), forecast.shortcuts),
    plans: planned.plans.map((plan) =>
      isRefused ? { ...plan, refused: [...plan.refused, ...(refusals.get(plan.cluster) ?? [])] } : plan,
    ),
    warnings: [...(verb === "stop" && !isRefused ? describeForecast(forecast) : []), ...silences, ...planned.warnings],
    forecast,
    deadline: { clusters: Object.fromEntries(shown), unread },
  };
}

/**
 * Warns of the silent agents of a cluster that cannot begin now, whatever the reason for that is. It advises `--without`, which only a
 * request for one cluster accepts.
 */
function warnOfSilence(situation: Situation, { clusters, options }: JobScope, cluster: string): string[] {
  const nodes = listSilentNodes(situation, cluster, true).filter((node) => !options.without.includes(node));
  if (nodes.length === 0) return [];
  const how = clusters.length === 1 ? "add" : `take ${cluster} by itself, and add`;
  return [
    `Nothing happens to ${cluster} while the agent of ${listNames(nodes)} is silent. To go on without it, ${how} --without ${nodes.join(",")}.`,
  ];
}

function describeDelay(open: Run | null | undefined, reason: string): string {
  if (!open) return reason;
  const interruption = open.plan.verb === "stop" ? "" : " It is aborted at the last moment, and its commands go on.";
  return `${reason}.${interruption} To stop at once: ${formatSteering({ do: "abort", target: open.id })}`;
}

/**
 * Lists the nodes whose agents are silent, or none if all of them are. An agent that was never heard counts only with `includeUnheard`:
 * a new leader may not hear an agent before it has probed it, which may warrant a warning, but not that its node is left out.
 */
export function listSilentNodes(
  { clusters, findPresence, observeNode }: Situation,
  cluster: string,
  includeUnheard: boolean,
): string[] {
  const nodes = clusters.get(cluster)?.cluster.nodes ?? [];
  const isUnheard = (host: string): boolean =>
    findPresence(host) === "silent" || (includeUnheard && findPresence(host) === "never-seen");
  // After a boot, an agent may answer calls before its first heartbeat has arrived.
  const silent = nodes.filter(({ name, host }) => isUnheard(host) && observeNode(cluster, name) !== "running");
  return silent.length < nodes.length ? silent.map(({ name }) => name) : [];
}
