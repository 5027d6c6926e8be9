import { expect, it } from "vitest";
import { jobView, waitingView } from "../../../../controller/api/messages/job-message.ts";
import { statusView } from "../../../../controller/api/messages/status-message.ts";
import { summarizeRun } from "../../../../controller/cluster/run/earlier/summarize-run.ts";
import { evolveJob, type Job, recordRun } from "../../../../controller/store/jobs/job.ts";
import { findOccupant } from "../../../../controller/store/jobs/occupancy.ts";
import { FakeOffice, noJobs, planned, record, runOf, WALL } from "../fake-orchestrator.ts";

const ORDER = evolveJob(null, {
  ...{ type: "order-created", atMs: WALL - 60_000, job: "order.7", verb: "stop", who: "ann", reason: "power" },
  ...{ ticket: "", onPause: "ask", options: { overrides: [], without: [], leader: null } },
  steps: [
    { cluster: "app", verb: "stop", after: [] },
    { cluster: "bi-prod", verb: "stop", after: [0] },
  ],
});

/** bi-prod waits for app. */
function waiting(job: Job = ORDER): FakeOffice {
  const orchestrator = new FakeOffice();
  orchestrator.jobs = {
    ...noJobs,
    all: () => [job],
    findOccupant: (name) => findOccupant([job], name),
    find: () => job,
  };
  const openJobs = [{ id: job.id, verb: job.verb, job: job.id, isIdle: job.status.is === "paused" }];
  orchestrator.remembered = { ...orchestrator.remembered, openJobs };
  return orchestrator;
}

it("explain and status of a cluster that waits for its turn say what it waits for", () => {
  const open = record(runOf(planned("stop"), [], "app.3")).run;
  const orchestrator = waiting(recordRun(ORDER, { ...summarizeRun(open), parentJob: { id: "order.7", step: 0 } }));
  const said = "bi-prod waits for app.3 (order.7).";
  expect(waitingView(orchestrator, "bi-prod")).toMatchObject({
    state: "waiting",
    id: "",
    verb: "stop",
    sentence: said,
  });
  expect(statusView(orchestrator, "bi-prod", WALL).clusters?.[0]).toMatchObject({
    order: "order.7",
    orderSentence: said,
    run: "",
  });
});

it("the cluster's own run takes precedence over its waiting", () => {
  const orchestrator = waiting();
  orchestrator.records = [record(runOf(planned("stop"), []))];
  expect(waitingView(orchestrator, "bi-prod")).toBeNull();
});

it("a paused order needs a person, with the command for details and every choice", () => {
  const reason = "app.3 ended aborted, and bi-prod waits";
  const paused = evolveJob(ORDER, {
    type: "order-paused",
    atMs: WALL - 30_000,
    rule: "predecessor-failed",
    reason,
    step: 0,
  });
  const orchestrator = waiting(paused);
  expect(statusView(orchestrator, "bi-prod", WALL).attention).toContainEqual(
    expect.objectContaining({
      ...{ cluster: "bi-prod", reason: "order-paused", command: "muster why order.7" },
      message: `order.7 has been paused for 30 s: ${reason}`,
    }),
  );
  const view = jobView(orchestrator, paused, WALL);
  expect(view).toMatchObject({ state: "paused", pause: { rule: "predecessor-failed", reason } });
  expect(view.pause?.choices?.map(({ command }) => command)).toEqual([
    "muster plan stop app",
    "muster resume order.7",
    'muster skip order.7 app --reason "..."',
    "muster abort order.7",
  ]);
});
