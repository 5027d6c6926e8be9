/** Plans a cluster from live observations: asks every agent to run its probes, and uses only the results. */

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
import { canDoWithout, type Deferral, deferProbes, explainDeferred, findNeedlessProbes } from "./deferred-probes.ts";
import { observeProxies } from "./observe-proxies.ts";
import { type ProbeAllDependencies, probeAll } from "./probe-all.ts";

/** Interval between two probes of listings that disagree. Real time. */
const PROBE_AGAIN_MS = 1_000;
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

/**
 * Probes the cluster and plans the verb. Nodes that the request leaves out are not probed at first. If a start or an
 * outage is then refused, it is planned again with probes of the left-out nodes that are stopped, because their copies
 * may show that they are not needed.
 */
export async function livePlan(
  dependencies: LivePlannerDependencies,
  cluster: Cluster,
  definition: Definition,
  verb: Verb,
  clusterRecord: ClusterRecord,
  options: PlanOptions,
): Promise<Plan> {
  const beganRealMs = (dependencies.realTime ?? systemClock).now();
  const planWithoutProbing = (unprobed: readonly string[]): Promise<Plan> =>
    probeAndPlan(dependencies, { cluster, definition, verb, clusterRecord, options }, unprobed, beganRealMs);
  const first = await planWithoutProbing(options.without);
  const comparable = listComparable(cluster, definition, verb, options).filter(
    ({ host }) => agentPresence(dependencies.observations, host, dependencies.now()).is !== "silent",
  );
  if (first.refused.length === 0 || comparable.length === 0) return first;
  // A stop compares no copies. If it leaves out the last known leader, the refusal stands: otherwise the outage would
  // be refused only at its start, when the cluster is already down.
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
  return stopped.length === 0
    ? first
    : await planWithoutProbing(options.without.filter((node) => !stopped.includes(node)));
}

/**
 * Reads the state of the unprobed nodes from what their agents report unasked. They are not probed because hanging
 * probes may be the reason why they were left out.
 */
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

/**
 * Probes in rounds until a plan can be made. Another round follows while intrusive probes have no result, or while
 * nodes disagree and still have time to agree.
 */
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
  beganRealMs: number,
): Promise<Plan> {
  const { now, signal, thread, realTime = systemClock } = dependencies;
  const began = now();
  const makePlan = (request: PlanRequest): Plan | Promise<Plan> =>
    thread && isLarge(cluster) ? thread.plan(request) : plan(request);
  let mode = USUAL;
  const known = { cluster, definition, baseline: clusterRecord.baseline };
  let deferral = await deferProbes(dependencies, { cluster, definition, verb, clusterRecord, options });
  const probe = async (watermark?: number): Promise<ObservationReader> => {
    const request = { ...options, verb, without: unprobed };
    const round = { mode, watermark, isDeferred: deferral?.isDeferred };
    const read = await probeForPlan(dependencies, cluster, definition, clusterRecord, request, round);
    return deferral ? explainDeferred(read, deferral) : read;
  };
  const wallMs = dependencies.wall?.();
  const about = { cluster, definition, verb, clusterRecord, options, ...(wallMs === undefined ? {} : { wallMs }) };
  const observing = cluster.proxies ? observeProxies(dependencies, cluster, verb, options) : [];
  const givesUp = (): boolean =>
    signal.aborted || (mode === FOR_START && realTime.now() - beganRealMs >= INTRUSIVE_WITHIN_MS);
  // Only the first round may reuse earlier observations.
  for (let reused = dependencies.shownWatermark; ; ) {
    const watermark: number = reused ?? dependencies.nextToken();
    reused = undefined;
    const readObservation = await probe(watermark);
    const proxies = await observing;
    const reported = readReported(dependencies, known, unprobed);
    const planFrom = (read: ObservationReader) =>
      makePlan({ ...about, proxies, reported, readObservation: read, probing: "live" });
    const snapshot = { ...known, readObservation };
    const awaited = listAwaitedProbes(snapshot, verb, unprobed);
    if (awaited.length > 0) {
      // The other refusals are dropped, because they would give advice about copies that have not been read yet.
      if (givesUp()) return { ...(await planFrom(readObservation)), refused: awaited.map(refusePending) };
      // Agents begin intrusive probes only when they are asked in this mode.
      if (mode !== FOR_START) {
        mode = FOR_START;
        continue;
      }
    } else if (signal.aborted || now() - began >= findTimeToAgreeMs(snapshot, verb, options)) {
      const probedMs = now();
      const first = await planFrom(readObservation);
      if (!canDoWithout(deferral, snapshot, first)) {
        // The next round keeps these answers, and adds the deferred ones.
        [deferral, reused] = [null, watermark];
        continue;
      }
      if (!measures(first) || signal.aborted) return first;
      // A refusal rests on a measured value. A second measurement shows whether that value is falling.
      await realTime.sleep(TREND_MS, signal).catch(() => undefined);
      const again = await probe();
      const apartMs = now() - probedMs;
      return withTrend(first, await planFrom(again), apartMs);
    }
    await realTime.sleep(PROBE_AGAIN_MS);
  }
}

/**
 * Lists the intrusive probes that the plan must wait for. Only a verb that starts nodes waits for any. While a node is
 * up, the others just join it, so only the probes that are already running are awaited.
 */
function listAwaitedProbes(snapshot: ClusterSnapshot, verb: Verb, without: readonly string[]): PendingProbe[] {
  const { cluster, definition, readObservation } = snapshot;
  const pending = listPendingProbes(cluster, definition, readObservation, without);
  if (pending.length === 0 || !partsOf(definition, verb).includes("start")) return [];
  const serves = cluster.nodes.some((node) => nodeStateNow(snapshot, node).isNow === "up");
  return pending.filter(({ running }) => running || !serves);
}

export interface LiveNode extends PlannedNode {
  /** It is not even known whether the node runs. An unknown node without this flag runs, but its health is unknown. */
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
  /** The plan that follows. The probes that it does not need are left out. */
  planned?: Pick<PlanRequest, "verb" | "options">,
): Promise<LiveNode[]> {
  const isDeferred = planned && findNeedlessProbes({ ...planned, definition, clusterRecord });
  const { nodes = [], others = [] } = Object.groupBy(cluster.nodes, ({ host }) =>
    !hosts || hosts.includes(host) ? "nodes" : "others",
  );
  const without = others.map(({ name }) => name);
  const readObservation = await probeForPlan(
    dependencies,
    cluster,
    definition,
    clusterRecord,
    { without, verb: readVerb("") },
    { isDeferred },
  );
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

/**
 * Returns how long to keep probing, in the clock's milliseconds, while two nodes take writes or the nodes disagree on
 * who holds a position such as leader. It is 0 if there is no such conflict.
 */
function findTimeToAgreeMs(snapshot: ClusterSnapshot, verb: Verb, options: PlanOptions): number {
  const { cluster, definition, readObservation } = snapshot;
  const hasRivals = !mayIgnoreRivals(verb, options) && listRivalWriters(snapshot).length > 0;
  if (hasRivals) return definition.writers?.overlap ?? 0;
  const bindings = partsOf(definition, verb).length > 0 ? Object.entries(definition.bindings) : [];
  const disagreed = bindings.filter(
    ([name]) => resolveBinding(cluster, definition, name, readObservation).is === "disagreed",
  );
  return Math.max(0, ...disagreed.map(([, { disagreesFor }]) => disagreesFor));
}

interface PlanRound {
  readonly mode?: ProbeMode;
  readonly watermark?: number | undefined;
  readonly isDeferred?: Deferral["isDeferred"] | undefined;
}

/**
 * Runs the roll call and the probes that a plan of this verb needs, on all nodes that are not left out. It does not
 * wait for the member listings of a stopped node, because a listing hangs when its store is down.
 */
export async function probeForPlan(
  dependencies: LivePlannerDependencies,
  cluster: Cluster,
  definition: Definition,
  clusterRecord: ClusterRecord,
  { without, verb, ...options }: Pick<PlanOptions, "without"> & Partial<PlanOptions> & { readonly verb: Verb },
  { mode = USUAL, watermark, isDeferred }: PlanRound = {},
): Promise<ObservationReader> {
  const { baseline } = clusterRecord;
  const trials = listTrials({ cluster, clusterRecord });
  const listings = Object.values(definition.bindings).map((binding) => binding.probe);
  // Probes of the kind "needs" check what the next start needs, such as volumes. They are skipped so that a hanging
  // volume cannot block a stop with a deadline.
  const isSkipped = (probe: string) =>
    verb === "stop" && skipsStartChecks(options) && "needs" in (definition.probes[probe] ?? {});
  // The canary of a restart takes a roll's turn, so the probes of a roll are needed too.
  const verbs: Verb[] = verb === "restart" && resolveRollout(cluster, options, trials).canary ? [verb, "roll"] : [verb];
  const evaluated = [...verbs, ...listWayBackVerbs(verb, options)];
  // A probe that names no verbs is wanted for all of them.
  const isForEvaluatedVerb = (probe: string) =>
    definition.probes[probe]?.verbs?.some((one) => evaluated.includes(readVerb(one))) ?? true;
  const isWanted = (probe: string) => !isSkipped(probe) && isForEvaluatedVerb(probe);
  const checks = verbs.flatMap((one) => listChecks({ cluster, definition, verb: one, options }));
  const checksNextBoot =
    (findRebootedNodes(options) || readStepOrigin(options)?.warnsOfBoot) && checksBoot({ verb, options });
  const leftOut = new Set(without);
  const { read } = await probeAll(dependencies, cluster, definition, {
    mode,
    watermark,
    nodes: cluster.nodes.filter((node) => !leftOut.has(node.name)),
    listProbes: (node) => {
      const ofChecks = [
        ...listCheckProbes(definition, node, checks),
        ...(mayChangeNodes(options) && !skipsStartChecks(options) ? listIdentityProbes(definition, node) : []),
        ...(checksNextBoot ? listNeedsProbes(definition, node) : []),
      ];
      return [
        ...probesOf(definition, node).filter(
          (probe) => (isWanted(probe) && !isDeferred?.(node.name, probe)) || ofChecks.includes(probe),
        ),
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
