/**
 * The current state of one cluster for display: its nodes by the newest observations, its open run, and one word for
 * all of it.
 */

import type { ObservationStore, ReceivedObservation } from "../../cluster/observations/observation-store.ts";
import { type ClusterSnapshot, type ClusterState, clusterState } from "../../cluster/plan/node-states.ts";
import { currentPhase, type Run } from "../../cluster/run/model/run.ts";
import type { AutostartStatus } from "../../health/autostart-status.ts";
import { type CurrentNode, isOnItsWayUp, type Starting } from "../../health/cluster-view.ts";
import type { RunRecord } from "../../runtime/run-requests.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";
import { findAgeMs } from "../nodes/node-entry.ts";
import { getNodeTable, takeSnapshot } from "../nodes/node-table.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

export interface CurrentCluster {
  readonly known: KnownCluster;
  readonly snapshot: ClusterSnapshot;
  readonly nodes: readonly CurrentNode[];
  /** By node: those that were seen starting, and have not been up since. */
  readonly starting: ReadonlyMap<string, Starting>;
  /** How long two nodes have been seen to take writes apart from each other. Null if they are not. */
  readonly rivalsForMs: number | null;
  readonly leader: string | null;
  /** The open run. */
  readonly open: RunRecord | null;
  readonly state: ClusterState;
  /** Null if the cluster has none. */
  readonly autostart: AutostartStatus | null;
}

export function currentCluster(orchestrator: OrchestratorApi, known: KnownCluster): CurrentCluster {
  const { cluster } = known;
  const open = orchestrator.openRuns(cluster.name)[0] ?? null;
  const time = orchestrator.now();
  const snapshot = takeSnapshot(orchestrator, known, time);
  const { entries, starting, rivalsSince, leader } = getNodeTable(orchestrator).read(known);
  const nodes = entries.map((entry) => ({ ...entry.state, ageMs: findAgeMs(entry, time) }));
  const isStarting =
    starting.size > 0 && nodes.every((one) => one.isNow === "up" || isOnItsWayUp(starting.get(one.node)));
  const state = open ? underway(open.run, nodes) : isStarting ? "starting" : clusterState(nodes);
  const rivalsForMs = rivalsSince === undefined ? null : time - rivalsSince;
  return {
    known,
    snapshot,
    nodes,
    starting,
    rivalsForMs,
    leader,
    open,
    state,
    autostart: orchestrator.autostart.describe(cluster.name),
  };
}

/** Milliseconds since the newest observation of a node, however old. Null if there was none since this controller started to listen. */
export type LastSeen = (cluster: string, node: string) => number | null;

/** Goes through all observations once, when the first node is asked about: usually none is. */
export function lastSeenMs({ observations }: ObservationStore, now: number): LastSeen {
  let newest: Map<string, number> | null = null;
  return (cluster, node) => {
    newest ??= newestByNode(observations.values());
    const receivedAt = newest.get(`${cluster}/${node}`);
    return receivedAt === undefined ? null : now - receivedAt;
  };
}

function newestByNode(all: Iterable<ReceivedObservation>): Map<string, number> {
  const newest = new Map<string, number>();
  for (const { observation, receivedAt, retained } of all) {
    const key = `${observation.cluster}/${observation.node}`;
    if (!retained) newest.set(key, Math.max(newest.get(key) ?? receivedAt, receivedAt));
  }
  return newest;
}

function underway(run: Run, nodes: readonly CurrentNode[]): ClusterState {
  const part = (currentPhase(run)?.phase ?? run.phases.at(-1))?.plan.part;
  switch (part) {
    case "start":
      return "starting";
    case "stop":
      return "stopping";
    case "roll":
      return nodes.length > 1 && clusterState(nodes) === "stopped" ? "stopped" : "rolling";
    case undefined:
      return "unknown";
  }
}
