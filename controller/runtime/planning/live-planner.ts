/** Plans a cluster from live observations: asks every agent to run all probes, and uses only the results. */

import { systemClock } from "../../../shared/clock.ts";
import { type Cluster, isLarge } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { AvailableDefinitions } from "../../../shared/products/available-definitions.ts";
import { visitInSlices } from "../../../shared/slices.ts";
import { readVerb, type Verb } from "../../../shared/verbs.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import { resolveBinding } from "../../cluster/observations/bindings.ts";
import { ROLL_CALL_PROBE } from "../../cluster/observations/node-evaluation.ts";
import type { ObservationReader } from "../../cluster/observations/observation-reader.ts";
import { latestObservations } from "../../cluster/observations/observation-store.ts";
import { listComparable } from "../../cluster/plan/bindings/binding-by-copies.ts";
import { checksBoot, listNeedsProbes } from "../../cluster/plan/checks/boot-checks.ts";
import { listIdentityProbes } from "../../cluster/plan/checks/identity.ts";
import { listCheckProbes, listChecks } from "../../cluster/plan/checks/stop-checks.ts";
import { measures, withTrend } from "../../cluster/plan/checks/trend.ts";
import { listRivalWriters, mayIgnoreRivals } from "../../cluster/plan/checks/two-leaders.ts";
import { plan } from "../../cluster/plan/create-plan.ts";
import { listPendingProbes, type PendingProbe, refusePending } from "../../cluster/plan/intrusive-probes.ts";
import {
  type ClusterSnapshot,
  evaluateState,
  goalOf,
  nodeStateNow,
  readStateForStop,
} from "../../cluster/plan/node-states.ts";
import { findRebootedNodes, readStepOrigin, skipsStartChecks } from "../../cluster/plan/origin.ts";
import { partsOf } from "../../cluster/plan/phases/phases.ts";
import type { ClusterRecord, Plan, PlannedNode, PlanOptions, PlanRequest } from "../../cluster/plan/plan-types.ts";
import { probesOf } from "../../cluster/plan/required-probes.ts";
import { resolveRollout } from "../../cluster/plan/rollout/rollout.ts";
import { mayChangeNodes } from "../../cluster/plan/unfinished/changed-nodes.ts";
import { listTrials } from "../../cluster/plan/unfinished/unfinished.ts";
import { listWayBackVerbs } from "../../cluster/plan/way-back/evaluate-way-back.ts";
import { FOR_START, type ProbeMode, USUAL } from "../agents/probe-scheduler.ts";
import type { JobThread } from "../thread/job-thread.ts";
import { observeProxies } from "./observe-proxies.ts";
import { type ProbeAllDependencies, probeAll } from "./probe-all.ts";

/** Interval between two probes of listings that disagree. Real time. */
const AGAIN_MS = 1_000;
/**
 * Time between the two measurements that show whether a refused value is falling: short enough for a waiting reader,
 * long enough to see megabytes move. Real time.
 */
const TREND_MS = 5_000;
/** How long a plan waits for intrusive probes: with one more round of probes, less than a client waits. Real time. */
const INTRUSIVE_WITHIN_MS = 40_000;

export interface LivePlannerDependencies extends ProbeAllDependencies {
  /** For the definitions of proxies. */
  readonly held?: AvailableDefinitions;
  /** Makes the plans of large clusters. */
  readonly thread?: JobThread | undefined;
  /** Gives the age of recorded bindings, for display. */
  readonly wall?: () => number;
  /** Observations with this token or a later one serve as the first round of a plan. */
  readonly shownWatermark?: number | undefined;
}

/** A node that is left out is not probed, unless a start or an outage is refused without it and it is stopped: its copy may show that it is not needed. */
export async function livePlan(
  dependencies: LivePlannerDependencies,
  cluster: Cluster,
  definition: Definition,
  verb: Verb,
  clusterRecord: ClusterRecord,
  options: PlanOptions,
): Promise<Plan> {
  const beganReally = (dependencies.realTime ?? systemClock).now();
  const planWithout = (unprobed: readonly string[]): Promise<Plan> =>
    probeAndPlan(dependencies, { cluster, definition, verb, clusterRecord, options }, unprobed, beganReally);
  const first = await planWithout(options.without);
  const comparable = listComparable(cluster, definition, verb, options).filter(
    ({ host }) => agentPresence(dependencies.observations, host, dependencies.now()).is !== "silent",
  );
  if (first.refused.length === 0 || comparable.length === 0) return first;
  // A stop compares no copies, so an outage without its last leader would only be refused at its start.
  if (verb === "stop" && Object.values(clusterRecord.bindings).some(({ node }) => options.without.includes(node)))
    return first;
  const seen = await liveNodes(
    dependencies,
    cluster,
    definition,
    clusterRecord,
    comparable.map(({ host }) => host),
  );
  const stopped = seen.flatMap(({ node, isNow }) => (isNow === "stopped" ? node : []));
  return stopped.length === 0 ? first : await planWithout(options.without.filter((node) => !stopped.includes(node)));
}

/** A node that is left out may be so because its probes hang. It is observed by what its agent reports unasked. */
function readReported(
  { observations, now }: LivePlannerDependencies,
  known: Omit<ClusterSnapshot, "readObservation">,
  unprobed: readonly string[],
): PlannedNode[] {
  const { cluster, definition } = known;
  const snapshot = { ...known, readObservation: latestObservations(observations, cluster.name, now(), definition) };
  return cluster.nodes
    .filter(({ name }) => unprobed.includes(name))
    .map((node) => ({ ...nodeStateNow(snapshot, node), isNow: readStateForStop(snapshot, node) }));
}

async function probeAndPlan(
  dependencies: LivePlannerDependencies,
  {
    cluster,
    definition,
    verb,
    clusterRecord,
    options,
  }: Pick<PlanRequest, "cluster" | "definition" | "verb" | "clusterRecord" | "options">,
  unprobed: readonly string[],
  beganReally: number,
): Promise<Plan> {
  const { now, signal, thread, realTime = systemClock } = dependencies;
  const began = now();
  const makePlan = (request: PlanRequest): Plan | Promise<Plan> =>
    thread && isLarge(cluster) ? thread.plan(request) : plan(request);
  let mode = USUAL;
  const probe = (watermark?: number) =>
    probeForPlan(
      dependencies,
      cluster,
      definition,
      clusterRecord,
      { ...options, verb, without: unprobed },
      mode,
      watermark,
    );
  const wallMs = dependencies.wall?.();
  const about = { cluster, definition, verb, clusterRecord, options, ...(wallMs === undefined ? {} : { wallMs }) };
  const observing = cluster.proxies && observeProxies(dependencies, cluster, verb, options);
  for (let watermark = dependencies.shownWatermark; ; watermark = undefined) {
    const readObservation = await probe(watermark);
    const proxies = observing ? await observing : [];
    const reported = readReported(dependencies, { cluster, definition, baseline: clusterRecord.baseline }, unprobed);
    const made = (read: ObservationReader) =>
      makePlan({ ...about, proxies, reported, readObservation: read, probing: "live" });
    const snapshot = { cluster, definition, readObservation, baseline: clusterRecord.baseline };
    const awaited = listAwaited(snapshot, verb, unprobed);
    if (awaited.length > 0) {
      // Any other refusal would advise on copies that are only about to be read.
      if (signal.aborted || (mode === FOR_START && realTime.now() - beganReally >= INTRUSIVE_WITHIN_MS))
        return { ...(await made(readObservation)), refused: awaited.map(refusePending) };
      if (mode !== FOR_START) {
        mode = FOR_START;
        continue;
      }
    } else if (signal.aborted || now() - began >= planDeadlines(snapshot, verb, options)) {
      const probedMs = now();
      const first = await made(readObservation);
      if (!measures(first) || signal.aborted) return first;
      await realTime.sleep(TREND_MS, signal).catch(() => undefined);
      const again = await probe();
      const apartMs = now() - probedMs;
      return withTrend(first, await made(again), apartMs);
    }
    await realTime.sleep(AGAIN_MS);
  }
}

/** Only a start waits for intrusive probes. While a node is up, the others join it, and none needs to be started. */
function listAwaited(snapshot: ClusterSnapshot, verb: Verb, without: readonly string[]): PendingProbe[] {
  const { cluster, definition, readObservation } = snapshot;
  const pending = listPendingProbes(cluster, definition, readObservation, without);
  if (pending.length === 0 || !partsOf(definition, verb).includes("start")) return [];
  const serves = cluster.nodes.some((node) => nodeStateNow(snapshot, node).isNow === "up");
  return pending.filter(({ running }) => running || !serves);
}

export interface LiveNode extends PlannedNode {
  /** It is not even known whether it runs. Of other unknown nodes only the health is. */
  readonly isUnseen: boolean;
}

/** The current state of every node, or of those on `hosts`, from new observations, without a plan. */
export async function liveNodes(
  dependencies: LivePlannerDependencies,
  cluster: Cluster,
  definition: Definition,
  clusterRecord: ClusterRecord,
  hosts?: readonly string[],
  /** A node counts as up if this condition holds. */
  upWhen: string | null = null,
): Promise<LiveNode[]> {
  const { nodes = [], others = [] } = Object.groupBy(cluster.nodes, ({ host }) =>
    !hosts || hosts.includes(host) ? "nodes" : "others",
  );
  const without = others.map(({ name }) => name);
  const readObservation = await probeForPlan(dependencies, cluster, definition, clusterRecord, {
    without,
    verb: readVerb(""),
  });
  const snapshot = { cluster, definition, readObservation, baseline: clusterRecord.baseline };
  const states: LiveNode[] = [];
  await visitInSlices(dependencies.realTime ?? systemClock, nodes, (node) => {
    const seen = nodeStateNow(snapshot, node);
    const isUnseen = seen.isNow === "unknown" && readStateForStop(snapshot, node) === "unknown";
    const state = { ...seen, isUnseen };
    states.push(evaluateState(snapshot, node, upWhen).verdict.holds === "yes" ? { ...state, isNow: "up" } : state);
  });
  return states;
}

/** How long disagreeing listings, or two nodes that take writes, may need to agree, in the clock's milliseconds. They are probed again until then. */
function planDeadlines(snapshot: ClusterSnapshot, verb: Verb, options: PlanOptions): number {
  const { cluster, definition, readObservation } = snapshot;
  const hasRivals = !mayIgnoreRivals(verb, options) && listRivalWriters(snapshot).length > 0;
  if (hasRivals) return definition.writers?.overlap ?? 0;
  const names = partsOf(definition, verb).length > 0 ? Object.entries(definition.bindings) : [];
  const disagreed = names.filter(
    ([name]) => resolveBinding(cluster, definition, name, readObservation).is === "disagreed",
  );
  return Math.max(0, ...disagreed.map(([, { disagreesFor }]) => disagreesFor));
}

/** With the roll call, and without waiting for the listings of a stopped node: a listing hangs when its store is down. */
export async function probeForPlan(
  dependencies: LivePlannerDependencies,
  cluster: Cluster,
  definition: Definition,
  clusterRecord: ClusterRecord,
  { without, verb, ...options }: Pick<PlanOptions, "without"> & Partial<PlanOptions> & { readonly verb: Verb },
  mode: ProbeMode = USUAL,
  watermark?: number,
): Promise<ObservationReader> {
  const { baseline } = clusterRecord;
  const trials = listTrials({ cluster, clusterRecord });
  const listings = Object.values(definition.bindings).map((binding) => binding.probe);
  // A volume that hangs must not block a stop with a deadline.
  const isSkipped = (probe: string) =>
    verb === "stop" && skipsStartChecks(options) && "needs" in (definition.probes[probe] ?? {});
  const verbs: Verb[] = verb === "restart" && resolveRollout(cluster, options, trials).canary ? [verb, "roll"] : [verb];
  const evaluated = [...verbs, ...listWayBackVerbs(verb, options)];
  const isWanted = (probe: string) =>
    !isSkipped(probe) && (definition.probes[probe]?.verbs?.some((one) => evaluated.includes(readVerb(one))) ?? true);
  const checks = verbs.flatMap((one) => listChecks({ cluster, definition, verb: one, options }));
  const mayBoot = (findRebootedNodes(options) || readStepOrigin(options)?.warnsOfBoot) && checksBoot({ verb, options });
  const leftOut = new Set(without);
  const { read } = await probeAll(dependencies, cluster, definition, {
    mode,
    watermark,
    nodes: cluster.nodes.filter((node) => !leftOut.has(node.name)),
    listProbes: (node) => {
      const ofChecks = [
        ...listCheckProbes(definition, node, checks),
        ...(mayChangeNodes(options) && !skipsStartChecks(options) ? listIdentityProbes(definition, node) : []),
        ...(mayBoot ? listNeedsProbes(definition, node) : []),
      ];
      return [
        ...probesOf(definition, node).filter((probe) => isWanted(probe) || ofChecks.includes(probe)),
        ROLL_CALL_PROBE,
      ];
    },
    isEnough: (node, missing, readObservation) =>
      missing.every((probe) => listings.includes(probe)) &&
      evaluateState({ cluster, definition, readObservation, baseline }, node, goalOf(definition, "stop")).verdict
        .holds === "yes",
  });
  return read;
}
