import { expect, it } from "vitest";
import type { RunSummary } from "../../../../controller/cluster/run/earlier/summarize-run.ts";
import { decideJob } from "../../../../controller/jobs/engine/decide-job.ts";
import { JOB_KINDS } from "../../../../controller/jobs/kinds.ts";
import { evolveJob, type Job, recordRun } from "../../../../controller/store/jobs/job.ts";

/** a, then b; c in parallel. */
const ORDER: Job = evolveJob(null, {
  ...{ type: "order-created", atMs: 1, job: "order.7", verb: "stop", who: "ann", reason: "", ticket: "" },
  ...{ onPause: "ask", options: { overrides: [], without: [], leader: null } },
  steps: [
    { cluster: "a", verb: "stop", after: [] },
    { cluster: "b", verb: "stop", after: [0] },
    { cluster: "c", verb: "stop", after: [] },
  ],
});
type StepRun = Pick<RunSummary, "id" | "status">;
const running = (id: string): StepRun => ({ id, status: { is: "running" } });
const paused = (id: string): StepRun => ({
  id,
  status: { is: "paused", rule: "asked", reason: "", node: null, atMs: 1 },
});
const over = (id: string, how: "done" | "failed" | "aborted"): StepRun => ({
  id,
  status: { is: "ended", how, verdict: "", atMs: 1 },
});

const withRuns = (job: Job, ...runs: (StepRun | null)[]): Job =>
  runs.reduce(
    (before, run, step) =>
      run ? recordRun(before, { ...run, parentJob: { id: job.id, step } } as RunSummary) : before,
    job,
  );

/** The clusters that start now, or the recorded event. */
const does = (job: Job, ...runs: (StepRun | null)[]) =>
  decideJob(JOB_KINDS, withRuns(job, ...runs)).effects.map((effect) =>
    effect.do === "begin" ? "abc"[effect.step] : effect.do === "append" && effect.event.type,
  );

it("starts steps without dependencies at once, in parallel", () => {
  expect(does(ORDER)).toEqual(["a", "c"]);
});

it.each([
  ["running", running("a.1")],
  ["paused", paused("a.1")],
] as const)("begins nothing behind a run that is %s", (_, run) => {
  expect(does(ORDER, run, null, running("c.1"))).toEqual([]);
  const { sentence } = decideJob(JOB_KINDS, withRuns(ORDER, run, null, over("c.1", "done")));
  expect(sentence).toContain("b waits for a.1.");
});

it("begins a step when what it waits for is done", () => {
  expect(does(ORDER, over("a.1", "done"), null, running("c.1"))).toEqual(["b"]);
});

it.each(["failed", "aborted"] as const)(
  "holds everything that has not begun where a run %s, also what did not wait for it",
  (how) => {
    expect(does(ORDER, over("a.1", how))).toEqual(["order-paused"]);
    expect(does(ORDER, null, null, over("c.1", how))).toEqual(["order-paused"]);
  },
);

it("ends when all have ended, failed where one of them did", () => {
  const all = [over("a.1", "done"), over("b.1", "done")];
  expect(does(ORDER, ...all, running("c.1"))).toEqual([]);
  const end = (how: "done" | "aborted") =>
    decideJob(JOB_KINDS, withRuns(ORDER, ...all, over("c.1", how))).effects.map((i) => i.do === "conclude" && i.event);
  expect(end("done")).toMatchObject([{ type: "order-ended", how: "done" }]);
  expect(end("aborted")).toMatchObject([{ how: "failed", verdict: "Done in order: stop a, stop b; not done: stop c" }]);
});

it("decides nothing while it is paused or over", () => {
  const held = evolveJob(ORDER, { type: "order-paused", atMs: 2, rule: "asked", reason: "ann", step: null });
  expect(does(held)).toEqual([]);
  expect(does(evolveJob(ORDER, { type: "order-ended", atMs: 2, how: "aborted", verdict: "" }))).toEqual([]);
});
