/** The states of a run or a job, by its name: only here does it matter which of the two it is. */
import { isJobId } from "../../store/jobs/job-events.ts";
import type { RunOrJob } from "../output/run/run-or-job.ts";
import { shownJob } from "../output/run/shown-job.ts";
import { shownRun } from "../output/run/shown-run.ts";
import type { FleetSession } from "./session.ts";

/** `present`: of a cluster without an open run, also how it stands now. */
export async function latestState(fleet: FleetSession, name: string, present = false): Promise<RunOrJob> {
  if (isJobId(name)) return shownJob(await fleet.call("GetOrder", { order: name }));
  return shownRun(await fleet.call("GetRun", { run: name, present }));
}

/** Each state as it changes. Ends silently when the signal aborts. */
export async function* watchStates(fleet: FleetSession, name: string, signal: AbortSignal): AsyncGenerator<RunOrJob> {
  if (isJobId(name)) {
    for await (const job of fleet.watch("WatchOrder", { order: name }, signal)) yield shownJob(job);
  } else {
    for await (const run of fleet.watch("WatchRun", { run: name }, signal)) yield shownRun(run);
  }
}

export const kindOf = (name: string): "run" | "order" => (isJobId(name) ? "order" : "run");
