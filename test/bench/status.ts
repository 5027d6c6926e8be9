/**
 * npm run bench -- status [CLUSTERS]: the CPU time of `GetStatus` for all clusters, 20 nodes each. Between two calls a second passes, in
 * which a 30th of the nodes reports, as with idle agents. It is measured without orders, and after 24,000 have ended.
 */

import { statusView } from "../../controller/api/messages/status-message.ts";
import { recordHeartbeat, recordObservation } from "../../controller/cluster/observations/observation-store.ts";
import { JobRegistry } from "../../controller/jobs/engine/job-registry.ts";
import { JobService } from "../../controller/jobs/engine/job-service.ts";
import { JOB_KINDS } from "../../controller/jobs/kinds.ts";
import { RunRegistry } from "../../controller/runtime/run-registry.ts";
import { applyEvent, emptyState } from "../../controller/store/projection.ts";
import { silentLogger } from "../../shared/log.ts";
import { FakeOffice } from "../controller/api/fake-orchestrator.ts";
import { endedJobs } from "../support/ended-jobs.ts";
import { figures } from "./figures.ts";
import { BEAT_S, idleCluster, reportOf } from "./idle-fleet.ts";

const CALLS = 16;

/** CPU time of the first call, and the median of the later ones. */
interface CallTimes {
  readonly firstMs: number;
  readonly laterMs: number;
}

export interface StatusTimes {
  readonly nodes: number;
  readonly reporting: CallTimes;
  readonly silent: CallTimes;
  readonly neverHeard: CallTimes;
}

/** Four years of patching 250 hosts. */
const ENDED_JOBS = 24_000;

export async function measureStatus(clusters: number, orders = ENDED_JOBS): Promise<StatusTimes> {
  const office = new FakeOffice();
  const store = { state: emptyState() };
  const [eventsOf, log] = [await endedJobs(), silentLogger()];
  for (let n = 0; n < orders; n += 1)
    for (const [name, event] of eventsOf(n + 1, `bi-${n % clusters}`, Math.floor(n / clusters) + 1))
      applyEvent(store.state, name, 1, event, log);
  if ((store.state.jobs.newest[0] ?? 0) !== orders) throw new Error("the orders were not folded");
  // A status reads only the stored state of both.
  const runs = new RunRegistry({ store } as never);
  office.jobs = new JobService({
    kinds: JOB_KINDS,
    jobRegistry: new JobRegistry({ kinds: JOB_KINDS, store } as never),
  } as never);
  office.runs = (cluster) => [...runs.all(cluster)];
  let now = 1_000_000;
  office.now = () => now;
  // As on a machine of its own: the controller then also looks for hosts that cannot reach NATS.
  office.local = true;
  office.known = Array.from({ length: clusters }, (_, i) => idleCluster(`bi-${i}`));
  const nodes = office.known.flatMap(({ cluster }) => cluster.nodes.map((node) => [cluster.name, node] as const));
  /** The agent reports the same as before, in new objects. */
  const report = ([cluster, node]: (typeof nodes)[number]) => {
    const received = { receivedAt: now, retained: false };
    const { observations, heartbeat } = reportOf(cluster, node, now);
    for (const observation of observations) recordObservation(office.observations, { observation, ...received });
    recordHeartbeat(office.observations, { heartbeat, ...received });
  };
  /** `state`: that of every cluster. `reporting`: whether agents report between the calls. */
  const measure = (state: string, reporting: boolean): CallTimes => {
    const [firstMs = 0, ...later] = Array.from({ length: CALLS }, (_, second) => {
      now += 1000;
      for (const [i, node] of nodes.entries()) if (reporting && i % BEAT_S === second % BEAT_S) report(node);
      const before = process.cpuUsage();
      const { clusters: shown = [] } = statusView(office, "", Date.UTC(2026, 0, 1) + now);
      const { user, system } = process.cpuUsage(before);
      if (shown.length !== clusters || shown.some((one) => one.state !== state))
        throw new Error(`not all are ${state}`);
      return (user + system) / 1000;
    });
    return { firstMs, laterMs: figures(later).p50 };
  };
  const neverHeard = measure("unknown", false);
  for (const node of nodes) report(node);
  const reporting = measure("up", true);
  now += 3 * BEAT_S * 1000;
  return { nodes: nodes.length, reporting, silent: measure("unknown", false), neverHeard };
}

if (import.meta.main) {
  const clusters = Number(process.argv[2] ?? 250);
  const without = await measureStatus(clusters, 0);
  const { nodes, reporting, silent, neverHeard } = await measureStatus(clusters);
  const told = ({ firstMs, laterMs }: CallTimes) => `${firstMs.toFixed(0)} ms, ${laterMs.toFixed(0)} ms`;
  console.log(
    `${nodes} nodes in ${clusters} clusters after ${ENDED_JOBS} orders, CPU of one call: the first, and the median of later ones`,
  );
  console.log(
    `all report: ${told(reporting)}\nall are silent: ${told(silent)}\nnone ever reported: ${told(neverHeard)}`,
  );
  const ratio = (reporting.laterMs / without.reporting.laterMs).toFixed(2);
  console.log(`all report, without orders: ${told(without.reporting)}; with them it takes ${ratio} times as long`);
}
