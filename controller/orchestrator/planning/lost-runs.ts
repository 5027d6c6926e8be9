/**
 * Runs that the hosts' ledgers know and the journal does not: NATS lost them, or the journal comes from a backup. Their numbers must not be
 * used again, and what they switched off is still owed. Pure.
 */
import { LIMITS } from "../../../shared/limits.ts";
import type { ObservationStore } from "../../observations/observation-store.ts";
import type { Facts } from "../../plan/plan-types.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";

/** `journal.newest`: the number of the cluster's newest run in the journal. A host is believed only about its own nodes. */
export function addLostRuns(
  facts: Facts,
  { cluster, definition }: Pick<KnownCluster, "cluster" | "definition">,
  journal: {
    readonly id: string;
    readonly newest: number;
    /** A restore skipped the numbers up to this one. */
    readonly skipTo?: number;
    /** A restore ended the newest run, so the journal may lack its last commands. */
    readonly isCutOff?: boolean;
  },
  agents: ObservationStore["agents"],
): Facts {
  let last = journal.newest;
  const debts = [...facts.debts];
  for (const { name, host } of cluster.nodes) {
    const heartbeat = agents.get(host)?.heartbeat;
    const runs = heartbeat?.journal === journal.id && heartbeat.runs.find((one) => one.cluster === cluster.name);
    // The other hosts would refuse to close a run that is further ahead.
    if (!runs || runs.newest >= Math.max(journal.newest, journal.skipTo ?? 0) + LIMITS.runsAhead) continue;
    last = Math.max(last, runs.newest);
    for (const { run, node, action, atMs } of runs.started) {
      const isLost = run > journal.newest || (run === journal.newest && journal.isCutOff);
      const owes = isLost && node === name && definition.actions[action]?.owes;
      if (!owes || debts.some((debt) => debt.node === node && debt.what === owes.what)) continue;
      debts.push({ node, what: owes.what, was: "", paidBy: owes.paidBy, run: `${cluster.name}.${run}`, atMs });
    }
  }
  if (last === journal.newest && debts.length === facts.debts.length) return facts;
  const unconfirmed = Object.values(facts.bindings).map(
    (fact) => [fact.binding, { ...fact, standing: "seen" }] as const,
  );
  return { ...facts, bindings: Object.fromEntries(unconfirmed), debts, lastLostRun: last };
}
