/** Has agents probe their nodes outside runs: at every heartbeat, and at once when somebody asks. */

import type { Clock } from "../../shared/clock.ts";
import { listNodesOn } from "../../shared/cluster/cluster.ts";
import { visitInSlices } from "../../shared/slices.ts";
import { agentPresence } from "../cluster/observations/agent-presence.ts";
import { ROLL_CALL_PROBE } from "../cluster/observations/node-evaluation.ts";
import type { ObservationStore } from "../cluster/observations/observation-store.ts";
import { observationKey } from "../cluster/observations/observation-store.ts";
import { probesOf } from "../cluster/plan/required-probes.ts";
import type { ClusterRegistry, KnownCluster } from "../store/cluster-registry.ts";
import type { Agents } from "./agents/agents.ts";
import { nodeMessage } from "./agents/node-message.ts";
import { IDLE_HEARTBEAT_MS, type ProbeScheduler, ROUTINE, RUN_HEARTBEAT_MS } from "./agents/probe-scheduler.ts";
import { requestInSlices } from "./agents/request-in-slices.ts";
import type { Leadership } from "./leadership.ts";
import type { RunRegistry } from "./run-registry.ts";

export interface NodeAssignmentDependencies {
  readonly leadership: Leadership;
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly probeScheduler: ProbeScheduler;
  /** Real time, even in a rehearsal. */
  readonly realTime: Clock;
}

export interface Assignment {
  /** Assigns only the nodes on this host. Default: all nodes of the cluster. */
  readonly host?: string;
  /** The probes to run immediately. Default: all but the probes that are limited to certain verbs. */
  readonly probes?: readonly string[];
}

/** Tells the agents of a cluster which nodes to probe at each heartbeat. Does nothing before this controller leads. */
export function assignNodes(
  { leadership: { lease }, clusters, runs, probeScheduler, realTime }: NodeAssignmentDependencies,
  name: string,
  { host, probes }: Assignment = {},
): void {
  const known = clusters.known.get(name);
  if (!lease || !known) return;
  const { cluster, definition } = known;
  const watermark = lease.nextToken();
  const nodes = host === undefined ? cluster.nodes : listNodesOn(cluster, host);
  const now = probes ?? Object.keys(definition.probes).filter((probe) => !definition.probes[probe]?.verbs);
  const wanted = nodes.map((node) => ({ node: node.name, probes: now, watermark }));
  if (runs.openOf(name)) void requestInSlices(realTime, probeScheduler, cluster, definition, wanted, RUN_HEARTBEAT_MS);
  else void requestInSlices(realTime, probeScheduler, cluster, definition, wanted, IDLE_HEARTBEAT_MS, ROUTINE);
}

/**
 * Returns a function to call after each heartbeat, which repeats an assignment that has seemed lost for an idle heartbeat interval. An
 * assignment may be lost, or be overtaken by the last request of a run. The agent would then keep probing by an old file or definition.
 */
export function repeatLostAssignments(
  dependencies: NodeAssignmentDependencies & { readonly observations: ObservationStore },
): (host: string) => void {
  const { leadership, clusters, runs, probeScheduler, observations, realTime } = dependencies;
  const lostSinceMs = new Map<string, number>();
  const isLost = (name: string, host: string): boolean => {
    const known = clusters.known.get(name);
    if (!known || runs.openOf(name)) return false;
    const usesOtherDefinition = listNodesOn(known.cluster, host).some((node) => {
      const digest = observations.observations.get(observationKey(name, node.name, ROLL_CALL_PROBE))?.observation
        .digest;
      return digest && digest !== known.definition.digest;
    });
    return usesOtherDefinition || probeScheduler.silent.has(host);
  };
  return (host) => {
    const lost = leadership.mayIssue() ? clusters.listOn(host).filter((name) => isLost(name, host)) : [];
    const sinceMs = lostSinceMs.get(host) ?? realTime.now();
    const isDue = realTime.now() - sinceMs >= IDLE_HEARTBEAT_MS;
    if (lost.length === 0 || isDue) lostSinceMs.delete(host);
    else lostSinceMs.set(host, sinceMs);
    if (isDue) for (const name of lost) assignNodes(dependencies, name, { host, probes: [ROLL_CALL_PROBE] });
  };
}

/** What `assignNodesOnRestart` needs from the orchestrator. */
interface Assigner {
  listClustersOn(host: string): readonly string[];
  assignNodes(cluster: string, assignment: Assignment): void;
  reviewDefinitions(host: string): void;
}

/**
 * Returns a function to call after each heartbeat, which says whether the agent has restarted. It assigns the agent its nodes after a
 * restart, because agents do not keep tokens, and when its clusters use another definition.
 */
export function assignNodesOnRestart(orchestrator: Assigner): (host: string, start: string) => boolean {
  const lives = new Map<string, string>();
  return (host, start) => {
    orchestrator.reviewDefinitions(host);
    if (lives.get(host) === start) return false;
    lives.set(host, start);
    for (const name of orchestrator.listClustersOn(host)) orchestrator.assignNodes(name, { host });
    return true;
  };
}

/** Observations younger than this are shown without probing again. */
export const FRESH_MS = 5_000;
/** The least time between two refreshes of a cluster, however many callers insist on new results. */
const FORCED_EVERY_MS = 500;
/** How long a refresh waits for answers, in real time, because a person is waiting. Slower answers are shown at the next request. */
const ANSWERS_WITHIN_MS = 2_000;
const POLL_MS = 10;

export interface NodeRefresherDependencies {
  readonly leadership: Pick<Leadership, "mayIssue">;
  readonly clusters: Pick<ClusterRegistry, "known">;
  readonly runs: Pick<RunRegistry, "openOf">;
  readonly agents: Pick<Agents, "probe">;
  readonly observations: ObservationStore;
  readonly clock: Clock;
  /** Real time, even in a rehearsal. */
  readonly realTime: Clock;
  readonly signal: AbortSignal;
}

/**
 * Has the nodes of a cluster probed again for somebody who looks at it. It probes only as a heartbeat would: nothing runs on a host that
 * was taken down, and the heartbeats stay as they are.
 */
export class NodeRefresher {
  readonly #dependencies: NodeRefresherDependencies;
  /** The newest refresh of each cluster. Callers who look at the same time wait for the same answers. */
  readonly #newest = new Map<string, { readonly atMs: number; readonly answered: Promise<void> }>();

  constructor(dependencies: NodeRefresherDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Probes the cluster, and returns when the answers are there, or after two seconds. Does nothing during a run, which probes for itself,
   * or on a standby, because only the leader may call agents.
   */
  async refresh(name: string, isForced = false): Promise<void> {
    const { leadership, clusters, runs, realTime } = this.#dependencies;
    const known = clusters.known.get(name);
    if (!known || !leadership.mayIssue() || runs.openOf(name)) return;
    const before = this.#newest.get(name);
    if (before && realTime.now() - before.atMs < (isForced ? FORCED_EVERY_MS : FRESH_MS)) return await before.answered;
    const answered = this.#probe(known, isForced ? -1 : FRESH_MS);
    this.#newest.set(name, { atMs: realTime.now(), answered });
    await answered;
  }

  async #probe({ cluster, definition }: KnownCluster, freshMs: number): Promise<void> {
    const { agents, observations, clock, realTime, signal } = this.#dependencies;
    const began = clock.now();
    const receivedAt = (key: string) => observations.observations.get(key)?.receivedAt ?? Number.NEGATIVE_INFINITY;
    const missing = new Set<string>();
    await visitInSlices(realTime, cluster.nodes, (node) => {
      const beating = probesOf(definition, node).filter((probe) => definition.probes[probe]?.beats !== false);
      const keys = [...beating, ROLL_CALL_PROBE]
        .map((probe) => observationKey(cluster.name, node.name, probe))
        .filter((key) => observations.observations.has(key));
      const isHeard = agentPresence(observations, node.host, began).is === "present";
      if (!isHeard || keys.every((key) => began - receivedAt(key) <= freshMs)) return;
      const looks = [{ node: nodeMessage(cluster, definition, node), probes: [] }];
      for (const key of keys) missing.add(key);
      // A host that does not answer is shown with what is known of it.
      agents.probe(node.host, { token: 0, looks, beatMs: 0, raw: false, once: false, light: true }).catch(() => {
        for (const key of keys) missing.delete(key);
      });
    });
    const until = realTime.now() + ANSWERS_WITHIN_MS;
    while (missing.size > 0 && realTime.now() < until && !signal.aborted) {
      await realTime.sleep(POLL_MS, signal).catch(() => {});
      for (const key of missing) if (receivedAt(key) >= began) missing.delete(key);
    }
  }
}
