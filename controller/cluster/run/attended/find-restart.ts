/** Notices in a manual roll that the person has restarted a node with one command, instead of stopping and then starting it. Pure. */

import type { DecisionInput, Effect, UnstampedEvent } from "../base/decision.ts";
import { listPending } from "../model/evolve-manual.ts";
import type { Run } from "../model/run.ts";
import { currentPhase, isOver } from "../model/run.ts";
import { mayRestartAtOnce } from "../model/run-turns.ts";
import { listRestarts, readInstance } from "../nodes/read-instance.ts";

/**
 * Looks for a restart of a node whose stop is awaited. Returns the probes that would show one and, if every process is new, the event that
 * completes the stop. Null if no such stop is awaited.
 */
export function findRestart(
  run: Run,
  input: DecisionInput,
): { event?: UnstampedEvent; probeRequests: Effect[] } | null {
  const current = currentPhase(run);
  if (!current || !mayRestartAtOnce(run, input.definition, current.index)) return null;
  const probeRequests: Effect[] = [];
  for (const [node, step] of current.phase.steps) {
    const before = run.manual?.instances?.[node];
    if (!before || isOver(step)) continue;
    const { instance, probeRequest } = readInstance(run, input, node);
    const restarts = listRestarts(before, instance);
    probeRequests.push(probeRequest);
    if (restarts.length === 0 || restarts.length < Object.keys(before).length) continue;
    const evidence = `restarted with one command: ${restarts.join("; ")}`;
    const shown = listPending(run).find(({ command }) => command.node === node);
    const event: UnstampedEvent = shown
      ? { type: "command-performed", id: shown.command.id, who: null, evidence }
      : { type: "step-seen", phase: current.index, node, evidence };
    return { event, probeRequests };
  }
  return { probeRequests };
}
