/** Chooses how a job is undone, from the cluster record and the present state. An undo is an ordinary run, so every rule applies. Pure. */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { partsOf } from "../phases/phases.ts";
import type { PlannedNode, PlanOptions } from "../plan-types.ts";
import { listUndoable } from "../unfinished/changes.ts";
import { listHostDrains, type RecordedCluster } from "../unfinished/unfinished.ts";

export interface PresentCluster extends RecordedCluster {
  readonly definition: Definition;
  readonly nodes: readonly Pick<PlannedNode, "node" | "isNow">[];
}

export interface UndoRequest {
  readonly verb: "roll" | "patch" | "restart";
  readonly options: PlanOptions;
}

/** Lists the requests that could undo the job, best first: in turns while the cluster serves, otherwise by a restart. */
export function listUndoRequests(
  { cluster, definition, clusterRecord, nodes }: PresentCluster,
  job: string,
): [UndoRequest, ...UndoRequest[]] {
  const undoable = listUndoable(clusterRecord.changes, job);
  const changes = [...new Set(undoable.map(({ change }) => change))];
  const up = nodes.flatMap(({ node, isNow }) => (isNow === "up" ? node : []));
  const leftOut = new Set(changes.flatMap(({ without }) => without));
  const unavailable = nodes.flatMap(({ node }) => (leftOut.has(node) && !up.includes(node) ? node : []));
  // An earlier undo may have left out the only nodes that still have the change.
  const isOnlyUnavailable = undoable.every(({ node }) => unavailable.includes(node));
  const without = unavailable.filter((name) => !(isOnlyUnavailable && undoable.some(({ node }) => node === name)));
  const options = { overrides: [], leader: null, without, undo: job };
  const restart = { verb: "restart", options } as const;
  const needsOutage = changes.some(
    ({ scope, moment }) => scope === "cluster" && (moment === "whileDown" || moment === "byTask"),
  );
  if (needsOutage || up.length === 0 || partsOf(definition, "roll")[0] !== "roll") return [restart];
  // Only a patch returns the hosts that a patch has drained.
  const needsPatch = changes.some(({ during }) => during === "drains");
  const inTurns = { verb: needsPatch ? "patch" : "roll", options } as const;
  const isHalfStarted = clusterRecord.isStoppedOnPurpose && up.length + without.length < nodes.length;
  if (isHalfStarted) return [inTurns, restart];
  // A patch takes whole hosts, which another cluster on them may not spare without an outage, so a roll is offered too.
  const mayRoll = needsPatch && listHostDrains({ cluster, clusterRecord }).length === 0;
  return mayRoll ? [inTurns, { verb: "roll", options }] : [inTurns];
}
