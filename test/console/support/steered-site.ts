/** An in-memory site that offers every button of the console. It records what it is asked, and changes nothing. */
import type { Approval } from "../../../controller/cluster/approvals/approval.ts";
import { describeMissingUps, NO_UPS_STATE } from "../../../controller/store/ups-state.ts";
import type { FakeOffice } from "../../controller/api/fake-orchestrator.ts";

export const APPROVAL = "5d1e77a0";

/** Returns the list to which each request that arrives adds its name. */
export function recordRequests(site: FakeOffice, isArmed = false): string[] {
  const asked: string[] = [];
  const note = <T>(name: string, answer: T): T => {
    asked.push(name);
    return answer;
  };
  site.request = (run, request) => note(request.do, site.run(run));
  site.hostDead = async () => note("host-dead", []);
  const { jobs } = site;
  site.jobs = { ...jobs, request: (id, request) => note(request.do, jobs.read(id)) };
  site.ups = {
    describe: () => ({ ...describeMissingUps(NO_UPS_STATE), name: "ups@nut", armed: isArmed }),
    arm: async () => note("arm", undefined),
    disarm: async () => note("disarm", undefined),
  };
  const approval = buildApproval(site.known.map(({ cluster }) => cluster.name));
  site.approvals = {
    all: () => [approval],
    get: () => approval,
    ask: async () => note("ask", approval),
    approve: async () => note("approve", approval),
    decline: async () => note("decline", approval),
  };
  return asked;
}

/** Bob asks to patch these clusters. */
function buildApproval(clusters: readonly string[]): Approval {
  const options = { overrides: [], without: [], leader: null };
  return {
    id: APPROVAL,
    wants: { kind: "order", clusters, verb: "patch", options, who: "bob", reason: "", ticket: "", onPause: "ask" },
    askedAtMs: Date.now(),
    untilMs: Date.now() + 3_600_000,
    status: { is: "waiting" },
  };
}
