/** Stops a node again that has started while a task needs it down. In a roll, its turn is repeated instead. Pure. */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { isAuxiliary } from "../../plan/phase-kinds.ts";
import { phasesOn } from "../../plan/phases/hooks.ts";
import type { PlannedPhase, TaskPhase } from "../../plan/plan-types.ts";
import { askFor, type Choice } from "../base/choice.ts";
import { currentObservations } from "../base/current-observations.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { isAboutRunningNode, isTaskOver, mayStopAgain } from "../model/run-tasks.ts";
import { shortList } from "../model/truncate-evidence.ts";

/**
 * The fields that a repeated stop phase gets. The other nodes are down, so the roles and requirements of the first stop no longer apply.
 */
const ALONE = { on: "all", already: [], remembers: null, requires: [], meanwhile: [], follows: false } as const;

export function replanStop(run: Run, input: DecisionInput, nodes: readonly string[]): Decision {
  const { definition, timers } = input;
  const stops = run.phases.flatMap(({ state, plan, steps }): PlannedPhase[] => {
    const own = nodes.filter((node) => steps.has(node));
    const isOfStop =
      state === "done" &&
      plan.part === "stop" &&
      plan.kind !== "task" &&
      (isAuxiliary(plan) || takesDown(definition, plan) || preparesNode(definition, plan));
    const { proxies: _, ...rest } = plan;
    if (!isOfStop || own.length === 0) return [];
    return addMissingHooks(run, input, { ...rest, nodes: own }).map((phase) => ({ ...phase, ...ALONE }));
  });
  const reason = `${shortList(nodes)} ${nodes.length === 1 ? "is" : "are"} stopped again`;
  const left = run.phases.flatMap(({ state, plan }) => (state === "done" ? [] : plan));
  const event = { type: "turns-replanned", reason, bound: null, phases: [...stops, ...left] } as const;
  return { sentence: `The plan changes: ${reason}.`, timers, effects: [{ do: "append", event }] };
}

/**
 * Adds the `before` hook to a repeated stop phase. The plan has no such hook for a node that it found stopped, but that node runs now and
 * needs one.
 */
function addMissingHooks(run: Run, input: DecisionInput, phase: PlannedPhase): PlannedPhase[] {
  const { definition } = input;
  const { stop } = definition.procedures;
  const written = (stop && "phases" in stop ? stop.phases : []).find(
    (one) => one.do === phase.action && (phase.name === one.phase || phase.name.startsWith(`${one.phase}, `)),
  );
  const hasHook = (node: string): boolean =>
    run.plan.phases.some(({ action, nodes }) => action === written?.before && nodes.includes(node));
  if (!written?.before || phase.nodes.every(hasHook)) return [phase];
  const snapshot = { cluster: run.cluster, definition, readObservation: currentObservations(run, input), baseline: {} };
  return phasesOn(snapshot, { ...written, after: undefined }, { part: "stop", nodes: phase.nodes, already: [] });
}

/**
 * Whether the phase prepares a node for its stop, such as by stopping a loader that runs beside the server. A boot undoes that action, and
 * its goal shows whether it is needed.
 */
function preparesNode({ actions }: Definition, { kind, action, until }: PlannedPhase): boolean {
  return kind === "action" && until !== null && !actions[action]?.via && !actions[action]?.each;
}

export function offerStopAgain(run: Run, node: string | null): Choice[] {
  if (node === null || !mayStopAgain(run, node)) return [];
  return [
    {
      does: `stop ${node} again, and start it in its turn`,
      ...askFor({ do: "retry", target: run.id, node }),
      follows:
        "a task that has succeeded is not repeated, so check first that the running server has not spoilt its work",
    },
  ];
}

/**
 * Lists the nodes whose task still runs or waits for a person's answer, if the decision pauses because a node runs. These nodes go first,
 * because the running node can be stopped again only when no such task is left.
 */
export function listFirstAnswered(
  run: Run,
  { steps }: RunPhase,
  { effects }: Decision,
  { task, atOnce }: TaskPhase,
): string[] {
  const findsRunning = effects.some(
    (one) => one.do === "append" && one.event.type === "paused" && isAboutRunningNode(one.event.rule),
  );
  if (!atOnce || !findsRunning) return [];
  return [...steps].flatMap(([node, { is }]) =>
    is === "open" || (is === "ended" && !isTaskOver(run, task, node)) ? node : [],
  );
}
