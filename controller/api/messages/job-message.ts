/** A job as a wire message: each step with its run and what it waits for. */

import { inTwoUnits } from "../../../shared/duration-text.ts";
import { isStepFinished } from "../../../shared/job-progress.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { OrderInput as JobMessage } from "../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { OrderStepInput } from "../../../shared/wire/generated/muster/controller/v1/OrderStep.ts";
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunInfoInput } from "../../../shared/wire/generated/muster/controller/v1/RunInfo.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import { estimateTimeLeft, listUsualTimes } from "../../cluster/run/earlier/estimate-run.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { decideJob } from "../../jobs/engine/decide-job.ts";
import { estimateJobLeft } from "../../jobs/engine/estimate-job.ts";
import { findCommand, GOES_LAST, type HostCommand, type Job, type JobStep } from "../../store/jobs/job.ts";
import { NO_CLUSTER, nameStep } from "../../store/jobs/job-events.ts";
import type { Occupant } from "../../store/jobs/occupancy.ts";
import { evaluateJobResult } from "../../store/jobs/results.ts";
import { getKind } from "../../store/jobs/scope.ts";
import { describeWait, listHostPower } from "../../store/jobs/steps.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { NO_AGE, wireAge } from "./age.ts";
import { pauseView } from "./job-choices.ts";
import { describeJobPower } from "./power-message.ts";
import { type RunState, stateOf } from "./run-message.ts";

export type JobState = Exclude<RunState, "aborting">;
export type JobStepState = RunState | "waiting" | "beginning" | "skipped" | "unneeded" | "untouched";
type StepView = OrderStepInput & { readonly state: JobStepState };

/** `wallMs`: milliseconds since 1970. */
export function jobView(orchestrator: OrchestratorApi, job: Job, wallMs: number): JobMessage {
  const { id, verb, who, reason, ticket, status, startedAtMs } = job;
  const steps = job.steps.map((step) => stepView(orchestrator, job, step, wallMs));
  return {
    id,
    verb,
    who,
    reason,
    ticket,
    hosts: listHostPower(job).map((one) => ({ ...one, detail: sanitize(one.detail) })),
    steps,
    startedMs: startedAtMs,
    deadlineMs: Math.round(job.deadline?.atMs ?? 0),
    state: wholeState(job, steps),
    ...evaluateJobResult(job, orchestrator.clusters()),
    endedMs: status.is === "ended" ? status.atMs : 0,
    sentence: sanitize(decideJob(orchestrator.kinds, job).sentence),
    verdict: status.is === "ended" ? sanitize(status.verdict) : "",
    ...describeJobPower(orchestrator, job),
    ...(status.is === "paused" ? { pause: pauseView(orchestrator.kinds, job, status) } : {}),
  };
}

/** Not part of `jobView`, which lists and the status use. */
export function findTimeLeft(orchestrator: OrchestratorApi, job: Job, wallMs: number): number {
  const leftMs = estimateJobLeft(getKind(orchestrator.kinds, job), job, wallMs, ({ cluster }) => {
    const run = orchestrator.openRuns(cluster)[0]?.run;
    return run ? estimateTimeLeft(run, listUsualTimes(run, orchestrator.runs(cluster)), wallMs) : null;
  });
  return wireAge(leftMs);
}

/** As a row of a list. */
export function jobInfo(orchestrator: OrchestratorApi, job: Job, wallMs: number): RunInfoInput {
  const { steps = [], pause: _pause, verdict, sentence = "", ...about } = jobView(orchestrator, job, wallMs);
  const progress = { steps: steps.length, stepsFinished: steps.filter(isStepFinished).length };
  return { ...about, ...(job.status.is !== "ended" && progress), sentence: verdict || sentence };
}

/** Stands in for the run of a cluster that waits for its turn. Null if the cluster waits for nothing. */
export function waitingView(orchestrator: OrchestratorApi, name: string): RunMessage | null {
  const occupant = waitingIn(orchestrator, name);
  if (!occupant || orchestrator.openRuns(name).length > 0) return null;
  const { job, step } = occupant;
  const { cluster, definition } = orchestrator.cluster(name);
  return {
    id: "",
    cluster: name,
    product: cluster.product,
    title: definition.title,
    verb: step.verb,
    state: "waiting",
    who: job.who,
    reason: job.reason,
    ticket: job.ticket,
    startedMs: job.startedAtMs,
    leftMs: NO_AGE,
    sentence: describeTurn(orchestrator, occupant),
  };
}

/** The cluster's place in a job, for its status. */
export function describePlaceInJob(
  orchestrator: OrchestratorApi,
  name: string,
): { order: string; orderSentence: string } {
  const occupant = orchestrator.jobs.findOccupant(name);
  if (!occupant) return { order: "", orderSentence: "" };
  const waiting = waitingIn(orchestrator, name);
  return { order: occupant.job.id, orderSentence: waiting ? describeTurn(orchestrator, occupant) : "" };
}

function waitingIn(orchestrator: OrchestratorApi, name: string): Occupant | null {
  const occupant = orchestrator.jobs.findOccupant(name);
  return occupant?.step.state === "ahead" ? occupant : null;
}

function describeTurn({ jobs }: OrchestratorApi, { job, step }: Occupant): string {
  if (job.status.is === "paused") return sanitize(`${job.id} is paused: ${job.status.reason}.`);
  const wait = `${describeWait(job, step)} (${job.id}).`;
  const whyRefused = ({ index }: JobStep): string => jobs.whyRefused({ id: job.id, step: index });
  const refused = job.steps.find((one) => one.batch === step.batch && one.state === "ahead" && whyRefused(one));
  if (!refused || !step.batch) return sanitize(wait);
  return sanitize(`${wait} The step "${nameStep(refused)}" cannot begin yet: ${whyRefused(refused)}.`);
}

function stepView(orchestrator: OrchestratorApi, job: Job, step: JobStep, wallMs: number): StepView {
  const { cluster, verb, host = "", after, skipped = "", givenUp } = { ...NO_CLUSTER, ...step };
  const about = { cluster, verb, host, after: [...after], asks: step.asks === true, elapsedMs: NO_AGE };
  const run = step.kind === "run" && step.work && describeRun(orchestrator, step.work, wallMs);
  switch (step.state) {
    case "ahead": {
      if (job.status.is === "ended") return { ...about, state: "untouched", sentence: "" };
      const of = { id: job.id, step: step.index };
      if (step.waiting || !orchestrator.jobs.isBeginning(of))
        return { ...about, state: "waiting", sentence: sanitize(`${describeWait(job, step)}.`) };
      const refusal = orchestrator.jobs.whyRefused(of);
      const checking = step.kind === "run" ? "Checking it and planning." : "Checking the host.";
      return { ...about, state: "beginning", sentence: sanitize(refusal ? `Checking again: ${refusal}.` : checking) };
    }
    case "skipped":
      return { ...about, state: "skipped", sentence: sanitize(skipped) };
    case "given-up":
      return { ...about, ...run, state: "failed", sentence: sanitize(`Given up: ${givenUp}`) };
    case "unneeded":
      return { ...about, state: "unneeded", sentence: "" };
    default:
      return { ...about, ...(run || describeCommand(job, step, wallMs)) };
  }
}

const AWAITED: Partial<Record<HostCommand["action"], string>> = {
  reboot: "the agent to answer with a new boot id",
  "power-off": "the host to power off",
  "hard-off": "its power device to report off",
  "power-on": "its agent to answer",
  "await-agent": "its agent to answer",
};

function describeCommand(job: Job, step: JobStep, wallMs: number): StepView {
  const { status, startedAtMs = 0 } = step.work ?? {};
  if (status?.is === "ended")
    return { state: status.how, sentence: sanitize(status.verdict), elapsedMs: wireAge(status.atMs - startedAtMs) };
  const command = findCommand(step);
  if (!command) throw new TypeError(`step ${step.index} of ${job.id} has no command`);
  const { action, argv, withinMs, last, note } = command;
  if (last && !(job.status.is === "ended" && job.status.how === "aborted"))
    return { state: "done", sentence: GOES_LAST, elapsedMs: NO_AGE };
  if (job.status.is === "ended" && action === "download")
    return { state: "aborted", sentence: "The download may continue; it installs nothing.", elapsedMs: NO_AGE };
  if (job.status.is === "ended")
    return { state: "aborted", sentence: "Its result is unknown; it was not killed.", elapsedMs: NO_AGE };
  const awaited = AWAITED[action] ?? `${argv.join(" ")} to end`;
  const sentence = sanitize(`Waiting for ${awaited}, at most ${inTwoUnits(withinMs)}${note ? `; ${note}` : ""}.`);
  return { state: "running", sentence, elapsedMs: wireAge(wallMs - startedAtMs) };
}

function describeRun(orchestrator: OrchestratorApi, known: RunSummary, wallMs: number): StepView {
  const { id, cluster } = known;
  // The job does not follow the phases of an open run.
  const run = (known.status.is !== "ended" && orchestrator.runs(cluster).find((one) => one.id === id)) || known;
  const { status, phase, phases } = run;
  const until = status.is === "ended" ? status.atMs : wallMs;
  return {
    run: id,
    state: stateOf(run),
    runPhase: phase,
    runPhases: phases,
    sentence: sanitize(status.is === "ended" ? status.verdict : (orchestrator.openRuns(cluster)[0]?.sentence ?? "")),
    elapsedMs: wireAge(until - run.startedAtMs),
  };
}

function wholeState({ status, deadline, options, steps: own }: Job, steps: readonly OrderStepInput[]): JobState {
  if (status.is === "ended") return status.how;
  // Whoever watches leaves at a pause, and should first see the other clusters to their end.
  const isDue = ({ state, after = [] }: OrderStepInput, i: number) =>
    state === "waiting" && !own[i]?.waiting && after.every((before) => steps[before]?.state === "done");
  const isMoving = () =>
    steps.some((step, i) => step.state === "running" || step.state === "beginning" || isDue(step, i));
  if (deadline && status.is === "running" && (isUnattendedRequest(options) || isMoving())) return "running";
  return status.is === "paused" || steps.some(({ state }) => state === "paused") ? "paused" : "running";
}
