/** What the ledger knows of each cluster's runs. Sent with heartbeats, so that a controller notices runs that its journal lacks. Pure. */
import type { AgentBeat } from "../../../shared/wire/codecs.ts";
import { runOf } from "../command-id.ts";
import { type ClosedRuns, splitRunId } from "./closed-runs.ts";
import type { Ledger } from "./ledger.ts";

type ClusterRuns = AgentBeat["runs"][number];

/** For one cluster; keeps a heartbeat small. */
const MAX_STARTED = 256;

export function summarizeLedger(
  { records }: Pick<Ledger, "records">,
  { highest }: Pick<ClosedRuns, "highest">,
): ClusterRuns[] {
  const closed = new Map(Object.entries(highest));
  const clusters = new Map<string, ClusterRuns>();
  for (const [cluster, newest] of closed) clusters.set(cluster, { cluster, newest, started: [] });
  for (const [id, record] of records) {
    const run = splitRunId(runOf(id));
    if (!run || run.number <= (closed.get(run.cluster) ?? 0)) continue;
    const known = clusters.get(run.cluster) ?? { cluster: run.cluster, newest: 0, started: [] };
    clusters.set(run.cluster, known);
    known.newest = Math.max(known.newest, run.number);
    if (record.kind !== "intent" || record.ending?.ended.outcome === "refused") continue;
    const { node, action, atMs } = record.intent;
    const isListed = known.started.some((one) => one.run === run.number && one.node === node && one.action === action);
    if (!isListed && known.started.length < MAX_STARTED) known.started.push({ run: run.number, node, action, atMs });
  }
  return [...clusters.values()];
}
