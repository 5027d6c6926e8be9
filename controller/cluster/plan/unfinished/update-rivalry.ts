/**
 * Updates the record of two leaders from the observations. Muster does not choose a side: the one that goes on alone is kept, even if
 * Muster has proposed another. Pure.
 */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { hasOutlastedHandOver, listRivalWriters, type Writer } from "../checks/two-leaders.ts";
import { type ClusterSnapshot, nodeStateNow } from "../node-states.ts";
import { readValue } from "../phases/given-values.ts";
import { select } from "../phases/select.ts";
import { probesReadBy } from "../required-probes.ts";
import { findRecordedNode, type RecordedNode, recordNode, type Sides } from "./rivalry.ts";

/**
 * How long a side must take writes alone before it is kept. Hosts that lose power together do not fail in the same second, and nobody has
 * chosen the last of them.
 */
const ALONE_FOR_MS = 10_000;

type RecordedSides = Sides<RecordedNode>;

export interface SeenRival {
  /** What the record should now say. If there are no rivals, the record ends. */
  readonly sides: RecordedSides;
  /** Whether two groups take writes now. Only such an observation begins a record. */
  readonly isLive: boolean;
  /** Whether these sides may be recorded after they have been seen unchanged for `forMs`. */
  readonly hasLasted: (forMs: number) => boolean;
}

/**
 * Derives the sides from the observations. Null if they say nothing about the record. `isStopping` means that a run is stopping the
 * cluster, so the stop order decides who writes last.
 */
export function sightRivals(
  snapshot: ClusterSnapshot,
  known: RecordedSides | undefined,
  isStopping: boolean,
): SeenRival | null {
  const writers = listRivalWriters(snapshot);
  if (writers.length > 0)
    return {
      sides: addWriters(snapshot, known, writers),
      isLive: true,
      hasLasted: (forMs) => hasOutlastedHandOver(snapshot, writers, forMs),
    };
  return known ? followOneGroup(snapshot, known, isStopping) : null;
}

function addWriters(
  { cluster }: ClusterSnapshot,
  known: RecordedSides | undefined,
  writers: readonly Writer[],
): RecordedSides {
  const groups = [...Map.groupBy(writers, ({ group }) => group).values()];
  const earlier = [...(known?.rivals ?? []), known?.kept ?? []].map((side) =>
    side.filter((one) => !writers.some(({ node }) => node.name === findRecordedNode(cluster, one)?.name)),
  );
  const sides = [...groups.map((group) => group.map(({ node }) => recordNode(node))), ...earlier];
  return { rivals: sides.filter(({ length }) => length > 0), kept: [] };
}

function followOneGroup(snapshot: ClusterSnapshot, known: RecordedSides, isStopping: boolean): SeenRival | null {
  const { cluster, definition } = snapshot;
  if (!definition.writers) return null;
  const { on, group: source } = definition.writers;
  const readWriting = (node: ClusterNode | undefined): boolean | null => {
    const group = node && readValue({ snapshot, scope: {} }, node, source);
    return group?.known ? group.value !== "" : null;
  };
  const writers = select(cluster, on, {}).filter(readWriting);
  if (writers.length === 0) return null;
  const find = (one: RecordedNode): ClusterNode | undefined => findRecordedNode(cluster, one);
  const isWriting = (one: RecordedNode): boolean => readWriting(find(one)) === true;
  const isIdle = (one: RecordedNode): boolean => readWriting(find(one)) === false;
  const isIn = (one: RecordedNode, state: "up" | "stopped"): boolean => {
    const node = find(one);
    return node !== undefined && nodeStateNow(snapshot, node).isNow === state;
  };
  const listApart = (sides: RecordedSides["rivals"]): RecordedNode[][] =>
    sides
      .map((side) => side.filter((one) => !isWriting(one) && !(isIdle(one) && isIn(one, "up"))))
      .filter(({ length }) => length > 0);
  const atOnce = (sides: RecordedSides): SeenRival => ({ sides, isLive: false, hasLasted: () => true });
  const group = writers.map(recordNode);

  // The lead may move among the nodes that are no rivals.
  const isKeptSide = known.kept.some(isWriting) || (known.kept.length > 0 && !known.rivals.flat().some(isWriting));
  if (isKeptSide) return atOnce({ rivals: listApart(known.rivals), kept: group });

  const { own = [], others = [] } = Object.groupBy([...known.rivals, known.kept], (side) =>
    side.some(isWriting) ? "own" : "others",
  );
  const rivals = listApart(others);
  if (rivals.length === 0) return atOnce({ rivals, kept: group });
  const isAlone = !isStopping && rivals.flat().every((one) => isIdle(one) || isIn(one, "stopped"));
  const isRecorded = known.kept.length === 0 && own.flat().filter(isWriting).length === writers.length;
  if (!isAlone || !isRecorded) return atOnce({ rivals: [[...group, ...listApart(own).flat()], ...rivals], kept: [] });
  const ageMs = Math.min(...writers.map((node) => readAge(snapshot, node, source)));
  return { sides: { rivals, kept: group }, isLive: false, hasLasted: (forMs) => forMs - ageMs >= ALONE_FOR_MS };
}

function readAge({ definition, readObservation }: ClusterSnapshot, node: ClusterNode, source: string): number {
  const readings = probesReadBy(definition, node, [source]).map((probe) => readObservation(node.name, probe));
  return Math.max(0, ...readings.map((one) => (one.seen && one.ageMs) || 0));
}
