/** Ends a run that is paused at a failed task, when a person closes its job by hand. */

import type { Clock } from "../../shared/clock.ts";
import type { OrchestratorApi } from "../api/orchestrator-api.ts";
import { nameRootJob } from "../cluster/run/model/evolve-changes.ts";
import { mayCloseByHand } from "../cluster/run/model/run-tasks.ts";

/** How long to wait for the run's end. It has no open command, so it ends as soon as its abort is journalled. */
const ENDS_WITHIN_MS = 5_000;
const POLL_MS = 50;

interface Closing {
  readonly cluster: string;
  readonly job: string;
  readonly who: string;
  readonly reason: string;
}

/**
 * Aborts the job's run if it is paused at a failed task, and does nothing to any other run. If the run is still open afterwards, the
 * request to close the job is refused.
 */
export async function endRunPausedAtTask(
  orchestrator: Pick<OrchestratorApi, "openRuns" | "request">,
  clock: Clock,
  { cluster, job, who, reason }: Closing,
): Promise<void> {
  const run = orchestrator.openRuns(cluster)[0]?.run;
  if (!run || nameRootJob(run) !== job || !mayCloseByHand(run)) return;
  await orchestrator.request(run.id, { do: "abort", who, reason });
  const untilMs = clock.now() + ENDS_WITHIN_MS;
  while (orchestrator.openRuns(cluster)[0]?.run.id === run.id && clock.now() < untilMs) await clock.sleep(POLL_MS);
}
