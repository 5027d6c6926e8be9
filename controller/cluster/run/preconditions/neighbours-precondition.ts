/**
 * Keeps a run from taking down anything further once another cluster has lost a node or its service, unless a job has asked for that. Pure.
 */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { PATCH_JOB } from "../../plan/drain/drained-nodes.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import type { Loss } from "../../plan/neighbour-types.ts";
import { isHurried, isRestartStep, skipsStartChecks } from "../../plan/origin.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import type { PlanOptions } from "../../plan/plan-types.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, NeighbourReport } from "../base/decision.ts";
import { watching } from "../base/timers.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { describeLosses, MAX_LOSSES, mergeLosses, NEIGHBOUR_DOWN, nameLoss } from "../model/losses.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { findTurn, hasIssued } from "../model/run-turns.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { pausesClients } from "../proxies/follow-leader.ts";
import { ProxyTurn } from "../proxies/proxy-turn.ts";
import { precedesStopInRoll } from "../turns/check-turn.ts";

/** A node of another cluster that runs may be unhealthy for this long, as while it follows a new leader, or while its agent restarts. */
const RECOVERS_WITHIN_MS = 60_000;
/** After this, the answers that have arrived are enough to name what is lost. */
const ANSWERS_WITHIN_MS = 5_000;
/** How long the verdict waits for a neighbouring cluster. The run's work is done, so it waits no longer. */
const VERDICT_WITHIN_MS = 15_000;

/**
 * Whether a run may wait for other clusters. A start does not, nor does a stop with a deadline, or a stop that is repeated on the way to a
 * start.
 */
export const mayWaitForNeighbours = (verb: Verb, options: PlanOptions | null): boolean =>
  verb !== "start" && verb !== "return" && !isHurried(options ?? {}) && !skipsStartChecks(options);

/**
 * Whether the phase's next command begins to take down more nodes. A turn that has begun does not count and may finish, because its node is
 * on its way back.
 */
export function takesMoreDown(run: Run, definition: Definition, phase: RunPhase): boolean {
  const { plan } = phase;
  if (!mayWaitForNeighbours(run.plan.verb, run.options) || !issuesCommands(plan) || plan.part === "start") return false;
  const turn = findTurn(run, phase);
  if (!turn) return takesDown(definition, plan) || run.issued.size === 0;
  const hasBegun = turn.phases.some((one) => one.plan.kind !== "task" && hasIssued(one));
  return !hasBegun && precedesStopInRoll(run, definition, phase);
}

export function checkNeighbours(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  nodes: readonly string[],
): Decision | null {
  // Any other command only ends work that blocks a stop which has begun.
  if (!nodes.some((node) => phase.steps.get(node)?.is === "ahead")) return null;
  const { losses, probeRequests: effects, isComplete } = inspect(run, input, run.watermark);
  const waitedMs = countWaitedMs(input, "neighbours");
  const hasAnswers = isComplete || waitedMs > scaledDeadline(ANSWERS_WITHIN_MS, input.speed);
  if (losses.length === 0 && hasAnswers) return null;
  if (input.proxies?.length && pausesClients(new ProxyTurn(run, input, input.proxies))) return null;
  const isOverdue = waitedMs > scaledDeadline(RECOVERS_WITHIN_MS, input.speed);
  if (isOverdue || (hasAnswers && losses.some(({ is }) => is === "stopped"))) return pauseForLosses(input, losses);
  const objects = losses.length > 0 && (hasAnswers || losses.some(({ is }) => is !== "unknown"));
  const sentence = objects
    ? `Before ${phase.plan.name}: ${describeLosses(losses)}. The run pauses if that lasts a minute.`
    : `Checking ${shortList([...new Set(effects.map(({ cluster }) => cluster))])}, which this job may affect, before ${phase.plan.name}.`;
  return { sentence, timers: keepWaiting(input, "neighbours"), effects, objects };
}

function inspect(run: Run, input: DecisionInput, watermark: number | null): NeighbourReport {
  const report = input.inspectNeighbours?.(run, watermark) ?? { losses: [], probeRequests: [], isComplete: true };
  const accepted = new Set(run.acceptedLosses?.map(nameLoss));
  return { ...report, losses: report.losses.filter((loss) => !accepted.has(nameLoss(loss))).slice(0, MAX_LOSSES) };
}

function pauseForLosses(input: DecisionInput, losses: readonly Loss[]): Decision {
  const reason = `${describeLosses(losses)}. The plan did not foresee that, so the job takes down nothing further`;
  const clusters = [...new Set(losses.map(({ cluster }) => cluster))];
  const refusal = {
    passesWhen: `${shortList(clusters)} ${clusters.length > 1 ? "have" : "has"} recovered (see muster status ${clusters[0]})`,
    override: NEIGHBOUR_DOWN,
    risk: `if this job is the cause, ${shortList(clusters)} may lose more nodes and stop serving. The run pauses again at a further loss`,
  };
  return {
    sentence: `Pausing: ${reason}.`,
    timers: input.timers,
    effects: [
      {
        do: "append",
        event: { type: "paused", rule: NEIGHBOUR_DOWN, reason, node: null, seen: null, refusal, losses },
      },
    ],
  };
}

/**
 * Says why the abort is the first choice at a pause for losses. Returns null if checking again may be enough. An open run keeps Muster from
 * starting a cluster that needs the run's cluster.
 */
export function explainAbort({ cluster, issued, status }: Run): string | null {
  const stopped = status.is === "paused" ? (status.losses ?? []).filter(({ is }) => is === "stopped") : [];
  if (stopped.length === 0) return null;
  const hosts = new Set(issued.keys().map((node) => findNode(cluster, node)?.host));
  return stopped.some(({ host }) => hosts.has(host ?? ""))
    ? "end the run, because its own step may have stopped that node, and the next may stop another"
    : "end the run, so that the other cluster can be started; one resume then continues the job";
}

/**
 * Whether the run checks the other clusters after its last step. No start waits for that check: neither the run's own, nor one that its job
 * makes next.
 */
function awaitsLastCheck(run: Run): boolean {
  const { plan, options } = run;
  const precedesStart =
    (plan.verb === "stop" || halfOf(run) === "drain") && (isRestartStep(options) || options?.job === PATCH_JOB);
  return mayWaitForNeighbours(plan.verb, options) && !precedesStart;
}

/** Waits for a check of the other clusters after the last step, which may have hurt them too. Returns null once they have been checked. */
export function checkNeighboursAtEnd(run: Run, input: DecisionInput): Decision | null {
  if (!awaitsLastCheck(run)) return null;
  const { losses, probeRequests: effects, isComplete } = inspect(run, input, run.watermark);
  if (isComplete && losses.every(({ is }) => is === "stopped")) return null;
  // All waits after the last phase share one timer.
  const timers = watching(input.timers, `outcome/${run.watermark}`, input.now);
  if (input.now - timers.sinceMs > scaledDeadline(VERDICT_WITHIN_MS, input.speed)) return null;
  return { sentence: "Checking the other clusters that this job may have affected.", timers, effects };
}

/**
 * Lists the losses for the run's verdict. Without a check after the last step, only what is beyond doubt in the newest observations counts.
 */
export function listLosses(run: Run, input: DecisionInput, how: "done" | "aborted"): Loss[] {
  const isChecked = how === "done" && awaitsLastCheck(run);
  const { losses } = inspect(run, input, isChecked ? run.watermark : null);
  return mergeLosses(
    run.losses,
    losses.filter(({ is }) => is === "stopped" || (isChecked && is !== "unknown")),
  );
}
