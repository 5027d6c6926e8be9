/**
 * Evaluates the choices of a paused run for plan/chooser.ts, by simulating the rest of the run and by the risks that each choice adds.
 * Pure.
 */

import { findNode } from "../../../shared/cluster/cluster.ts";
import { formatTaskAction } from "../../../shared/tasks.ts";
import { compareLayout } from "../observations/layout/compare-layout.ts";
import { latestObservations } from "../observations/observation-store.ts";
import type { Candidate } from "../plan/chooser.ts";
import { findTaskCommand } from "../plan/tasks/requested-tasks.ts";
import { listOutOfTurn, OUT_OF_TURN } from "./attended/out-of-turn.ts";
import type { Choice } from "./base/choice.ts";
import type { DecisionInput } from "./base/decision.ts";
import type { Paused } from "./choice-costs.ts";
import { isCausedBy } from "./model/pause-reasons.ts";
import { currentPhase, isOver, type Run, type Step } from "./model/run.ts";
import { hasUnansweredTask } from "./model/run-tasks.ts";
import { listed } from "./model/truncate-evidence.ts";
import { explainAbort } from "./preconditions/neighbours-precondition.ts";
import { findUnexpectedNodes, listNeededLeftOut, type UnexpectedNodes } from "./unexpected-nodes.ts";

interface DeadEnd {
  /** The description of the choice to abort. */
  readonly does: string;
  /** Whether another run can go on after the abort. If not, it is only known that the usual choice fails. */
  readonly canContinue: boolean;
}

export interface EvaluatedChoices {
  readonly candidates: readonly Candidate<Choice>[];
  readonly isAssured: (chosen: Choice) => boolean;
}

/**
 * Turns the choices into candidates. A candidate's blocker is the description of the abort, which is suggested if no candidate passes. It
 * is empty where the abort needs no explanation.
 */
export function evaluateChoices(
  run: Run,
  input: DecisionInput,
  choices: readonly Choice[],
  isRepair: boolean,
): EvaluatedChoices {
  const unexpected = findUnexpectedNodes(run, input);
  const deadEnd = isRepair ? null : findDeadEnd(run, input, unexpected, choices[0]);
  const unavoidable = choices.find(({ asks }) => asks === "abort")?.risks ?? [];
  const usual = choices.find(({ asks }) => asks);
  const check = (choice: Choice): string | undefined => {
    const { asks, node, risks = [] } = choice;
    // Checking again neither starts a node that has gone down since, nor stops one that is back. A retry repeats only the last step.
    const mendsUnexpected = asks === "retry" && unexpected.need === "start" && String(unexpected.nodes) === node;
    if (deadEnd !== null) return mendsUnexpected ? undefined : deadEnd.does;
    // A retry, or closing the job by hand, is offered first only where nothing else can work.
    if (choice === usual && (asks === "retry" || asks === "accept-change")) return undefined;
    const givesUpNode = asks === "skip" || asks === "host-dead";
    return givesUpNode || risks.some((risk) => !unavoidable.includes(risk)) ? "" : undefined;
  };
  const isAssured = ({ asks, accept = [], risks = [] }: Choice): boolean => {
    if (asks === "abort") return deadEnd ? deadEnd.canContinue : usual?.asks === "abort";
    // No probe shows what a task has done, so nobody knows what repeating it, or going on from it, would do.
    if (asks === "retry") return currentPhase(run)?.phase.plan.kind !== "task";
    return risks.length === 0 && accept.every((rule) => rule === "roles-changed");
  };
  return { candidates: choices.map((suggestion) => ({ suggestion, findBlocker: () => check(suggestion) })), isAssured };
}

/** Finds out why the run should be aborted. Null if the usual first choice can work. */
function findDeadEnd(
  run: Run,
  input: DecisionInput,
  unexpected: UnexpectedNodes,
  first: Choice | undefined,
): DeadEnd | null {
  const does = explainContinuation(run, input, unexpected, first);
  // The resume would repeat the task that has just failed.
  if (does !== null) return { does, canContinue: !hasUnansweredTask(run) };
  const { status, lastPause } = run;
  const hasNotHelped =
    first?.asks === "resume" &&
    status.is === "paused" &&
    isCausedBy(status, "node", "cluster") &&
    lastPause?.isRepeated;
  return hasNotHelped ? { does: "end the run, because checking again has not helped", canContinue: false } : null;
}

/** Describes the abort, and how to go on after it. Null unless it is seen that only another run can go on from here. */
function explainContinuation(
  run: Run,
  input: DecisionInput,
  unexpected: UnexpectedNodes,
  first: Choice | undefined,
): string | null {
  if (first?.asks === "accept-change") return null;
  if (unexpected.nodes.length > 0)
    return `end the run; one resume then ${unexpected.need}s ${listed(unexpected.nodes)} again`;
  const ofLosses = explainAbort(run);
  if (ofLosses) return ofLosses;
  const edited = findEditedTask(run, input);
  if (edited)
    return `end the run: agent.yaml has another command for the task ${edited} now, which one resume then uses`;
  const steps = [...(currentPhase(run)?.phase.steps ?? [])];
  const failed = steps.flatMap(([node, step]) => (hasFailed(step) ? node : []));
  // Commands that ran side by side may have failed together, and each retry would only lead to the next pause.
  if (first?.asks === "retry" && failed.length > 1)
    return `end the run; one resume then repeats the command on ${listed(failed)}`;
  if (first?.asks !== "resume" || run.status.is !== "paused") return null;
  const needed = run.status.rule === "blocked" ? listNeededLeftOut(run, input) : [];
  if (needed.length > 0) return `end the run, which leaves out ${listed(needed)}, and then start the whole cluster`;
  if (isStillDifferent(run, input, run.status))
    return "end the run: it keeps the cluster file that it began with, which still does not fit";
  const outOfTurn = run.status.rule === OUT_OF_TURN ? listOutOfTurn(run, input) : [];
  return outOfTurn.length > 1 ? `end the run, because ${listed(outOfTurn)} have all changed state out of turn` : null;
}

/** A task that the run has yet to finish on a node, and that the node's agent would refuse, because its command has changed. */
function findEditedTask({ phases, cluster }: Run, { observations }: DecisionInput): string | undefined {
  for (const { plan, state, steps } of phases) {
    if (plan.kind !== "task" || state === "done") continue;
    const isEdited = (node: string): boolean => {
      const { tasks } = observations.agents.get(findNode(cluster, node)?.host ?? "")?.heartbeat ?? {};
      const step = steps.get(node);
      const isDue = !step || (!isOver(step) && step.is !== "open");
      return (
        isDue &&
        Boolean(tasks) &&
        tasks?.byAction[formatTaskAction(plan.task)] !== findTaskCommand(plan.task, node)?.digest
      );
    };
    if (plan.nodes.some(isEdited)) return plan.task.name;
  }
  return undefined;
}

/** Whether the difference between the file and the product, for which the run has paused, is still seen. */
function isStillDifferent(
  { cluster, plan }: Run,
  { definition, observations, now }: DecisionInput,
  pause: Paused,
): boolean {
  if (!pause.refusal) return false;
  const readObservation = latestObservations(observations, cluster.name, now, definition);
  const { differences } = compareLayout({ cluster, definition, readObservation, baseline: plan.baseline });
  return differences.some(({ rule, node }) => rule === pause.rule && node === pause.node);
}

export const hasFailed = (step: Step | undefined): boolean =>
  step?.is === "ended" && !(step.ended.outcome === "exited" && step.ended.code === 0);
