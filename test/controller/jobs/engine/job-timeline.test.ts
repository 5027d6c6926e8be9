import { expect, test } from "vitest";
import { readPauseRule } from "../../../../controller/cluster/run/model/pause-reasons.ts";
import { buildJobTimeline } from "../../../../controller/jobs/engine/job-history.ts";
import { evolveJob, type Job } from "../../../../controller/store/jobs/job.ts";
import type { JobEvent } from "../../../../controller/store/jobs/job-events.ts";

test("an order's timeline has its wait for a window, its runs, both attempts of a patch and the pause between them", () => {
  const steps = [
    { verb: "drain", cluster: "pg", host: "db-1", after: [] },
    { verb: "patch", cluster: "", host: "db-1", after: [0] },
  ] as const;
  const asked = { job: "order.1", verb: "patch", who: "ann", reason: "", ticket: "", onPause: "ask" } as const;
  const patch = { step: 1, host: "db-1", action: "patch", boot: "", argv: [], withinMs: 1_000 } as const;
  const failed = { ended: { outcome: "exited", code: 1 }, tail: [], how: "failed", verdict: "" } as const;
  const events: JobEvent[] = [
    { atMs: 100, type: "order-created", ...asked, steps, options: { overrides: [], without: [], leader: null } },
    { atMs: 100, type: "order-waiting", step: 0, reason: "closed" },
    { atMs: 200, type: "order-waiting", step: 0, reason: "" },
    { atMs: 250, type: "host-command-issued", ...patch, id: "a", attempt: 1 },
    { atMs: 300, type: "host-command-ended", step: 1, id: "a", ...failed },
    { atMs: 300, type: "order-paused", rule: readPauseRule("failed"), reason: "", step: 1 },
    { atMs: 400, type: "order-resumed", who: "ann", anew: ["a"] },
    { atMs: 400, type: "host-command-issued", ...patch, id: "b", attempt: 2 },
  ];
  const drain = { step: 0, startedAtMs: 210, spans: [{ kind: "database", fromMs: 0, toMs: 40, phase: 3 }] } as const;
  const { spans, rows } = buildJobTimeline(events.reduce(evolveJob, null) as Job, events, [drain], 420);
  expect(spans.map(({ kind, fromMs, toMs }) => `${kind} ${toMs - fromMs}`).join(", ")).toBe(
    "queued 100, unknown 10, database 40, command 50, paused 100, command 20",
  );
  expect([...rows].map(([name, own]) => `${name}: ${own.length}`)).toEqual([
    "1. drain pg on db-1: 1",
    "2. patch db-1: 2",
  ]);
});
