/** Makes the cluster of an in-memory orchestrator need a second person for its stop, with the real approvals. */

import { type ApprovalEvent, applyApprovalEvent, endApproval } from "../../../controller/cluster/approvals/approval.ts";
import { Approvals, approvalCheck } from "../../../controller/runtime/approvals.ts";
import type { RunRecord, StartRunRequest } from "../../../controller/runtime/run-requests.ts";
import { emptyState } from "../../../controller/store/projection.ts";
import { systemClock as clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { FakeOffice } from "./fake-orchestrator.ts";

export function needSecondPerson(office: FakeOffice): void {
  const state = emptyState();
  const write = async (_: string, event: object) => applyApprovalEvent(state.approvals, event as ApprovalEvent);
  office.known = office.known.map((known) => ({ ...known, cluster: { ...known.cluster, approval: ["stop"] } }));
  const { ofRun } = approvalCheck({
    store: { state },
    clusters: {
      known: new Map(),
      all: () => office.known,
      listUnusable: () => [],
      get: (name) => office.cluster(name),
    },
    clock,
  });
  const startAtOnce = office.start.bind(office);
  const start = async (request: StartRunRequest) => {
    const approval = ofRun(request);
    const { id } = await office.plan(request.cluster, request.verb, request.options);
    if (request.pin !== id) throw new MusterError("plan-changed", `the plan is ${id} now`);
    const started = await startAtOnce(request);
    if (!started.run) return started;
    const run: RunRecord = { ...started.run, run: { ...started.run.run, approval, who: request.who } };
    office.records = [run];
    if (approval?.is === "given")
      endApproval(state.approvals, id, { is: "approved", who: approval.who, atMs: clock.wall(), run: run.run.id });
    office.change();
    return { ...started, run };
  };
  office.start = start;
  office.approvals = new Approvals({
    ...{ store: { state, write }, clock, mustLead: () => {}, mustBeFree: () => {}, onChange: () => office.change() },
    checkTickets: () => null,
    plan: async ({ clusters: [cluster = ""], verb, options }) => {
      const plan = await office.plan(cluster, verb, options);
      return { id: plan.id, plans: [plan] };
    },
    start: async ({ clusters: [cluster = ""], kind: _, ...about }, pin, approval) => {
      const { run, plan } = await start({ ...about, cluster, pin, approval });
      return run ? null : [plan];
    },
  });
}
