import { expect, test } from "vitest";
import { estimateTimeLeft, listUsualTimes } from "../../../../../controller/cluster/run/earlier/estimate-run.ts";
import { type RunSummary, summarizeRun } from "../../../../../controller/cluster/run/earlier/summarize-run.ts";
import { typicalDuration } from "../../../../../controller/cluster/run/earlier/typical-duration.ts";
import type { Run } from "../../../../../controller/cluster/run/model/run.ts";
import type { RunEventBody } from "../../../../../controller/cluster/run/model/run-events.ts";
import { planned, runOf } from "../../../api/fake-orchestrator.ts";

const MINUTE_MS = 60_000;
const plan = planned("stop");
const paused: RunEventBody = { type: "paused", rule: "asked", reason: "asked", node: null, seen: null };
const done: RunEventBody = { type: "run-ended", how: "done", verdict: "" };

/** A finished stop with this duration, `index` hours ago; each of its phases took a fifth. */
function stopped(index: number, minutes: number, events: readonly RunEventBody[] = []): RunSummary {
  const run = runOf(plan, [...events, done], `bi-prod.${100 - index}`);
  const startedAtMs = run.startedAtMs - index * 60 * MINUTE_MS;
  const each = (minutes * MINUTE_MS) / run.phases.length;
  const phases = run.phases.map((phase, i) => ({
    ...phase,
    state: "done" as const,
    beganAtMs: startedAtMs + i * each,
    endedAtMs: startedAtMs + (i + 1) * each,
  }));
  return summarizeRun({ ...run, startedAtMs, lastAtMs: startedAtMs + minutes * MINUTE_MS, phases });
}

test("the typical duration comes from earlier finished runs of the same plan, and the newest of them is the last", () => {
  expect(typicalDuration(plan, [stopped(2, 8), stopped(1, 6), stopped(3, 7)])).toMatchObject({
    lowMs: 6 * MINUTE_MS,
    highMs: 8 * MINUTE_MS,
    lastMs: 6 * MINUTE_MS,
    runs: 3,
  });
});

test("a run that paused, was aborted, or had another procedure does not count", () => {
  const aborted = summarizeRun(runOf(plan, [{ type: "run-ended", how: "aborted", verdict: "" }]));
  expect(typicalDuration(plan, [stopped(1, 60, [paused]), aborted])).toBeNull();
  expect(typicalDuration(planned("restart"), [stopped(1, 6)])).toBeNull();
});

const leftMs = (run: Run, earlier: RunSummary[], wallMs: number): number | null =>
  estimateTimeLeft(run, listUsualTimes(run, earlier), wallMs);

test("the remaining time of an open run is the typical duration of its remaining phases, less the time spent in the current one", () => {
  const open = runOf(plan, [{ type: "phase-began", phase: 0, nodes: ["bi-01"], bound: null }]);
  const began = open.phases[0]?.beganAtMs ?? 0;
  const whole = open.phases.length * MINUTE_MS;
  const earlier = [stopped(1, open.phases.length)];
  expect(leftMs(open, earlier, began)).toBe(whole);
  expect(leftMs(open, earlier, began + 20_000)).toBe(whole - 20_000);
  expect(leftMs(open, earlier, began + 65_000)).toBe(whole - MINUTE_MS);
  expect(leftMs(open, earlier, began + 75_000), "a phase that hangs has no estimate").toBeNull();
});

test("without earlier runs there is no estimate", () => {
  expect(leftMs(runOf(plan, []), [], 0)).toBeNull();
});
