/** One node's entry in the table of node states. It is evaluated again only if an observation behind it has changed or expired. */

import type { ClusterNode } from "../../../shared/cluster/cluster.ts";
import { sameValue } from "../../../shared/state/same-value.ts";
import type { Baseline } from "../../cluster/observations/condition-input.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import type { ReadingOn, UnchangedNode } from "../../cluster/observations/unchanged-node.ts";
import {
  isUnchanged,
  oldestMs,
  readAgain,
  recordReadings,
  rememberNode,
} from "../../cluster/observations/unchanged-node.ts";
import { findRefusedLogins } from "../../cluster/plan/checks/refused-logins.ts";
import { type ClusterSnapshot, checkNode, readNow } from "../../cluster/plan/node-states.ts";
import { findPendingRestart } from "../../cluster/plan/pending-restart.ts";
import { probesOn } from "../../cluster/plan/required-probes.ts";
import type { CurrentNode } from "../../health/cluster-view.ts";
import { mayComeUp } from "../messages/starting-nodes.ts";

const UNIT_FAILED = 'unit.active == "failed"';

/** What a state was evaluated from. */
interface Basis {
  readonly baseline: Baseline | undefined;
  readonly readings: readonly ReadingOn[];
  /** For each reading: whether its age counts as the node's. */
  readonly counts: readonly boolean[];
}

/** Times are those of the orchestrator's monotonic clock. */
export interface NodeEntry {
  readonly node: ClusterNode;
  state: CurrentNode;
  basis: Basis | null;
  unchanged: UnchangedNode | null;
  observedAt: number | null;
  /** When it was last compared with the observations. */
  checkedAt: number;
  /** When its state was first seen, in milliseconds since 1970, and whether another known state was seen right before. */
  sinceMs: number;
  isSinceExact: boolean;
  lastVersion: string;
  /** The table's revision at its last change. */
  revision: number;
}

/** `before`: its entry under the previous cluster file. */
export function createEntry(node: ClusterNode, before: NodeEntry | undefined, wallMs: number): NodeEntry {
  const { name, host, roles } = node;
  const unchecked = { node, basis: null, unchanged: null, checkedAt: Number.NEGATIVE_INFINITY, revision: 0 };
  if (before?.node.host === host) return { ...before, ...unchecked };
  const evidence = "not evaluated yet";
  const state: CurrentNode = {
    ...{ node: name, host, roles, isNow: "unknown", evidence, ageMs: null },
    restart: { needed: "unknown", version: "", settings: [], programs: [], unknown: evidence },
    ...{ mayComeUp: false, hasFailed: false, refusedLogin: undefined },
  };
  return { ...unchecked, state, observedAt: null, sinceMs: wallMs, isSinceExact: false, lastVersion: "" };
}

export const findAgeMs = ({ observedAt }: NodeEntry, now: number): number | null =>
  observedAt === null ? null : now - observedAt;

/** `snapshot` reads the latest of these observations at `now`. Returns whether more than its evidence and age has changed. */
export function updateEntry(
  entry: NodeEntry,
  snapshot: ClusterSnapshot,
  observations: ObservationStore,
  { now, wallMs }: { readonly now: number; readonly wallMs: number },
): boolean {
  const { node, state: before, unchanged } = entry;
  entry.checkedAt = now;
  const kept = entry.basis?.baseline === snapshot.baseline[node.name] ? entry.basis : null;
  if (kept && unchanged && isUnchanged(observations, unchanged, now)) return false;
  const same = kept && readAgain(kept.readings, snapshot.readObservation);
  const { state, basis } = same ? { state: before, basis: kept } : evaluateEntry(snapshot, node);
  const ageMs = same ? oldestMs(same, basis.counts) : state.ageMs;
  entry.unchanged = rememberNode(observations, snapshot.cluster.name, node, basis.readings);
  entry.observedAt = ageMs === null ? null : now - ageMs;
  entry.basis = basis;
  entry.state = state;
  entry.lastVersion = state.restart.version || entry.lastVersion;
  if (state.isNow === before.isNow)
    return state.hasFailed !== before.hasFailed || !sameValue(state.restart, before.restart);
  entry.sinceMs = wallMs;
  entry.isSinceExact = before.isNow !== "unknown";
  return true;
}

function evaluateEntry(snapshot: ClusterSnapshot, node: ClusterNode): { state: CurrentNode; basis: Basis } {
  const { definition } = snapshot;
  const { value, readings } = recordReadings(snapshot.readObservation, (readObservation) => {
    const recorded = { ...snapshot, readObservation };
    const { state, by } = checkNode(recorded, node);
    const restart = findPendingRestart(recorded, node, state.isNow);
    const hasFailed =
      state.isNow === "stopped" && readNow(recorded, node.name, definition.failed ?? UNIT_FAILED) === true;
    // The result of a probe that runs only on request may be from before the repair.
    const [refusedLogin] = findRefusedLogins(recorded, node, (probe) => probe?.beats !== false);
    return {
      by,
      state: { ...state, restart, hasFailed, refusedLogin, mayComeUp: mayComeUp(recorded, node, state.isNow) },
    };
  });
  const condition = value.by === null ? undefined : definition.conditions[value.by];
  const probes = condition ? probesOn(definition, node, condition) : [];
  const counts = readings.map(({ probe }) => probes.includes(probe));
  return { state: value.state, basis: { baseline: snapshot.baseline[node.name], readings, counts } };
}
