/** Validates what operators ask of a job, and returns the event to record. Pure. */

import { MusterError } from "../../../shared/errors.ts";
import { isPower, type Job, type JobStep, pickSteps } from "../../store/jobs/job.ts";
import type { JobEventBody, JobPauseRule } from "../../store/jobs/job-events.ts";
import { endJob, listInState, mayCutPower, nameSubject } from "../../store/jobs/steps.ts";
import { type PolicyKind, selectPolicy } from "./policy.ts";

export type OperatorJobRequest =
  /** `rule` is set if Muster itself pauses the job. */
  | { readonly do: "pause"; readonly who: string; readonly reason: string; readonly rule?: JobPauseRule }
  | { readonly do: "resume"; readonly who: string; readonly reason?: string; readonly accept?: readonly string[] }
  | { readonly do: "retry"; readonly who: string; readonly cluster: string }
  | { readonly do: "skip" | "hard-off"; readonly who: string; readonly cluster: string; readonly reason: string }
  | { readonly do: "abort"; readonly who: string; readonly reason: string };

/** Returns the event that carries out the request, or null if there is nothing to do. Throws wrong-run-state, not-found. */
export function validateJobRequest(
  kinds: readonly PolicyKind[],
  job: Job,
  request: OperatorJobRequest,
): JobEventBody | null {
  const { id, status, steps } = job;
  const { who } = request;
  if (status.is === "ended") throw new MusterError("wrong-run-state", `${id} has ended: ${status.how}`);
  switch (request.do) {
    case "pause": {
      if (status.is === "paused") return null;
      if (request.rule) return { type: "order-paused", rule: request.rule, reason: request.reason, step: null };
      const reason = `${who} asked for the pause${request.reason === "" ? "" : `: ${request.reason}`}`;
      return { type: "order-paused", rule: "asked", reason, step: null, who, said: request.reason };
    }
    case "resume":
      return resume(kinds, job, request);
    case "retry": {
      const failed =
        status.is === "paused" ? [...listInState(job, "broken"), ...pickSteps(job, [status.step ?? -1])] : [];
      const isNamed = (step: JobStep): boolean => [nameSubject(step), step.host].includes(request.cluster);
      if (!failed.some((step) => isNamed(step) && step.state !== "open"))
        throw new MusterError(
          "wrong-run-state",
          `${id} has no failed step of ${request.cluster}; see: muster why ${id}`,
        );
      return validateJobRequest(kinds, job, { do: "resume", who });
    }
    case "skip":
      return {
        type: "order-skipped",
        who,
        ...selectPolicy(kinds, job).skip(job, request.cluster),
        reason: request.reason,
      };
    case "hard-off": {
      const { cluster: host, reason } = request;
      const step = steps.filter(isPower).find((one) => one.verb === "power-off" && one.host === host);
      if (!step) throw new MusterError("not-found", `${id} powers off no host ${host}`);
      if (mayCutPower(job, step)) return { type: "hard-off-asked", step: step.index, who, reason };
      throw new MusterError(
        "wrong-run-state",
        `the power of ${host} is cut only in a pause of ${id}, if the host has a power device, its nodes were seen stopped, and its shutdown has not ended`,
      );
    }
    case "abort": {
      const reason = request.reason === "" ? "" : ` (${request.reason})`;
      return endJob(job, "aborted", `Aborted by ${who}${reason}${selectPolicy(kinds, job).describeAbort(job)}`);
    }
  }
}

function resume(
  kinds: readonly PolicyKind[],
  job: Job,
  request: Extract<OperatorJobRequest, { do: "resume" }>,
): JobEventBody | null {
  const { id, status } = job;

  const { who, accept = [] } = request;
  const answer = selectPolicy(kinds, job).answerPause?.(job, accept);
  if (!answer && accept.length > 0)
    throw new MusterError(
      "wrong-run-state",
      `${id} has no pause that --override ${accept.join(",")} answers; for its choices, see: muster why ${id}`,
    );
  const anew = [...listInState(job, "broken").flatMap(({ work }) => work?.id ?? []), ...(answer?.anew ?? [])];
  return status.is === "running"
    ? null
    : { type: "order-resumed", who, ...answer, anew, ...(request.reason && { reason: request.reason }) };
}
