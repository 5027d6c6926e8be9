/** The undo as a choice of a paused run. Pure. */

import { isUnresolved, listApplied } from "../../plan/unfinished/changes.ts";
import type { Choice } from "../choice.ts";
import { askFor } from "../choice.ts";
import { nameJob } from "../model/evolve-changes.ts";
import type { Run } from "../model/run.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { VERSION_RULE } from "../rollout/compare-releases.ts";

export function offerUndo(run: Run): Choice[] {
  const applied = listApplied(run.changes, nameJob(run));
  const { undoable = [], lasting = [] } = Object.groupBy(applied, ({ attempt }) =>
    attempt.hasUndo ? "undoable" : "lasting",
  );
  // No undo would bring back a node that a task without one has left half changed.
  const isHeld = lasting.some(({ attempt }) => attempt.wasDown && isUnresolved(attempt));
  // Its plan would be refused.
  const hasNewSeries = run.life.is === "paused" && run.life.rule === VERSION_RULE;
  if (undoable.length === 0 || isHeld || hasNewSeries || run.options?.undo) return [];
  const tasks = shortList([...new Set(undoable.map(({ change }) => change.task))]);
  const nodes = shortList([...new Set(undoable.map(({ node }) => node))]);
  return [
    {
      does: `end the run, and undo ${tasks} on ${nodes}`,
      ...askFor({ do: "undo", target: run.id }),
      follows:
        "its plan is shown first; the nodes restart in turns if they can. Going back to an older release can lose data",
      risks: ["downgrade"],
    },
  ];
}
