import { expect, test } from "vitest";
import { validateJobRequest } from "../../../../controller/jobs/engine/job-request.ts";
import { JOB_KINDS } from "../../../../controller/jobs/kinds.ts";
import { evolveJob, type Job } from "../../../../controller/store/jobs/job.ts";

const ANN = { who: "ann", reason: "" };
const RUNNING: Job = evolveJob(null, {
  ...{ type: "order-created", atMs: 1, job: "order.7", verb: "stop", ...ANN, ticket: "" },
  ...{ onPause: "ask", options: { overrides: [], without: [], leader: null } },
  steps: [
    { cluster: "a", verb: "stop", after: [] },
    { cluster: "b", verb: "stop", after: [0] },
  ],
});
const PAUSED_AT_A = evolveJob(RUNNING, { type: "order-paused", atMs: 2, rule: "asked", reason: "", step: 0 });

test("a repeated pause or resume records nothing", () => {
  expect(validateJobRequest(JOB_KINDS, PAUSED_AT_A, { do: "pause", ...ANN })).toBeNull();
  expect(validateJobRequest(JOB_KINDS, RUNNING, { do: "resume", ...ANN })).toBeNull();
});

test("a retry resumes the order only if it names the step at which the order has paused", () => {
  const retry = (job: Job, cluster: string) => validateJobRequest(JOB_KINDS, job, { do: "retry", ...ANN, cluster });
  expect(retry(PAUSED_AT_A, "a")).toMatchObject({ type: "order-resumed" });
  expect(() => retry(PAUSED_AT_A, "b")).toThrow("order.7 has no failed step of b");
  expect(() => retry(RUNNING, "a")).toThrow("order.7 has no failed step of a");
});

test("a repeated or misspelt skip does not take another cluster's step", () => {
  const skip = (job: Job, cluster: string) => validateJobRequest(JOB_KINDS, job, { do: "skip", ...ANN, cluster });
  const skipped = { type: "order-skipped", ...ANN, step: 0 } as const;
  expect(skip(PAUSED_AT_A, "a")).toEqual(skipped);
  expect(() => skip(evolveJob(PAUSED_AT_A, { ...skipped, atMs: 3 }), "a")).toThrow("no step of a left to skip");
  expect(() => skip(PAUSED_AT_A, "c")).toThrow("order.7 has no step of c");
});

test("an order that has ended cannot be resumed", () => {
  const ended = evolveJob(PAUSED_AT_A, { type: "order-ended", atMs: 3, how: "aborted", verdict: "" });
  expect(() => validateJobRequest(JOB_KINDS, ended, { do: "resume", ...ANN })).toThrow("order.7 has ended: aborted");
});
