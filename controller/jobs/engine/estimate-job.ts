/** Estimates how long a job takes. Each step is timed by its own history, and scheduled as the job would begin it. Pure. */

import { isHostAction, isQuestion } from "../../../shared/config/patching.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { takesDown } from "../../cluster/plan/checks/stop-checks.ts";
import { isRollHalf } from "../../cluster/plan/drain/roll-halves.ts";
import { isOwnPhase, issuesCommands } from "../../cluster/plan/phase-kinds.ts";
import type { Plan } from "../../cluster/plan/plan-types.ts";
import { findHookPoint } from "../../cluster/plan/tasks/task-phases.ts";
import {
  type Estimate,
  type FindTime,
  findOutage,
  readHistory,
  subtractSpent,
  sumTimings,
  type TimedPhase,
  type Timing,
  timePhases,
} from "../../cluster/run/earlier/estimate-run.ts";
import { nameWholeRun } from "../../cluster/run/earlier/phase-times.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { median } from "../../cluster/run/earlier/typical-duration.ts";
import { isRun, type Job, type JobStep, listBatches, type RunStep, readSteps } from "../../store/jobs/job.ts";
import { measureStepTimes, type PastJobs, readStepHistory } from "../../store/jobs/past-jobs.ts";
import { isResolved } from "../../store/jobs/steps.ts";
import type { JobKind } from "./kind.ts";
import type { PlannedJob } from "./planned-job.ts";
import { scheduleSteps } from "./schedule-steps.ts";

export interface JobHistory {
  readonly past: PastJobs;
  readonly runsOf: (cluster: string) => readonly RunSummary[];
  readonly definitionOf: (cluster: string) => Definition;
}

interface TimedStep extends Timing {
  /** When the outage of the step's cluster begins and ends, counted from the beginning of the step. */
  readonly fromMs?: number | null;
  readonly untilMs?: number | null;
}

/** Adds the estimate to a planned job, and to each step its expected duration. The id of the plan does not change. */
export function estimateJob(
  kind: JobKind,
  planned: PlannedJob,
  options: Job["options"],
  history: JobHistory,
): PlannedJob {
  if (planned.plans.some(({ mode }) => mode)) return planned;
  const steps = readSteps(planned.steps);
  const findStepTime = readStepHistory(history.past, listBatches(steps));
  const runs = Map.groupBy(steps.filter(isRun), ({ cluster }) => cluster);
  const reboots = steps.some(({ verb }) => verb === "reboot");
  const ofRuns = new Map(
    planned.plans.flatMap((plan) => timeRuns(plan, runs.get(plan.cluster) ?? [], history, reboots)),
  );
  const timed = steps.map((step): TimedStep => {
    const ms = findStepTime(step);
    if (isRun(step)) return delay(ofRuns.get(step) ?? { ms: 0, unmeasured: [`the ${step.verb}`] }, ms ?? 0);
    if (step.kind === "power" && (step.leftOn || step.last)) return { ms: 0, unmeasured: [] };
    return { ms: ms ?? 0, unmeasured: ms === null ? [nameCommand(step)] : [] };
  });
  const { beginsMs, totalMs } = scheduleSteps(
    kind,
    { options, steps },
    timed.map(({ ms }) => ms),
  );
  const findTimes = (own: readonly RunStep[], key: "fromMs" | "untilMs"): number[] =>
    own.flatMap(({ index }) => {
      const ms = timed[index]?.[key] ?? null;
      return ms === null ? [] : (beginsMs[index] ?? 0) + ms;
    });
  const outages = [...runs].flatMap(([cluster, own]): Estimate["outages"] => {
    const [[fromMs], [untilMs]] = [findTimes(own, "fromMs"), findTimes(own, "untilMs")];
    return fromMs === undefined || untilMs === undefined ? [] : [{ cluster, ms: untilMs - fromMs }];
  });
  return {
    ...planned,
    steps: planned.steps.map((step, i) =>
      timed[i]?.unmeasured.length === 0 ? { ...step, expectedMs: timed[i].ms } : step,
    ),
    estimate: { ms: totalMs, unmeasured: sumTimings(timed).unmeasured, outages },
  };
}

const nameCommand = ({ verb }: JobStep): string =>
  isHostAction(verb) && isQuestion(verb) ? `the check ${verb}` : `the ${verb}`;

const delay = ({ ms, unmeasured, fromMs = null, untilMs = null }: TimedStep, byMs: number): TimedStep => ({
  ms: ms + byMs,
  unmeasured,
  fromMs: fromMs === null ? null : fromMs + byMs,
  untilMs: untilMs === null ? null : untilMs + byMs,
});

/** Times each of a cluster's runs in the job, from the one plan that stands for all of them. */
function timeRuns(
  plan: Plan,
  steps: readonly RunStep[],
  history: JobHistory,
  reboots: boolean,
): [RunStep, TimedStep][] {
  const definition = history.definitionOf(plan.cluster);
  const findTime = readHistory(history.runsOf(plan.cluster));
  const timed = timePhases(plan, findTime);
  const shares = steps.length === 1 ? [timed] : sharePhases(definition, timed, steps);
  return steps.map((step, i) => {
    const own = shares[i] ?? [];
    if (isRollHalf(step.verb) && step.verb !== plan.verb) return [step, timeHalf(plan, step, own, findTime)];
    const planned = { ...sumTimings(own), ...findOutage(definition, own) };
    const afterBootMs = reboots && step.verb === "start" ? findTime(nameWholeRun(plan, "start", [], false)) : null;
    return [step, afterBootMs === null ? planned : replaceStart(planned, own, afterBootMs)];
  });
}

/** Replaces the time of a start's own phases by `ownMs`. What follows the outage keeps its duration. */
function replaceStart(planned: TimedStep, timed: readonly TimedPhase[], ownMs: number): TimedStep {
  const whole = sumTimings([{ ms: ownMs, unmeasured: [] }, ...timed.filter(({ phase }) => !isOwnPhase(phase))]);
  return { ...whole, untilMs: Math.max(0, whole.ms - planned.ms + (planned.untilMs ?? planned.ms)) };
}

/** Divides the phases of a plan among the steps: returns for each step the phases that its run will have. */
function sharePhases(definition: Definition, timed: readonly TimedPhase[], steps: readonly RunStep[]): TimedPhase[][] {
  const {
    rollCall = [],
    ofTurns = [],
    ofRoll = [],
    ofParts = [],
  } = Object.groupBy(timed, ({ phase }) => {
    if (phase.kind === "roll-call") return "rollCall";
    if (phase.part !== "roll") return "ofParts";
    return phase.turn === undefined ? "ofRoll" : "ofTurns";
  });
  const byNode = Map.groupBy(ofTurns, ({ phase }) => phase.nodes[0]);
  const checks = ofRoll.filter(({ phase }) => !issuesCommands(phase));
  const { first = [], last = [] } = Object.groupBy(
    ofRoll.filter(({ phase }) => issuesCommands(phase)),
    (one) => (isAfterTask(one) ? "last" : "first"),
  );
  const selectOwn = ({ verb, nodes }: RunStep): TimedPhase[] => {
    if (!nodes) return ofParts.filter(({ phase }) => phase.part === verb);
    const turns = nodes.map((node) => byNode.get(node) ?? []);
    if (verb === "roll") return [...checks, ...turns.flat()];
    if (verb === "drain") return [...checks, ...turns.flatMap((turn) => turn.slice(0, countDrained(definition, turn)))];
    return turns.flatMap((turn) => turn.slice(countDrained(definition, turn)));
  };
  return steps.map((step, i) => [
    ...rollCall,
    ...(i === 0 ? first : []),
    ...selectOwn(step),
    ...(i === steps.length - 1 ? last : []),
  ]);
}

const isAfterTask = ({ phase }: TimedPhase): boolean => phase.kind === "task" && findHookPoint(phase.task) === "after";

/** How many phases of a node's turn belong to its drain. */
const countDrained = (definition: Definition, turn: readonly TimedPhase[]): number =>
  turn.findLastIndex((one) => (one.phase.kind === "task" ? !isAfterTask(one) : takesDown(definition, one.phase))) + 1;

/** Times a drain or a return. Earlier drains and returns are preferred to the phases of a roll, which may have other commands. */
function timeHalf(plan: Plan, { verb, nodes = [] }: RunStep, timed: readonly TimedPhase[], findTime: FindTime): Timing {
  const { own = [], added = [] } = Object.groupBy(timed, ({ phase }) => (isOwnPhase(phase) ? "own" : "added"));
  const isIdle = plan.phases.length === 0;
  const ms = findTime(nameWholeRun(plan, verb, nodes, isIdle));
  const ofRoll = sumTimings(own);
  const isUnknown = ms === null && (isIdle || ofRoll.unmeasured.length > 0);
  return sumTimings([{ ms: ms ?? ofRoll.ms, unmeasured: isUnknown ? [`the ${verb}`] : [] }, ...added]);
}

/**
 * Estimates the time that a job has left. Null unless it is running on time, and every remaining step was measured, in earlier jobs or on
 * this job's first hosts. `findRunLeft` returns the time left of an open run.
 */
export function estimateJobLeft(
  kind: JobKind,
  job: Job,
  wallMs: number,
  findRunLeft: (step: RunStep) => number | null,
): number | null {
  if (job.status.is !== "running" || job.steps.some(({ waiting, state }) => waiting || state === "broken")) return null;
  const nameKind = (step: JobStep): string => (isRun(step) ? `${step.verb} ${step.cluster}` : step.verb);
  const finished = Map.groupBy(measureStepTimes(job), ({ step }) => nameKind(step));
  const soFar = new Map([...finished].map(([name, own]) => [name, median(own.map(({ ms }) => ms))]));
  const durations = job.steps.map((step) => {
    if (isResolved(step)) return 0;
    const seenMs = soFar.get(nameKind(step));
    // For a patch, this job's own times come first: it may install more than the last one did.
    const usualMs = (step.verb === "patch" ? (seenMs ?? step.expectedMs) : (step.expectedMs ?? seenMs)) ?? null;
    if (step.state === "ahead" || !step.work) return usualMs;
    if (step.work.status.is !== "running") return null;
    const byStep = usualMs === null ? null : subtractSpent(usualMs, wallMs - step.work.startedAtMs);
    return (isRun(step) ? findRunLeft(step) : null) ?? byStep;
  });
  return durations.every((ms) => ms !== null) ? scheduleSteps(kind, job, durations).totalMs : null;
}
