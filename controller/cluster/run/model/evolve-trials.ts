/** Folds the trial record of each node from a run's events. Plans, choices and screens only read it. Pure. */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import { shortenText } from "../../../../shared/shorten-text.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { findTask } from "../../plan/phase-kinds.ts";
import type { Plan } from "../../plan/plan-types.ts";
import type { Trial, Trials } from "../../plan/rollout/rollout-types.ts";
import { isOpen, isWaivedBy } from "../../plan/rollout/trials.ts";
import { CANARY, findSoak, hasTrials, isInCanary } from "./evolve-rollout.ts";
import { isCausedBy } from "./pause-reasons.ts";
import { currentPhase, type Run } from "./run.ts";
import type { RunEvent } from "./run-events.ts";
import { hasUnansweredTask, mayStopAgain } from "./run-tasks.ts";
import { findTurn, listRunTurns } from "./run-turns.ts";
import { skippedIn } from "./skipped-nodes.ts";

const MAX_REASON_CHARACTERS = 200;

type WithoutOrigin<T> = T extends unknown ? Omit<T, "run" | "soakMs"> : never;
type Change = readonly [nodes: readonly string[], state: WithoutOrigin<Trial>];

/** Returns the trials with which a run begins. An override waives the trials that are open at that moment, and no later one. */
export function beginTrials({ trials = {}, overrides = [] }: Plan, who: string): Trials {
  const waive = (trial: Trial): Trial => ({ ...trial, is: "waived", who, wasSoaked: false });
  return Object.fromEntries(
    Object.entries(trials).map(([node, trial]) => [node, isWaivedBy(overrides, node) ? waive(trial) : trial]),
  );
}

/** Updates the trials of the run's nodes for an event. `run` is the state after the event. */
export function evolveTrials(run: Run, event: RunEvent): Run {
  const [nodes = [], state] = findWaiver(run, event) ?? (hasTrials(run) ? findChange(run, event) : null) ?? [];
  if (!state || nodes.length === 0) return run;
  const trial: Trial = { ...state, run: run.id, soakMs: run.plan.rollout?.soakMs ?? 0 };
  const trials = { ...run.trials, ...Object.fromEntries(nodes.map((node) => [node, trial])) };
  // The crash is on record now, so whichever server runs next is the one to watch.
  const forgotten = nodes.filter((node) => state.is === "failed" && run.instances?.[node]);
  return {
    ...run,
    trials,
    instances: { ...run.instances, ...Object.fromEntries(forgotten.map((node) => [node, {}])) },
  };
}

function findWaiver(run: Run, event: RunEvent): Change | null {
  if (event.type !== "resumed" && event.type !== "skipped") return null;
  const isWaived = (node: string): boolean =>
    event.type === "skipped"
      ? event.node === node
      : isWaivedBy(event.accept, node) || (isInCanary(run) && event.accept.includes(CANARY));
  const nodes = Object.keys(run.trials).filter((node) => isOpen(run.trials[node]) && isWaived(node));
  return [nodes, { is: "waived", who: event.who, wasSoaked: false }];
}

function findChange(run: Run, event: RunEvent): Change | null {
  const beginTurn = (nodes: readonly string[] = []): Change => [
    nodes.filter((node) => !isOpen(run.trials[node])),
    { is: "on-trial" },
  ];
  switch (event.type) {
    case "command-issued":
      return beginTurn(findTurn(run, run.phases[event.phase])?.nodes);
    case "command-shown":
      return beginTurn(findTurn(run, run.phases[event.command.phase])?.nodes);
    case "phase-began":
      return beginTurn(findSoak(run) || halfOf(run) === "return" ? findTurn(run, run.phases[event.phase])?.nodes : []);
    case "retry-asked":
      return beginTurn(listRunTurns(run).find(({ name }) => name === run.repeatedTurn)?.nodes);
    case "paused":
      return [listBlamed(run, event), { is: "failed", reason: shortenText(event.reason, MAX_REASON_CHARACTERS) }];
    case "phase-ended":
      return endTurn(run, event.phase);
    default:
      return null;
  }
}

/**
 * Lists the node whose trial fails because of this pause, if there is one. Once a restart has begun to stop the whole cluster, its canary
 * is a node like the others.
 */
function listBlamed(run: Run, pause: Extract<RunEvent, { type: "paused" }>): readonly string[] {
  const { node } = pause;
  if (findTask(currentPhase(run)?.phase.plan)?.isOnce) return [];
  if (node === null || !isCausedBy(pause, "node") || hasBegunOutage(run) || run.trials[node]?.is === "failed")
    return [];
  return run.trials[node] || run.instances?.[node] ? [node] : [];
}

export const hasBegunOutage = ({ phases }: Run): boolean =>
  phases.some(({ plan, issuedAtMs }) => plan.part === "stop" && plan.until !== null && issuedAtMs !== undefined);

function endTurn(run: Run, index: number): Change | null {
  const phase = run.phases[index];
  const turn = findTurn(run, phase);
  const isReturned = halfOf(run) === "return" && !currentPhase(run);
  if (!phase || halfOf(run) === "drain" || !(turn?.isFinished || isReturned)) return null;
  const nodes = turn?.nodes ?? phase.plan.nodes.filter((node) => isOpen(run.trials[node]));
  const who = phase.soak?.cutBy;
  const wasSoaked = phase.plan.kind === "soak";
  return [
    nodes.filter((node) => !skippedIn(run).includes(node)),
    who === undefined ? { is: "passed", wasSoaked } : { is: "waived", who, wasSoaked },
  ];
}

/** The nodes that must pass before another goes down: failed ones, and those whose trial an earlier run left unfinished. */
export const listUnresolved = ({ id, trials }: Run): string[] =>
  Object.entries(trials).flatMap(([node, trial]) =>
    trial.is === "failed" || (isOpen(trial) && trial.run !== id) ? node : [],
  );

/**
 * Returns the open trials that outlive the run. An unfinished turn is dropped once a node of the same roles has passed and none has failed.
 */
export function listLastingTrials(run: Run): Trials {
  if (!run.plan.rollout?.isTrial && !run.plan.trials) return {};
  const readRoles = (node: string): string | undefined => findNode(run.cluster, node)?.roles.join();
  const closed = [...Object.keys(run.trials), ...Object.keys(run.instances ?? {})].filter(
    (node) => !isOpen(run.trials[node]),
  );
  const tried = new Set(listUnresolved(run).length > 0 ? [] : closed.map(readRoles));
  return Object.fromEntries(
    Object.entries(run.trials).filter(([node, trial]) => isOpen(trial) && !tried.has(readRoles(node))),
  );
}

/** Whether `retry` repeats the node's whole turn, or its stop in an outage, rather than its last command. */
export function mayRepeatTurn(run: Run, node: string): boolean {
  if (hasUnansweredTask(run)) return false;
  if (mayStopAgain(run, node)) return true;
  if (findSoak(run)?.phase.plan.nodes.includes(node)) return true;
  const hasHadTurn = listRunTurns(run).some(({ nodes, isFinished }) => isFinished && nodes.includes(node));
  return run.plan.verb === "roll" && run.trials[node]?.is === "failed" && hasHadTurn && run.open.size === 0;
}
