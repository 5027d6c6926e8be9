/** Compares the record of holds with what the agents report, and decides whether each hold is still needed. Changes nothing. */

import { nameBootHold } from "../../../shared/boot-holds.ts";
import type { Clock } from "../../../shared/clock.ts";
import { type ClusterNode, findNode, nodeNamed } from "../../../shared/cluster/cluster.ts";
import { readNodeCommand } from "../../../shared/node-command.ts";
import { latestObservations, type ObservationStore } from "../../cluster/observations/observation-store.ts";
import { TWO_LEADERS } from "../../cluster/plan/checks/two-leaders.ts";
import { readStateForStop } from "../../cluster/plan/node-states.ts";
import type { ClusterRecord, PlannedNode } from "../../cluster/plan/plan-types.ts";
import { findHeldNode, type Hold, renameHold } from "../../cluster/plan/unfinished/holds.ts";
import { findRecordedNode, recordNode } from "../../cluster/plan/unfinished/rivalry.ts";
import { findRivalry, findStartBlocker, listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { readStartProgress, type StartProgress } from "../../cluster/run/tasks/start-progress.ts";
import type { ClusterRegistry, KnownCluster } from "../../store/cluster-registry.ts";
import type { StoredState } from "../../store/projection.ts";
import { findOpenRun } from "../run-registry.ts";

export interface HoldSources {
  readonly store: { readonly state: StoredState };
  readonly clusters: Pick<ClusterRegistry, "known" | "listOn">;
  readonly observations: ObservationStore;
  readonly readClusterRecord: (cluster: string) => ClusterRecord;
  readonly clock: Pick<Clock, "now">;
}

export interface HeldNode {
  readonly known: KnownCluster;
  readonly node: ClusterNode;
}

/** A hold that is on record, or that the last heartbeat of its host has reported. */
export interface FoundHold {
  readonly hold: Hold;
  /** The cluster of the held node, or else the cluster that the hold's id names. */
  readonly cluster: string;
  /** The held node. Undefined if no cluster file has a node in its place. */
  readonly owner: HeldNode | undefined;
  readonly isRecorded: boolean;
  readonly isReported: boolean;
  /** Whether the host reports the hold with all its files, under the hold's own id or under the present name of its node. */
  readonly isInForce: boolean;
}

/** `released` means that a start of the held node is under way. The hold is needed again if that start ends with the node stopped. */
export type HoldVerdict = "wanted" | "released" | "ended";

export function listHoldingHosts({ store, observations }: HoldSources): string[] {
  const hosts = new Set(store.state.holds.keys());
  for (const [host, { heartbeat }] of observations.agents) if (heartbeat.holds?.length > 0) hosts.add(host);
  return [...hosts];
}

export function listHoldsOn(sources: HoldSources, host: string): FoundHold[] {
  const recorded = sources.store.state.holds.get(host) ?? [];
  const { holds: reported = [], brokenHolds = [] } = sources.observations.agents.get(host)?.heartbeat ?? {};
  const unrecorded = reported.filter((id) => !recorded.some((hold) => hold.id === id));
  const isWhole = (id: string): boolean => reported.includes(id) && !brokenHolds.includes(id);
  return [...recorded, ...unrecorded.map((id) => describeHold(sources, host, id))].map((hold) => {
    const owner = findOwner(sources, hold);
    const cluster = owner?.known.cluster.name ?? readNodeCommand(hold.id).cluster;
    const isInForce =
      isWhole(hold.id) || (owner !== undefined && isWhole(renameHold(hold.id, cluster, owner.node.name)));
    const isRecorded = recorded.includes(hold);
    return { hold, cluster, owner, isRecorded, isReported: reported.includes(hold.id), isInForce };
  });
}

/**
 * Builds a hold from the id that an agent reports. Looks in an open run first, which keeps the node names of the file with which it began.
 */
function describeHold({ store, clusters }: HoldSources, host: string, id: string): Hold {
  const { cluster: name, node } = readNodeCommand(id);
  const files = [findOpenRun(store.state, name)?.cluster, clusters.known.get(name)?.cluster];
  const found = files.map((cluster) => cluster && findNode(cluster, node)).find((one) => one?.host === host);
  const product = files.find(Boolean)?.product ?? "";
  return { id, product, node: recordNode(found ?? { name: node, host, port: null, roles: [] }) };
}

/** Finds the node that a hold belongs to now. The servers of a removed cluster may have come back in a file of another name. */
function findOwner({ store, clusters }: HoldSources, hold: Hold): HeldNode | undefined {
  const { cluster } = readNodeCommand(hold.id);
  for (const name of store.state.removed.has(cluster) ? clusters.listOn(hold.node.host) : [cluster]) {
    const known = clusters.known.get(name);
    const isSame = known && (name === cluster || known.cluster.product === hold.product);
    const node = isSame && findHeldNode(known.cluster, hold);
    if (known && node) return { known, node };
  }
  return undefined;
}

function observeNode({ observations, clock }: HoldSources, { known, node }: HeldNode): PlannedNode["isNow"] {
  const { cluster, definition } = known;
  const readObservation = latestObservations(observations, cluster.name, clock.now(), definition);
  return readStateForStop({ cluster, definition, readObservation, baseline: {} }, node);
}

export const isRunning = (sources: HoldSources, held: HeldNode): boolean =>
  !["stopped", "unknown"].includes(observeNode(sources, held));

/**
 * Evaluates whether a hold is still needed. A hold outlasts its job, an edit of the cluster file and the removal of the cluster. It ends
 * when Muster has started its node, or when the node runs by other means and nothing unfinished forbids its start. `lastRun` is a run that
 * has just ended.
 */
export function evaluateHold(sources: HoldSources, found: FoundHold, lastRun?: Run): HoldVerdict {
  const { hold, cluster, owner, isReported } = found;
  if (hold.isEnded || isOfClosedRivalry(sources, found)) return "ended";
  const open = findOpenRun(sources.store.state, cluster);
  const progress = readProgress(sources, found, open ?? (lastRun?.cluster.name === cluster ? lastRun : null));
  const state = owner ? observeNode(sources, owner) : "unknown";
  if (progress === "seen" && state !== "stopped") return "ended";
  if (progress !== "none" && open) return "released";
  if (!owner || state === "stopped" || state === "unknown" || (state !== "up" && isReported)) return "wanted";
  const known = { cluster: owner.known.cluster, clusterRecord: sources.readClusterRecord(cluster) };
  // The observation may be older than a job's stop of the node.
  const isAtWork = listUnfinished(known, { kind: "open-work" }).some(({ work }) => !work.isIdle);
  return isAtWork || findStartBlocker(known, owner.node.name) ? "wanted" : "ended";
}

function readProgress({ clusters }: HoldSources, { hold, cluster }: FoundHold, run: Run | null): StartProgress {
  const definition = clusters.known.get(cluster)?.definition;
  const node = run && findHeldNode(run.cluster, hold);
  return run && node && definition ? readStartProgress(run, definition, node.name) : "none";
}

export const isOfRival = ({ id }: Hold): boolean => readNodeCommand(id).action === TWO_LEADERS;

function isOfClosedRivalry({ store, clusters }: HoldSources, { hold, owner }: FoundHold): boolean {
  const { cluster } = readNodeCommand(hold.id);
  const known = clusters.known.get(cluster);
  if (!isOfRival(hold) || !known) return false;
  const rivals = store.state.clusterRecords.get(cluster)?.rivalry?.rivals.flat() ?? [];
  return !rivals.some((rival) =>
    owner ? findRecordedNode(known.cluster, rival) === owner.node : rival.host === hold.node.host,
  );
}

/** Lists the stopped rivals (nodes that were leaders at the same time) whose units have no hold yet. Such a hold belongs to no run. */
export function listUnheldRivals(sources: HoldSources): (HeldNode & { readonly id: string })[] {
  const { store, clusters } = sources;
  return [...clusters.known.values()].flatMap((known) => {
    const { cluster, definition } = known;
    const clusterRecord = store.state.clusterRecords.get(cluster.name);
    return ((clusterRecord && findRivalry({ cluster, clusterRecord })?.nodes) ?? []).flatMap((name) => {
      const node = nodeNamed(cluster, name);
      const run = findOpenRun(store.state, cluster.name);
      const isHeld = listHoldsOn(sources, node.host).some(({ hold, owner }) => isOfRival(hold) && owner?.node === node);
      const planned = run && findRecordedNode(run.cluster, node);
      const isStarting = run && planned && readStartProgress(run, definition, planned.name) !== "none";
      if (isHeld || isStarting || observeNode(sources, { known, node }) !== "stopped") return [];
      return { known, node, id: nameBootHold(`${cluster.name}.0`, name, TWO_LEADERS) };
    });
  });
}
