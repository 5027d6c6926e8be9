/**
 * In a run with trials, keeps watching the done nodes: those that have had their turn. A crash counts even if no probe saw the server down.
 * Pure.
 */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { goalOf } from "../../plan/node-states.ts";
import type { Instance } from "../../plan/rollout/rollout-types.ts";
import { describeTrial, isOpen, TRIAL_FAILED } from "../../plan/rollout/trials.ts";
import { REVERIFY_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { watching } from "../base/timers.ts";
import { copyAlways } from "../model/edit-maps.ts";
import { CRASHED, hasTrials } from "../model/evolve-rollout.ts";
import { hasBegunOutage, listUnresolved } from "../model/evolve-trials.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { currentPhase } from "../model/run.ts";
import { findTurn } from "../model/run-turns.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { shortList, truncateEvidence } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { pauseWithError } from "../nodes/last-error.ts";
import { listRestarts, readInstance } from "../nodes/read-instance.ts";

/**
 * Returns the server instances to record in the event that ends a phase: those of the nodes that are back, and of done nodes that a person
 * may have repaired.
 */
export function recordInstances(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
): { instances?: Record<string, Instance> } {
  const turn = findTurn(run, phase);
  if (!hasTrials(run) || !turn) return {};
  const readNow = (node: string): Instance => readInstance(run, input, node, 0).instance;
  // A part of a done node's instance may have been unknown when its turn ended.
  const completed = listDoneNodes(run).flatMap((node) => {
    const known = run.instances?.[node] ?? {};
    const whole = { ...readNow(node), ...known };
    return Object.keys(whole).length > Object.keys(known).length ? [[node, whole] as const] : [];
  });
  const isBack = halfOf(run) !== "drain" && turn.phases.at(-1) === phase && phase.plan.kind !== "soak";
  const found = [...completed, ...(isBack ? turn.nodes : []).map((node) => [node, readNow(node)] as const)];
  return found.length === 0 ? {} : { instances: Object.fromEntries(found) };
}

function listDoneNodes(run: Run): string[] {
  if (hasBegunOutage(run)) return [];
  const unavailable = new Set([
    ...Object.entries(run.trials).flatMap(([node, trial]) =>
      trial.is === "failed" || (trial.is === "waived" && !trial.wasSoaked) ? node : [],
    ),
    ...skippedIn(run),
    ...run.plan.without,
    ...(findTurn(run, currentPhase(run)?.phase)?.nodes ?? []),
  ]);
  return Object.keys(run.instances ?? {}).filter((node) => !unavailable.has(node) && findNode(run.cluster, node));
}

/** Describes how the node was seen to stop or to restart since its turn. Returns null if neither was seen. */
export function describeCrash(run: Run, input: DecisionInput, node: string, watermark: number): string | null {
  const stopped = goalOf(input.definition, "stop");
  const verdict = stopped === null ? null : evaluateNode(run, input, node, stopped, watermark).verdict;
  if (verdict?.holds === "yes") return `${node} has stopped without a command (${truncateEvidence(verdict.evidence)})`;
  const restarts = listRestarts(run.instances?.[node] ?? {}, readInstance(run, input, node, watermark).instance);
  return restarts.length === 0 ? null : `${node} has restarted without a command (${restarts.join("; ")})`;
}

/**
 * Pauses the run if a done node has crashed, and otherwise returns null. Requests no probe, because agents report the end of a process by
 * themselves.
 */
export function checkDoneNodes(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  for (const node of listDoneNodes(run)) {
    const crash = describeCrash(run, input, node, 0);
    if (crash === null) continue;
    const context = { run, view: input, phase, index: run.phases.indexOf(phase), node, edit: copyAlways };
    return {
      ...pauseWithError(context, { rule: CRASHED, reason: `after its turn, ${crash}`, sinceMs: input.now }),
      objects: true,
    };
  }
  return null;
}

/** Checks the done nodes on new observations, before the run ends as done. Returns null if the run may end. */
export function checkDoneNodesAtEnd(run: Run, input: DecisionInput): Decision | null {
  const last = run.phases.at(-1);
  const unread = listDoneNodes(run).filter((node) => !readInstance(run, input, node).isAnswered);
  if (!last || halfOf(run) === "drain") return null;
  if (unread.length === 0)
    return (
      checkDoneNodes(run, input, last) ??
      pauseForTrial(
        run,
        input,
        listUnresolved(run).find((node) => run.trials[node]?.run === run.id),
      )
    );
  const timers = watching(input.timers, `outcome/${run.watermark}`, input.now);
  if (input.now - timers.sinceMs > scaledDeadline(REVERIFY_WITHIN_MS, input.speed))
    return pause(
      input,
      "unseen",
      `it is unknown whether ${shortList(unread)} kept running after the turn`,
      unread[0] ?? null,
    );
  const effects = unread.map((node) => readInstance(run, input, node).probeRequest);
  return {
    sentence: `Checking that no node has restarted since its turn: waiting for ${shortList(unread)}.`,
    timers,
    effects,
  };
}

/**
 * Pauses the run for a crashed done node or an unresolved trial, and otherwise returns null. While a trial is unresolved, only nodes that
 * are on trial themselves may go down.
 */
export function checkTrials(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const isOwnTurn =
    resumesHostOnTrial(run) ||
    findTurn(run, phase)?.nodes.every((node) => listUnresolved(run).includes(node) || isRetried(run, phase, node));
  return checkDoneNodes(run, input, phase) ?? (isOwnTurn ? null : pauseForTrial(run, input, listUnresolved(run)[0]));
}

/**
 * Whether this is a resumed drain that includes every node with an unresolved trial. The nodes of a host go down together, and a resumed
 * patch has begun them together.
 */
function resumesHostOnTrial(run: Run): boolean {
  const { resumes, nodes = [] } = run.options ?? {};
  return run.plan.verb === "drain" && Boolean(resumes) && listUnresolved(run).every((node) => nodes.includes(node));
}

/** Whether the node's trial is open, and the node shares its group's turn with a node that has failed. */
const isRetried = (run: Run, phase: RunPhase, node: string): boolean =>
  isOpen(run.trials[node]) && findTurn(run, phase)?.nodes.some((other) => run.trials[other]?.is === "failed") === true;

function pauseForTrial({ trials }: Run, input: DecisionInput, node = ""): Decision | null {
  const trial = trials[node];
  return trial ? { ...pause(input, TRIAL_FAILED, describeTrial(node, trial), node), objects: true } : null;
}
