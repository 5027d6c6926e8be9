/**
 * npm run bench -- status [CLUSTERS]: the CPU time of `GetStatus` for all clusters, 20 nodes each. Between two calls a second passes, in
 * which a 30th of the nodes reports, as with idle agents.
 */
import { statusView } from "../../controller/api/messages/status-message.ts";
import { recordHeartbeat, recordObservation } from "../../controller/observations/observation-store.ts";
import { FakeOffice } from "../controller/api/fake-orchestrator.ts";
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

export function measureStatus(clusters: number): StatusTimes {
  const office = new FakeOffice();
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
  const { nodes, reporting, silent, neverHeard } = measureStatus(clusters);
  const told = ({ firstMs, laterMs }: CallTimes) => `${firstMs.toFixed(0)} ms, ${laterMs.toFixed(0)} ms`;
  console.log(`${nodes} nodes in ${clusters} clusters, CPU of one call: the first, and the median of later ones`);
  console.log(
    `all report: ${told(reporting)}\nall are silent: ${told(silent)}\nnone ever reported: ${told(neverHeard)}`,
  );
}
