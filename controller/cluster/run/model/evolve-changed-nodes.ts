/** Tracks the nodes that a task or a patch has changed, until each has come back with the identity that it had before. Pure. */

import { PATCH_JOB } from "../../plan/drain/drained-nodes.ts";
import { findTask } from "../../plan/phase-kinds.ts";
import { findHookPoint } from "../../plan/tasks/task-phases.ts";
import type { ChangedNode } from "../../plan/unfinished/changes.ts";
import { nameRootJob } from "./evolve-changes.ts";
import type { Run } from "./run.ts";
import type { IssuedCommand, RunEvent } from "./run-events.ts";

/** Updates the run's record of changed nodes for an event. `run` is the state after the event. */
export function evolveChangedNodes(run: Run, event: RunEvent): Run {
  switch (event.type) {
    case "command-issued":
      return markNodes(run, listReachedNodes(run, event));
    case "command-shown":
      return markNodes(run, listReachedNodes(run, event.command));
    case "change-checked":
      return applyCheck(run, event);
    // Somebody may have edited the hosts during the pause, so the changed nodes must pass their checks again.
    case "resumed":
    case "retry-asked":
      return run.clearedNodes ? { ...run, clearedNodes: undefined } : run;
    default:
      return run;
  }
}

/** Marks the nodes of a patch job's drain or stop as changed. The patch itself follows in a later step of the job, outside this run. */
export function markPatchedNodes(run: Run): Run {
  const { options, plan } = run;
  if (options?.job !== PATCH_JOB || (plan.verb !== "drain" && plan.verb !== "stop")) return run;
  return markNodes(run, plan.verb === "drain" ? (options.nodes ?? []) : listPlannedNodes(run));
}

const listPlannedNodes = ({ plan }: Run): string[] =>
  plan.nodes.flatMap(({ node }) => (plan.without.includes(node) ? [] : node));

function listReachedNodes(run: Run, { phase, node }: IssuedCommand): string[] {
  const task = findTask(run.phases[phase]?.plan);
  if (!task || findHookPoint(task) === "after") return [];
  return task.isOnce ? listPlannedNodes(run) : [node];
}

/**
 * Marks nodes as changed. A node that is marked already keeps the identity that it had before the first change. A plan without `identities`
 * marks nothing.
 */
function markNodes(run: Run, nodes: readonly string[]): Run {
  const { identities } = run.plan;
  if (!identities || nodes.length === 0) return run;
  const marked = nodes.map((node): [string, ChangedNode] => {
    const identity = { ...identities[node], ...run.changedNodes?.[node]?.identity };
    return [node, { job: nameRootJob(run), run: run.id, identity }];
  });
  return {
    ...run,
    changedNodes: { ...run.changedNodes, ...Object.fromEntries(marked) },
    clearedNodes: run.clearedNodes?.filter((node) => !nodes.includes(node)),
  };
}

function applyCheck(run: Run, event: Extract<RunEvent, { type: "change-checked" }>): Run {
  const { moment, findings, unchecked } = event;
  const checked = new Set(event.nodes);
  const passed = event.nodes.filter((node) => !Object.hasOwn(findings, node));
  const entries = Object.entries(run.changedNodes ?? {}).flatMap(([node, known]): [string, ChangedNode][] => {
    if (!checked.has(node)) return [[node, known]];
    const { finding: _, ...entry } = known;
    const finding = Object.hasOwn(findings, node) ? findings[node] : undefined;
    if (finding) return [[node, { ...entry, finding }]];
    return moment === "after-start" ? [] : [[node, entry]];
  });
  return {
    ...run,
    changedNodes: Object.fromEntries(entries),
    clearedNodes: moment === "before-start" ? [...(run.clearedNodes ?? []), ...passed] : run.clearedNodes,
    uncheckedAfterChange: [...(run.uncheckedAfterChange ?? []), ...unchecked],
  };
}
