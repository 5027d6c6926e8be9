/** Offers the undo of a paused run's tasks as one of its choices. Pure. */

import { latestObservations } from "../../observations/observation-store.ts";
import { readRelease } from "../../plan/pending-restart.ts";
import { isUnresolved, listApplied } from "../../plan/unfinished/changes.ts";
import { VERSION_RULE } from "../../plan/unfinished/job-fit.ts";
import { listSeriesChanges, type VersionChange } from "../../plan/unfinished/version-changes.ts";
import type { Choice } from "../base/choice.ts";
import { askFor } from "../base/choice.ts";
import type { DecisionInput } from "../base/decision.ts";
import { nameRootJob } from "../model/evolve-changes.ts";
import type { Run } from "../model/run.ts";
import { shortList } from "../model/truncate-evidence.ts";

/** Offers the undo, if one is possible. `versionChanges` are those on record for the run's cluster. */
export function offerUndo(run: Run, input: DecisionInput, versionChanges?: readonly VersionChange[]): Choice[] {
  const applied = listApplied(run.changes, nameRootJob(run));
  const { undoable = [], lasting = [] } = Object.groupBy(applied, ({ attempt }) =>
    attempt.hasUndo ? "undoable" : "lasting",
  );
  // No undo would bring back a node that a task without one has left half changed.
  const isHeld = lasting.some(({ attempt }) => attempt.wasDown && isUnresolved(attempt));
  if (undoable.length === 0 || isHeld || run.options?.undo || hasNewSeries(run, input, versionChanges)) return [];
  const tasks = shortList([...new Set(undoable.map(({ change }) => change.task))]);
  const nodes = shortList([...new Set(undoable.map(({ node }) => node))]);
  return [
    {
      does: `end the run, and undo ${tasks} on ${nodes}`,
      ...askFor({ do: "undo", target: run.id }),
      follows:
        "you see the plan of the undo first. The nodes restart one at a time if they can. Going back to an older release can lose data",
      risks: ["downgrade"],
    },
  ];
}

/**
 * Whether a node has moved to another release series, so that the plan of the undo would be refused. The cluster record learns a node's
 * release some seconds after its probes, so these are read too.
 */
function hasNewSeries(run: Run, input: DecisionInput, versionChanges?: readonly VersionChange[]): boolean {
  if (run.status.is === "paused" && run.status.rule === VERSION_RULE) return true;
  const { cluster, plan } = run;
  const readObservation = latestObservations(input.observations, cluster.name, input.now, input.definition);
  const snapshot = { cluster, definition: input.definition, readObservation, baseline: plan.baseline };
  const present = cluster.nodes.flatMap((node) => {
    const release = versionChanges?.some((change) => change.node === node.name) && readRelease(snapshot, node);
    return release ? [[node.name, release] as const] : [];
  });
  return listSeriesChanges(versionChanges, nameRootJob(run), Object.fromEntries(present)).length > 0;
}
