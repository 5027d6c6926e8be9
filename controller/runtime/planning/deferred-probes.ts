/**
 * Lets the plan of a start or a return go without the probes that it does not need. A server that runs while others are down may answer no
 * query. Such probes are not requested at all, because they would also fill the agent's queue.
 */

import { systemClock } from "../../../shared/clock.ts";
import { visitInSlices } from "../../../shared/slices.ts";
import { hasEnded, type ObservationReader } from "../../cluster/observations/observation-reader.ts";
import { latestObservations } from "../../cluster/observations/observation-store.ts";
import { type ClusterSnapshot, nodeStateNow } from "../../cluster/plan/node-states.ts";
import { issuesCommands } from "../../cluster/plan/phase-kinds.ts";
import type { Plan, PlannedNode, PlanRequest } from "../../cluster/plan/plan-types.ts";
import { probesOf } from "../../cluster/plan/required-probes.ts";
import { type StartRequest, sortStartProbes } from "../../cluster/plan/start-probes.ts";
import { readServing } from "../../health/neighbour-losses.ts";
import type { ProbeAllDependencies } from "./probe-all.ts";

export interface Deferral {
  readonly isDeferred: (node: string, probe: string) => boolean;
  /** Probes that describe a node are deferred too, because the cluster was last seen not to serve. */
  readonly assumesOutage: boolean;
}

/**
 * Chooses the probes to leave out of a plan's first round, or returns null if there are none. The newest observations may be old, so they only
 * decide what is asked first. A stopped node keeps all its probes, because they fail at once.
 */
export async function deferProbes(
  { observations, now, realTime = systemClock }: ProbeAllDependencies,
  request: StartRequest & Pick<PlanRequest, "cluster">,
): Promise<Deferral | null> {
  if (!isStarting(request)) return null;
  const { cluster, definition, clusterRecord } = request;
  const readObservation = latestObservations(observations, cluster.name, now(), definition);
  const latest = { cluster, definition, readObservation, baseline: clusterRecord.baseline };
  const nodes: PlannedNode[] = [];
  await visitInSlices(realTime, cluster.nodes, (node) => nodes.push(nodeStateNow(latest, node)));
  const mayRun = new Set(nodes.flatMap(({ node, isNow }) => (isNow === "stopped" ? [] : node)));
  if (mayRun.size === 0) return null;
  const isOutage = readServing(latest, nodes).is === "no";
  const uses = sortStartProbes(request);
  const assumesOutage = isOutage && uses.values().some((use) => use === "describes");
  const deferred = new Set(
    [...uses].flatMap(([probe, use]) => (use === "none" || (use === "describes" && assumesOutage) ? probe : [])),
  );
  if (deferred.size === 0) return null;
  return { isDeferred: (node, probe) => deferred.has(probe) && mayRun.has(node), assumesOutage };
}

/** Tells the probes that no start decides by. A wait before its plan can do without them. Undefined for other verbs. */
export function findNeedlessProbes(request: StartRequest): Deferral["isDeferred"] | undefined {
  if (!isStarting(request)) return undefined;
  const uses = sortStartProbes(request);
  return (_node, probe) => uses.get(probe) !== "decides";
}

const isStarting = ({ verb }: StartRequest): boolean => verb === "start" || verb === "return";

/** Gives a deferred probe its reason. It stays `stale`, which no condition or rule takes for an answer. */
export const explainDeferred =
  (read: ObservationReader, { isDeferred }: Deferral): ObservationReader =>
  (node, probe) => {
    const reading = read(node, probe);
    if (hasEnded(reading) || !isDeferred(node, probe)) return reading;
    return { seen: false, why: "stale", reason: `not asked (${probe}): this plan does not need it` };
  };

/**
 * Whether a plan that was made without the deferred probes stands. It does not if it has a refusal, even an overridden one, which may only
 * come from a missing result. Nor does it if new observations do not confirm the outage, or if it acts on a node that was only partly read.
 */
export function canDoWithout(deferral: Deferral | null, snapshot: ClusterSnapshot, plan: Plan): boolean {
  if (!deferral) return true;
  const { assumesOutage, isDeferred } = deferral;
  if (plan.refused.length > 0 || plan.overridden.length > 0) return false;
  if (!assumesOutage) return true;
  const acted = new Set(plan.phases.filter(issuesCommands).flatMap(({ nodes }) => nodes));
  // Only for these two states does a plan record a new baseline, with which the rules of the run then compare the node.
  const lacksBaseline = ({ node, roles, isNow }: PlannedNode): boolean =>
    acted.has(node) &&
    (isNow === "up" || isNow === "partial") &&
    probesOf(snapshot.definition, { roles }).some((probe) => isDeferred(node, probe));
  return !plan.nodes.some(lacksBaseline) && readServing(snapshot, plan.nodes).is === "no";
}
