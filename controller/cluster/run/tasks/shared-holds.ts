/**
 * Finds the holds that a task still waits for. A task that runs once may change every node, so the units of the other nodes are held before
 * it begins. Pure.
 */

import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import type { ObservationStore } from "../../observations/observation-store.ts";
import { mayStartServer } from "../../plan/tasks/unit-holds.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { commandId, currentPhase, type Run } from "../model/run.ts";
import { skippedIn } from "../model/skipped-nodes.ts";

/** The rule of the pause when a unit could not be held, and the name of its override. */
export const NOT_HELD = "not-held";

export interface MissingHold {
  /** The hold's id. It has the form of a command's id, although no command runs on this node. */
  readonly id: string;
  readonly node: string;
  readonly host: string;
}

/** Lists the holds that the run's next task needs, and that no heartbeat shows yet. */
export function listMissingHolds(run: Run, { agents }: ObservationStore): MissingHold[] {
  const current = currentPhase(run);
  if (current?.phase.plan.kind !== "task") return [];
  const { task, holds = [], action } = current.phase.plan;
  if (holds.length === 0) return [];
  if (![...current.phase.steps.values()].some(({ is }) => is === "ahead")) return [];
  const skipped = skippedIn(run);
  return holds.flatMap((node) => {
    const { host } = nodeNamed(run.cluster, node);
    const id = commandId(run.id, current.index, node, action, 1);
    const isExcused = mayStartServer(task, node, run.overrides) || isOverridden(run, NOT_HELD, node);
    if (isExcused || skipped.includes(node) || run.deadHosts.has(host)) return [];
    return agents.get(host)?.heartbeat.holds?.includes(id) ? [] : { id, node, host };
  });
}
