/** `muster pause|resume|retry|skip|abort`: sends the operator request to a run or a job and prints the result. */

import { MusterError } from "../../../shared/errors.ts";
import type { ResponseOf } from "../../../shared/wire/fleet-methods.ts";
import { isJobId } from "../../store/jobs/job-events.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT, UsageError } from "../context/exit-codes.ts";
import type { RunOrJob } from "../output/run/run-or-job.ts";
import { shownJob } from "../output/run/shown-job.ts";
import { shownRun } from "../output/run/shown-run.ts";
import type { FleetSession } from "./session.ts";

export type OperatorRequest =
  | { readonly what: "pause" | "abort"; readonly reason: string }
  | { readonly what: "resume"; readonly accept: readonly string[]; readonly reason?: string }
  | { readonly what: "retry"; readonly node: string }
  /** `node`: for a job, the cluster whose next step is left out. */
  | { readonly what: "skip" | "hard-off"; readonly node: string; readonly reason: string };

export async function sendRequest(context: CliContext, name: string, request: OperatorRequest): Promise<number> {
  const { terminal } = context;
  const now = await askWhatIsPaused(await context.fleet(), name, request, currentUser(terminal.env));
  printResult(context, now.document, (style) => now.answer(terminal.clock.wall(), style));
  const mayBePaused = request.what === "pause" || request.what === "abort";
  return now.state === "paused" && !mayBePaused ? EXIT.paused : EXIT.done;
}

export const isOutOfPlace = (error: unknown): error is MusterError =>
  error instanceof MusterError && (error.code === "wrong-run-state" || error.code === "not-found");

/** A job, its run and their cluster all reach the one that waits for this request. */
async function askWhatIsPaused(
  fleet: FleetSession,
  name: string,
  request: OperatorRequest,
  who: string,
): Promise<RunOrJob> {
  if (isJobId(name)) return await askJobOrItsRuns(fleet, name, request, who);
  try {
    return await askRunOrJob(fleet, name, request, who);
  } catch (error) {
    const jobId = isOutOfPlace(error) || request.what === "hard-off" ? await findOpenJob(fleet, name) : undefined;
    if (!jobId) throw error;
    return await askRunOrJob(fleet, jobId, request, who);
  }
}

/** The one that has this cluster or run, unless a run is open: its refusal stands. */
async function findOpenJob(fleet: FleetSession, name: string): Promise<string | undefined> {
  const run = await fleet.call("GetRun", { run: name }).catch(() => null);
  if (run?.id && run.endedMs === 0) return undefined;
  const cluster = run?.cluster ?? name;
  const listed = await fleet.call("ListOrders", { cluster, open: true }).catch(() => null);
  const own = listed?.runs.filter(({ id }) => name === cluster || id === run?.order) ?? [];
  return (own.find(({ state }) => state === "paused") ?? own[0])?.id;
}

async function askJobOrItsRuns(
  fleet: FleetSession,
  name: string,
  request: OperatorRequest,
  who: string,
): Promise<RunOrJob> {
  const askJob = (): Promise<RunOrJob> => askRunOrJob(fleet, name, request, who);
  if (request.what === "pause" || request.what === "hard-off") return await askJob();
  const { steps, pause, endedMs } = await fleet.call("GetOrder", { order: name });
  const paused = steps.flatMap(({ state, run }) => (state === "paused" ? run : []));
  if (paused.length === 0) return await askJob();
  if ("node" in request)
    return await askFirstThatFits(fleet, request.what === "skip" ? [name, ...paused] : [...paused, name], request, who);
  // An override names a rule, and the runs of other clusters may have one of the same name.
  if (request.what === "resume" && request.accept.length > 0 && paused.length > 1)
    throw new UsageError(`${paused.join(" and ")} are paused`, "name the run that the override is for");
  // The job goes first, so that it begins no other run after an abort.
  const ofJob = request.what === "resume" ? { ...request, accept: [] } : request;
  if (endedMs === 0 && (pause || request.what === "abort")) await askRunOrJob(fleet, name, ofJob, who);
  for (const run of paused) await askRun(fleet, run, request, who);
  return shownJob(await fleet.call("GetOrder", { order: name }));
}

/** Throws the refusal of the first. */
async function askFirstThatFits(
  fleet: FleetSession,
  names: readonly string[],
  request: OperatorRequest,
  who: string,
): Promise<RunOrJob> {
  let refusal: unknown;
  for (const name of names) {
    try {
      return await askRunOrJob(fleet, name, request, who);
    } catch (error) {
      if (!isOutOfPlace(error)) throw error;
      refusal ??= error;
    }
  }
  throw refusal;
}

export async function askRunOrJob(
  fleet: FleetSession,
  name: string,
  request: OperatorRequest,
  who: string,
): Promise<RunOrJob> {
  if (!isJobId(name)) return shownRun(await askRun(fleet, name, request, who));
  const accept = request.what === "resume" ? [...request.accept] : [];
  // An ended job takes overrides for its new plan, which the caller then asks for.
  if (accept.length > 0 && !(await offersOverride(fleet, name)))
    throw new MusterError(
      "wrong-run-state",
      `no run of ${name} is paused, so --override ${accept[0]} cannot be applied; for the job's choices, see: muster why ${name}`,
    );
  const reason = ("reason" in request && request.reason) || "";
  const cluster = "node" in request ? request.node : "";
  return shownJob(await fleet.call("AskOrder", { order: name, what: request.what, who, reason, cluster, accept }));
}

async function offersOverride(fleet: FleetSession, job: string): Promise<boolean> {
  const { pause } = await fleet.call("GetOrder", { order: job });
  return pause?.choices.some(({ accept }) => accept.length > 0) ?? false;
}

function askRun(
  fleet: FleetSession,
  run: string,
  request: OperatorRequest,
  who: string,
): Promise<ResponseOf<"GetRun">> {
  switch (request.what) {
    case "pause":
      return fleet.call("Pause", { run, who, reason: request.reason });
    case "abort":
      return fleet.call("Abort", { run, who, reason: request.reason });
    case "resume":
      return fleet.call("Resume", {
        run,
        who,
        accept: [...request.accept],
        ...(request.reason && { reason: request.reason }),
      });
    case "retry":
      return fleet.call("Retry", { run, node: request.node, who });
    case "hard-off":
      throw new UsageError(
        "--hard-off is for a job that powers hosts off",
        "name it: muster retry order.7 HOST --hard-off",
      );
    case "skip":
      return fleet.call("Skip", { run, node: request.node, reason: request.reason, who });
  }
}
