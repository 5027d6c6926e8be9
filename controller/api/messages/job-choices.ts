/** What a person can do about a job that is paused, or has ended unfinished. */

import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { OrderInput as JobMessage } from "../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { PauseInput } from "../../../shared/wire/generated/muster/controller/v1/Pause.ts";
import type { Choice } from "../../cluster/run/base/choice.ts";
import type { JobKind } from "../../jobs/engine/kind.ts";
import type { Job, JobPause } from "../../store/jobs/job.ts";
import { getKind } from "../../store/jobs/scope.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { adviseAfterWork, adviseOnJob } from "./next-steps.ts";

export function pauseView(kinds: readonly JobKind[], job: Job, pause: JobPause): PauseInput {
  return {
    rule: pause.rule,
    reason: sanitize(pause.reason),
    sinceMs: pause.atMs,
    choices: listChoices(kinds, job, pause),
  };
}

function listChoices(kinds: readonly JobKind[], job: Job, pause: JobPause): Choice[] {
  return getKind(kinds, job)
    .listChoices(job, pause)
    .map((one) => (pause.rule === "asked" && one.asks === "resume" ? { ...one, does: "resume" } : one));
}

/** For one job on a screen. Lists leave this out, because it makes plans. */
export function addJobAdvice(orchestrator: OrchestratorApi, job: Job, shown: JobMessage, wallMs: number): JobMessage {
  const { status, clusters } = job;
  if (status.is === "ended") {
    const isLatest = (cluster: string): boolean =>
      orchestrator.jobs.all().find((one) => one.clusters.includes(cluster))?.id === job.id;
    const own = status.how === "done" ? [] : clusters.filter(isLatest);
    const next = own
      .values()
      .map((cluster) => adviseAfterWork(orchestrator, cluster, wallMs))
      .find((steps) => steps.length > 0);
    return { ...shown, next: [...(next ?? [])] };
  }
  if (!shown.pause || status.is !== "paused") return shown;
  const choices = adviseOnJob(orchestrator, job, listChoices(orchestrator.kinds, job, status), wallMs);
  return { ...shown, pause: { ...shown.pause, choices } };
}
