/** Finds the tasks that hosts have begun for a run, and whose events the journal has lost. Pure. */

import { readNodeCommand } from "../../../../shared/node-command.ts";
import type { DecisionInput } from "../base/decision.ts";
import type { Run } from "../model/run.ts";
import type { LostCommand } from "../model/run-events.ts";
import { shortList } from "../model/truncate-evidence.ts";

/**
 * Lists the run's tasks that heartbeats report and the journal lacks. A run that goes on sends the same ids again, and so learns their
 * results. An aborted run must record these tasks.
 */
export function listLostCommands(run: Run, { observations }: DecisionInput): LostCommand[] {
  if (!run.plan.tasks) return [];
  return run.cluster.nodes.flatMap(({ name, host }) => {
    const ids = observations.agents.get(host)?.heartbeat.runs.flatMap(({ tasks }) => tasks) ?? [];
    return ids.flatMap((id) => {
      const { run: owner, node, action, attempt } = readNodeCommand(id);
      if (owner !== run.id || node !== name) return [];
      // The lost events may have renumbered the phases.
      const phase = run.phases.findLastIndex(({ plan }) => plan.action === action && plan.nodes.includes(node));
      const step = run.phases[phase]?.steps.get(node);
      const isLost = phase >= 0 && (!step || (step.is === "ahead" && step.attempt <= attempt));
      return isLost ? { id, phase, node, action } : [];
    });
  });
}

export function describeLostCommands({ cluster }: Run, lost: readonly LostCommand[]): string[] {
  if (lost.length === 0) return [];
  const nodes = shortList([...new Set(lost.map(({ node }) => node))]);
  return [`The journal lacks tasks that have begun on ${nodes}. Their results: muster tasks ${cluster.name}`];
}
