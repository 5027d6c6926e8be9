/** Records how a cluster stands before a job that may hurt it, and finds what it has lost since. Pure. */
import { type Cluster, type ClusterNode, findNode, listNodesOn } from "../../shared/cluster/cluster.ts";
import { routeProbes } from "../../shared/definition/coordinator.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { isIntrusive } from "../../shared/state/intrusive-probe.ts";
import { resolveBinding } from "../cluster/observations/bindings.ts";
import { hasEnded, type ObservationReader } from "../cluster/observations/observation-reader.ts";
import type { Loss, NeighbourBaseline } from "../cluster/plan/neighbour-types.ts";
import { type ClusterSnapshot, goalOf, nodeStateNow } from "../cluster/plan/node-states.ts";
import type { ClusterRecord, PlannedNode } from "../cluster/plan/plan-types.ts";
import { probesOn } from "../cluster/plan/required-probes.ts";
import { listHostDrains } from "../cluster/plan/unfinished/unfinished.ts";
import type { Run } from "../cluster/run/model/run.ts";
import { truncateEvidence } from "../cluster/run/model/truncate-evidence.ts";
import { type DesiredState, readIntent } from "../store/desired-state/desired-state.ts";
import { evaluateServing, type Serving, type ServingNode } from "./availability.ts";

export interface Neighbour {
  readonly cluster: Cluster;
  readonly definition: Definition;
  readonly clusterRecord: ClusterRecord;
  readonly desiredState: DesiredState;
  readonly open: Run | null;
}

export interface NeighbourSight {
  /** The newest observations, of any age that the status accepts. */
  readonly readLatest: ObservationReader;
  /** The observations made after the job's last result. */
  readonly readFresh: ObservationReader;
  /** Whether the nodes on this host need fresh observations even while the newest show them up. */
  readonly isNear: (host: string) => boolean;
}

export interface NeighbourFindings {
  readonly losses: readonly Loss[];
  readonly probeRequests: readonly { readonly node: string; readonly probes: readonly string[] }[];
  /** Every probe that was needed has answered. */
  readonly isComplete: boolean;
}

/** Lists the probes that tell whether the node is up or stopped, and whether the cluster serves. */
export function listStateProbes(definition: Definition, node: ClusterNode): string[] {
  const serves = definition.health?.serves?.map(({ show }) => show) ?? [];
  const probes = [goalOf(definition, "start"), goalOf(definition, "stop"), ...serves].flatMap((name) => {
    const condition = definition.conditions[name ?? ""];
    return condition ? probesOn(definition, node, condition) : [];
  });
  return [...new Set(probes)].filter((probe) => !isIntrusive(definition.probes[probe]));
}

const takeSnapshot = ({ cluster, definition, clusterRecord }: Neighbour, read: ObservationReader): ClusterSnapshot => ({
  cluster,
  definition,
  readObservation: read,
  baseline: clusterRecord.baseline,
});

export function readServing(snapshot: ClusterSnapshot, nodes: readonly ServingNode[]): Serving {
  const { cluster, definition, readObservation } = snapshot;
  const bindings = Object.fromEntries(
    Object.keys(definition.bindings).map((name) => [name, resolveBinding(cluster, definition, name, readObservation)]),
  );
  return evaluateServing({ cluster, definition, snapshot, nodes, bindings, hostsOff: new Map() });
}

/**
 * Records which nodes are up and whether the cluster serves. Returns null if no node is up, so that the cluster has nothing to lose.
 * `jobId` is the job that the run is a step of, if any.
 */
export function recordBaseline(
  neighbour: Neighbour,
  read: ObservationReader,
  jobId: string | undefined,
): Pick<NeighbourBaseline, "cluster" | "up" | "serves"> | null {
  const { cluster, desiredState } = neighbour;
  const snapshot = takeSnapshot(neighbour, read);
  const nodes = cluster.nodes.map((node) => nodeStateNow(snapshot, node));
  if (nodes.every(({ isNow }) => isNow !== "up")) return null;
  const up = nodes.filter(
    ({ node, isNow }) => isNow === "up" || (jobId && readIntent(desiredState, node).stoppedBy === jobId),
  );
  return {
    cluster: cluster.name,
    up: up.map(({ node, host }) => ({ node, host })),
    serves: readServing(snapshot, nodes).is === "yes",
  };
}

/** Drops the nodes that some job, this one or another, has taken down or may take down at any moment. */
function omitMeantDown(neighbour: Neighbour, nodes: readonly ClusterNode[], baselineMs: number): ClusterNode[] {
  const { open } = neighbour;
  const drained = new Set(listHostDrains(neighbour).map(({ host }) => host));
  return nodes.filter(({ name, host }) => {
    const { desired, stoppedBy, who, sinceMs } = readIntent(neighbour.desiredState, name);
    if (desired === "down" || drained.has(host)) return false;
    // A paused run does nothing to the nodes that it has not touched.
    if (stoppedBy !== undefined) return open?.status.is === "paused" && open.id === stoppedBy && !open.issued.has(name);
    // Somebody has made the desired state unknown since the baseline, as a quiesce or a skip does.
    return !(desired === "unknown" && who !== "" && sinceMs >= baselineMs);
  });
}

export const isMeantDownWhole = (neighbour: Neighbour, baselineMs: number): boolean =>
  omitMeantDown(neighbour, neighbour.cluster.nodes, baselineMs).length === 0;

/** Finds the nodes that were up in the baseline. The cluster file may have been edited since, so a renamed node is found by its host. */
function findBaselineNodes(cluster: Cluster, { up }: NeighbourBaseline): ClusterNode[] {
  const found = up.flatMap(({ node, host }) => {
    const onHost = listNodesOn(cluster, host);
    const named = findNode(cluster, node);
    return named?.host === host ? named : onHost.length === 1 ? onHost : [];
  });
  return [...new Set(found)];
}

/** What the cluster lacks for the sole reason that nodes are stopped which are not expected to run, such as its only aggregator. */
function foreseeLack(
  neighbour: Neighbour,
  states: readonly PlannedNode[],
  expected: readonly ClusterNode[],
): string | undefined {
  const names = new Set(expected.map(({ name }) => name));
  const unseen = takeSnapshot(neighbour, () => ({ seen: false, why: "not-looked", reason: "" }));
  const serving = readServing(
    unseen,
    states.map((one) => (one.isNow === "stopped" && !names.has(one.node) ? one : { ...one, isNow: "unknown" })),
  );
  return serving.is === "no" ? serving.because : undefined;
}

export function findLosses(neighbour: Neighbour, before: NeighbourBaseline, sight: NeighbourSight): NeighbourFindings {
  const { cluster, definition, open } = neighbour;
  const expected = omitMeantDown(neighbour, findBaselineNodes(cluster, before), before.atMs);
  const latest = takeSnapshot(neighbour, sight.readLatest);
  // An older observation never counts against a node: it may have been started since.
  const probed = expected.filter((node) => sight.isNear(node.host) || nodeStateNow(latest, node).isNow !== "up");
  const names = new Set(probed.map(({ name }) => name));
  const snapshot = takeSnapshot(neighbour, (node, probe) =>
    (names.has(node) ? sight.readFresh : sight.readLatest)(node, probe),
  );
  const states = cluster.nodes.map((node) => nodeStateNow(snapshot, node));
  // While a run is at work in this cluster, the other nodes may follow a new leader, and the service may pause. That run watches both.
  const isBusy = open !== null && open.status.is !== "paused";
  const losses = states.flatMap(({ node, host, isNow, evidence }): Loss[] => {
    if (!names.has(node) || isNow === "up" || (isBusy && isNow !== "stopped" && isNow !== "unknown")) return [];
    const is = isNow === "stopped" || isNow === "unknown" ? isNow : "not-up";
    return [{ cluster: cluster.name, node, host, is, evidence: truncateEvidence([evidence]) }];
  });
  const serving = before.serves && !isBusy && expected.length > 0 ? readServing(snapshot, states) : null;
  if (serving?.is === "no" && serving.because !== foreseeLack(neighbour, states, expected))
    losses.push({ cluster: cluster.name, node: null, host: null, is: "not-serving", evidence: serving.because });
  const lost = new Set(losses.map(({ node }) => node));
  const stopped = new Set(losses.flatMap(({ node, is }) => (is === "stopped" ? node : [])));
  const wanted = probed.flatMap((node) =>
    routeProbes(neighbour, { node: node.name, probes: listStateProbes(definition, node) }).map((request) => ({
      ...request,
      // A stopped node's listing may never answer.
      missing: request.probes.filter(
        (probe) => !stopped.has(node.name) && !hasEnded(sight.readFresh(request.node, probe)),
      ),
      isRepeated: lost.has(node.name) || lost.has(null),
    })),
  );
  return {
    losses,
    probeRequests: wanted
      .map(({ node, probes, missing, isRepeated }) => ({ node, probes: isRepeated ? probes : missing }))
      .filter(({ probes }) => probes.length > 0),
    isComplete: wanted.every(({ missing }) => missing.length === 0),
  };
}
