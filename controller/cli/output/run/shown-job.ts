/** What `muster` prints about a job of several clusters. */

import type { Order } from "../../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { OrderStep } from "../../../../shared/wire/generated/muster/controller/v1/OrderStep.ts";
import { listReachedSteps } from "../patch/patch-steps.ts";
import { jobStepKey, renderJob, renderJobLine } from "./render-job.ts";
import type { ProgressEvent, RunOrJob } from "./run-or-job.ts";

export function shownJob(job: Order): RunOrJob {
  const { id, state, verdict, ...rest } = job;
  return {
    id,
    state,
    pausedRun: job.pause ? undefined : job.steps.find((step) => step.state === "paused")?.run,
    document: { order: id, state, verdict, ...rest },
    // As of when it arrived: the times of its steps do not advance by themselves either.
    live: ({ wallMs, sinceMs, away: unavailable, rows }, style) =>
      [
        renderJob(job, wallMs - sinceMs, style, Math.max(3, Math.floor(rows / 3))),
        ...(unavailable === "" ? [] : [unavailable]),
      ].join("\n"),
    events: () => listJobEvents(job),
    waits: (wallMs) => {
      const active = job.steps.filter(({ state }) => ["beginning", "running", "paused"].includes(state));
      const awaited = active.length > 0 ? active : listDueSteps(job);
      return awaited.map((step) => renderJobLine(job, step, wallMs));
    },
    outcome: (liveIsShown, wallMs, style) => (liveIsShown && state !== "paused" ? null : renderJob(job, wallMs, style)),
    answer: (wallMs, style) => renderJob(job, wallMs, style),
    explain: (wallMs, style) => renderJob(job, wallMs, style),
  };
}

const listDueSteps = (job: Order): OrderStep[] => listReachedSteps(job).filter(({ state }) => state === "waiting");

/** A step that is being planned has not begun, and what a run does at a moment is no event. */
function listJobEvents(job: Order): ProgressEvent[] {
  // What a due step waits for, such as the next window, changes while its state does not.
  const dueSteps = new Set(job.pause ? [] : listDueSteps(job));
  const shown = new Set(job.verb === "patch" ? listReachedSteps(job) : job.steps);
  return job.steps.flatMap((step, index): ProgressEvent[] => {
    if (!shown.has(step) || step.state === "beginning") return [];
    const brief = step.state === "running" && step.run !== "" ? { ...step, sentence: "" } : step;
    return [
      {
        subject: String(index),
        key: dueSteps.has(step) ? `${jobStepKey(step)} ${step.sentence}` : jobStepKey(step),
        isPast: false,
        render: (wallMs) => renderJobLine(job, brief, wallMs),
      },
    ];
  });
}
