/** The log of an order: requests of people, and its runs between them. */

import { expect, test } from "vitest";
import { summarizeRun } from "../../../../controller/cluster/run/earlier/summarize-run.ts";
import { buildJobLog, listJobNews } from "../../../../controller/jobs/engine/job-history.ts";
import type { Job } from "../../../../controller/store/jobs/job.ts";
import { evolveJob, recordRun } from "../../../../controller/store/jobs/job.ts";
import type { JobEvent } from "../../../../controller/store/jobs/job-events.ts";
import { planned, runOf, WALL } from "../../api/fake-orchestrator.ts";

test("an order's log has its people, their reasons and its runs in chronological order", () => {
  const steps = [{ cluster: "bi-prod", verb: "stop" as const, after: [] }];
  const options = { overrides: [], without: [], leader: null };
  const asked = { who: "ann", reason: "power", ticket: "CHG-1", onPause: "ask" as const };
  const events: JobEvent[] = [
    { type: "order-created", atMs: WALL - 90_000, job: "order.1", verb: "stop", steps, options, ...asked },
    { type: "order-paused", atMs: WALL - 30_000, rule: "asked", reason: "", step: null, who: "bob", said: "a call" },
    { type: "order-ended", atMs: WALL, how: "done", verdict: "Done in order: stop bi-prod" },
  ];
  const run = { ...summarizeRun(runOf(planned("stop"), [])), parentJob: { id: "order.1", step: 0 } };
  const job = recordRun(events.reduce(evolveJob, null) as Job, run);
  const told = buildJobLog(job, events).map(({ who = "-", says }) => `${who} ${says}`);
  expect(told).toEqual([
    'ann asked for, in this order: stop bi-prod: "power", CHG-1',
    "- bi-prod.42 began: stop bi-prod",
    'bob paused the job: "a call"',
    "- Done in order: stop bi-prod",
  ]);
});

test("a reader that goes on after any event of an order misses nothing, not even the end of a command", () => {
  const about = { who: "ann", reason: "", ticket: "", onPause: "ask" as const };
  const options = { overrides: [], without: [], leader: null };
  const steps = [{ cluster: "", verb: "patch", host: "db-1", argv: ["/bin/patch"], after: [] }];
  const command = { step: 0, id: "order.7/1", host: "db-1", action: "patch", argv: ["/bin/patch"], withinMs: 1000 };
  const events = [
    { type: "order-created", order: "order.7", verb: "patch", clusters: [], steps, options, ...about },
    { type: "host-command-issued", ...command },
    { type: "order-paused", rule: "asked", reason: "", step: null, who: "bob" },
    {
      type: "host-command-ended",
      ...command,
      how: "done",
      verdict: "patched",
      ended: { outcome: "exited", code: 0 },
      tail: [],
    },
    { type: "order-ended", how: "done", verdict: "OK" },
  ].map((event) => ({ ...event, atMs: WALL })) as unknown as JobEvent[];
  const job = evolveJob(null, events[0] as JobEvent);
  const listAfter = (after: number) =>
    listJobNews(job, events, after).map(({ type, n, last }) => `${type} ${n}-${last}`);
  expect(listAfter(0)).toEqual(["requested 1-1", "paused 3-3", "command 2-4", "seen 4-4", "ended 5-5"]);
  expect(listAfter(3)).toEqual(["command 2-4", "seen 4-4", "ended 5-5"]);
  expect(listAfter(5)).toEqual([]);
});
