/** Plans a cluster from live observations: asks every agent to run all probes, and uses only the results. */
import { type Clock, systemClock } from "../../../shared/clock.ts";
import type { Cluster, ClusterNode } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import {
  FOR_START,
  type ProbeMode,
  type ProbeScheduler,
  RUN_HEARTBEAT_MS,
  USUAL,
} from "../../agents/probe-scheduler.ts";
import { resolveBinding } from "../../observations/bindings.ts";
import { ROLL_CALL_PROBE } from "../../observations/node-evaluation.ts";
import { hasEnded, type ObservationReader } from "../../observations/observation-reader.ts";
import { freshObservations, type ObservationStore } from "../../observations/observation-store.ts";
import { measures, withTrend } from "../../plan/checks/trend.ts";
import { plan } from "../../plan/create-plan.ts";
import { listPendingProbes, type PendingProbe, refusePending } from "../../plan/intrusive-probes.ts";
import { type ClusterSnapshot, evaluateState, goalOf, nodeStateNow } from "../../plan/node-states.ts";
import { partsOf } from "../../plan/phases/phases.ts";
import type { Facts, Plan, PlannedNode, PlanOptions } from "../../plan/plan-types.ts";
import { probesOf } from "../../plan/required-probes.ts";

/**
 * Longer than the deadline of most probes. Without an answer by then, the plan treats the reading as unknown.
 * Real time.
 */
export const PLAN_WITHIN_MS = 20_000;
/** The same where a periodic probe may take longer than that. With INTRUSIVE_WITHIN_MS, less than a client waits. */
const SLOW_PLAN_WITHIN_MS = 45_000;
/** How long a host may refuse the call before its readings count as unknown. Real time. */
const SILENT_WITHIN_MS = 3_000;
/** How often to check whether all agents have answered. Observations arrive within a few milliseconds of each other. */
const POLL_MS = 10;
/** Interval between two probes of listings that disagree. Real time. */
const AGAIN_MS = 1_000;
/**
 * Time between the two measurements that show whether a refused value is falling: short enough for a waiting reader,
 * long enough to see megabytes move. Real time.
 */
const TREND_MS = 5_000;
/** How long a plan waits for intrusive probes: with one more round of probes, less than a client waits. Real time. */
const INTRUSIVE_WITHIN_MS = 40_000;
/** No age limit: a plan uses only observations made for it, and the slowest may take long. */
const PLAN_FRESH_MS = Number.POSITIVE_INFINITY;

export interface PlannerDependencies {
  readonly probeScheduler: ProbeScheduler;
  readonly observations: ObservationStore;
  readonly now: () => number;
  readonly nextToken: () => number;
  readonly signal: AbortSignal;
  /** Real time, even in a rehearsal. The system clock, unless a simulation replaces it. */
  readonly technical?: Clock;
  /** Gives the age of recorded bindings, for display. */
  readonly wall?: () => number;
}

export async function livePlan(
  dependencies: PlannerDependencies,
  cluster: Cluster,
  definition: Definition,
  verb: string,
  facts: Facts,
  options: PlanOptions,
): Promise<Plan> {
  const { now, signal, technical = systemClock } = dependencies;
  const began = now();
  const beganReally = technical.now();
  let mode = USUAL;
  const probeAll = () => probeAllNodes(dependencies, cluster, definition, facts, options, mode);
  const wallMs = dependencies.wall?.();
  const about = { cluster, definition, verb, facts, options, ...(wallMs === undefined ? {} : { wallMs }) };
  const made = (readObservation: ObservationReader) => plan({ ...about, readObservation, probing: "live" });
  for (;;) {
    const readObservation = await probeAll();
    const awaited = listAwaited({ cluster, definition, readObservation, baseline: facts.baseline }, verb, options);
    if (awaited.length > 0) {
      // Any other refusal would advise on copies that are only about to be read.
      if (signal.aborted || (mode === FOR_START && technical.now() - beganReally >= INTRUSIVE_WITHIN_MS))
        return { ...made(readObservation), refused: awaited.map(refusePending) };
      mode = FOR_START;
    } else if (signal.aborted || now() - began >= planDeadlines(cluster, definition, verb, readObservation)) {
      const first = made(readObservation);
      if (!measures(first) || signal.aborted) return first;
      const probedMs = now();
      await technical.sleep(TREND_MS, signal).catch(() => undefined);
      return withTrend(first, made(await probeAll()), now() - probedMs);
    }
    await technical.sleep(AGAIN_MS);
  }
}

/** Only a start waits for intrusive probes. While a node is up, the others join it, and none needs to be started. */
function listAwaited(snapshot: ClusterSnapshot, verb: string, { without }: PlanOptions): PendingProbe[] {
  const { cluster, definition, readObservation } = snapshot;
  const pending = listPendingProbes(cluster, definition, readObservation, without);
  if (pending.length === 0 || !partsOf(definition, verb).includes("start")) return [];
  const serves = cluster.nodes.some((node) => nodeStateNow(snapshot, node).isNow === "up");
  return pending.filter(({ running }) => running || !serves);
}

/** The current state of every node, from new observations, without a plan. */
export async function liveNodes(
  dependencies: PlannerDependencies,
  cluster: Cluster,
  definition: Definition,
  facts: Facts,
): Promise<PlannedNode[]> {
  const readObservation = await probeAllNodes(dependencies, cluster, definition, facts, {
    overrides: [],
    without: [],
    leader: null,
  });
  return cluster.nodes.map((node) =>
    nodeStateNow({ cluster, definition, readObservation, baseline: facts.baseline }, node),
  );
}

/** How long disagreeing listings may need to agree, in the clock's milliseconds. They are probed again until then. */
function planDeadlines(
  cluster: Cluster,
  definition: Definition,
  verb: string,
  readObservation: ObservationReader,
): number {
  const names = partsOf(definition, verb).length > 0 ? Object.entries(definition.bindings) : [];
  const disagreed = names.filter(
    ([name]) => resolveBinding(cluster, definition, name, readObservation).is === "disagreed",
  );
  return Math.max(0, ...disagreed.map(([, { disagreesFor }]) => disagreesFor));
}

/** Asks every agent to run all probes. Waits until all have answered or are not going to. */
async function probeAllNodes(
  { probeScheduler, observations, now, nextToken, signal, technical = systemClock }: PlannerDependencies,
  cluster: Cluster,
  definition: Definition,
  facts: Facts,
  options: PlanOptions,
  mode: ProbeMode = USUAL,
): Promise<ObservationReader> {
  const floor = nextToken();
  const nodes = cluster.nodes.filter((node) => !options.without.includes(node.name));
  const wanted = nodes.map((node) => ({
    node: node.name,
    probes: [...probesOf(definition, node), ROLL_CALL_PROBE],
    floor,
  }));
  const readObservation = () =>
    freshObservations(observations, cluster.name, {
      floor,
      maxAgeMs: PLAN_FRESH_MS,
      now: now(),
      digest: definition.digest,
    });
  const began = technical.now();
  probeScheduler.request(cluster, definition, wanted, RUN_HEARTBEAT_MS, mode);
  const unanswered = (among: readonly ClusterNode[]) => {
    const read = readObservation();
    return among.filter((node) => !answered(cluster, definition, node, read, facts));
  };
  const isSlow = Object.values(definition.probes).some(
    ({ beats, within }) => beats !== false && within > PLAN_WITHIN_MS,
  );
  const withinMs = isSlow ? SLOW_PLAN_WITHIN_MS : PLAN_WITHIN_MS;
  let missing: readonly ClusterNode[] = nodes;
  while (!signal.aborted) {
    const waitedMs = technical.now() - began;
    missing = unanswered(missing);
    // An agent that has restarted meanwhile says nothing about its earlier answer.
    if (missing.length === 0) missing = unanswered(nodes);
    const silent = missing.every((node) => probeScheduler.silent.has(node.host));
    if (missing.length === 0 || waitedMs > withinMs || (silent && waitedMs > SILENT_WITHIN_MS)) break;
    await technical.sleep(POLL_MS);
  }
  return readObservation();
}

/** Whether every probe has answered. A stopped node needs no listings, because they add nothing. */
function answered(
  cluster: Cluster,
  definition: Definition,
  node: ClusterNode,
  readObservation: ObservationReader,
  facts: Facts,
): boolean {
  const isAnswered = (probe: string) => hasEnded(readObservation(node.name, probe));
  if (!isAnswered(ROLL_CALL_PROBE)) return false;
  const probes = probesOf(definition, node);
  if (probes.every(isAnswered)) return true;
  // A listing hangs when its store is down, which is normal for a stopped cluster. All other probes still say something
  // about a stopped node.
  const listings = Object.values(definition.bindings).map((binding) => binding.probe);
  if (!probes.filter((probe) => !listings.includes(probe)).every(isAnswered)) return false;
  const snapshot = { cluster, definition, readObservation, baseline: facts.baseline };
  return evaluateState(snapshot, node, goalOf(definition, "stop")).verdict.holds === "yes";
}
