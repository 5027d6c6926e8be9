/**
 * Tells a node that is on its way up from one that needs a person: its start was seen, it has not been up since, nothing says that it has
 * failed, and it has not taken longer than its definition expects. For display only: no run reads it.
 */
import type { ClusterNode } from "../../../shared/cluster/cluster.ts";
import type { ActionDefinition, Definition } from "../../../shared/definition/schema.ts";
import {
  type ObservationStore,
  type ObservedNode,
  observationKey,
} from "../../cluster/observations/observation-store.ts";
import { type ClusterSnapshot, evaluateState, goalOf, moving, readNow } from "../../cluster/plan/node-states.ts";
import type { PlannedNode } from "../../cluster/plan/plan-types.ts";
import { probesOn } from "../../cluster/plan/required-probes.ts";
import type { Starting } from "../../health/cluster-view.ts";

/** What was last seen of a node. */
interface LastSeen {
  readonly wasStopped: boolean;
  /** Its host's boot id, and the main processes of its units. */
  readonly instance: string;
  /** The node's observations, and their count of changes, when `instance` was read from them. */
  readonly observed: ObservedNode | undefined;
  readonly changes: number | undefined;
  /** When its start was first seen. A node that keeps restarting keeps this time. */
  readonly startedAt: number | null;
}

/** By the name of the cluster, then of the node. */
const lastSeen = new WeakMap<ObservationStore, Map<string, Map<string, LastSeen>>>();

/** By node. Must be called every half minute or so, because it times a start from the call that first sees it. */
export function findStartingNodes(
  snapshot: ClusterSnapshot,
  states: readonly (PlannedNode & { readonly mayComeUp: boolean })[],
  observations: ObservationStore,
  now: number,
): ReadonlyMap<string, Starting> {
  const { cluster, definition } = snapshot;
  const clusters = lastSeen.get(observations) ?? new Map<string, Map<string, LastSeen>>();
  const [before, after] = [clusters.get(cluster.name), new Map<string, LastSeen>()];
  lastSeen.set(observations, clusters.set(cluster.name, after));
  const actions = listStartActions(definition);
  const limitMs = Math.max(0, ...actions.map(({ expected }) => expected));
  const starting = new Map<string, Starting>();
  for (const [index, node] of cluster.nodes.entries()) {
    const [isNow, last] = [states[index]?.isNow ?? "unknown", before?.get(node.name)];
    const isAtRest = isNow === "up" || isNow === "stopped";
    if (!isAtRest && !states[index]?.mayComeUp) {
      if (last) after.set(node.name, last);
      continue;
    }
    const observed = observations.nodes.get(`${cluster.name}/${node.name}`);
    const changes = observed?.changes;
    // Between two calls most of thousands of nodes have sent nothing.
    const isUnchanged = last !== undefined && last.observed === observed && last.changes === changes;
    const instance = isUnchanged ? last.instance : readInstance(snapshot, node, observations);
    const isNew = last !== undefined && (last.wasStopped || last.instance !== instance);
    const startedAt = isAtRest ? null : (last?.startedAt ?? (isNew || isNow === "moving" ? now : null));
    after.set(node.name, { wasStopped: isNow === "stopped", instance, observed, changes, startedAt });
    if (startedAt !== null) starting.set(node.name, { forMs: now - startedAt, limitMs });
  }
  return starting;
}

/** Those that end with the node up; if none does, all of the start. */
function listStartActions(definition: Definition): ActionDefinition[] {
  const { start } = definition.procedures;
  const all = (start && "phases" in start ? start.phases : []).flatMap((phase) => definition.actions[phase.do] ?? []);
  const last = all.filter(({ goal }) => goal === goalOf(definition, "start"));
  return last.length > 0 ? last : all.map(({ underway: _, ...action }) => action);
}

/** False for a node that is up or stopped. */
export function mayComeUp(snapshot: ClusterSnapshot, node: ClusterNode, isNow: PlannedNode["isNow"]): boolean {
  if (isNow === "up" || isNow === "stopped") return false;
  const actions = listStartActions(snapshot.definition);
  const isUnderway = ({ underway }: ActionDefinition): boolean =>
    underway === undefined ? isNow === "partial" : evaluateState(snapshot, node, underway).verdict.holds === "yes";
  if (isNow !== "moving" && !actions.some(isUnderway)) return false;
  if (moving(snapshot, node, "stop")) return false;
  const up = goalOf(snapshot.definition, "start");
  const hasFailed = snapshot.definition.conditions[up ?? ""]?.failed?.some(
    ({ on, that }) => (on?.some((role) => node.roles.includes(role)) ?? true) && readNow(snapshot, node.name, that),
  );
  return !hasFailed && evaluateState(snapshot, node, up).verdict.holds !== "hopeless";
}

function readInstance(
  { cluster, definition }: ClusterSnapshot,
  node: ClusterNode,
  { observations }: ObservationStore,
): string {
  const up = definition.conditions[goalOf(definition, "start") ?? ""];
  const parts = (up ? probesOn(definition, node, up) : []).flatMap((probe, index) => {
    const isUnit = "unit" in (definition.probes[probe] ?? {});
    if (index > 0 && !isUnit) return [];
    const { boot, yields } = observations.get(observationKey(cluster.name, node.name, probe))?.observation ?? {};
    return [boot, isUnit && yields?.result === "seen" ? (yields.value as { mainPid?: number }).mainPid : ""];
  });
  return parts.join();
}
