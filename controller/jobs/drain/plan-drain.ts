/** Plans the drain or the return of hosts, with one run for each cluster on them. Changes nothing. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import type { Needs } from "../../cluster/related/needs.ts";
import { needsAmong } from "../../runtime/planning/related-clusters.ts";
import type { PlannedRun } from "../../store/jobs/job-events.ts";
import { type JobScope, listNodesOn, type RequestedWork } from "../../store/jobs/scope.ts";
import type { JobContext } from "../engine/kind.ts";
import type { PlannedJob } from "../engine/planned-job.ts";
import { selectHostRunOptions, sortClusters } from "../hosts/host-scope.ts";
import { finishHostsPlan, refuseHostsDown, refuseOwnMajority } from "../hosts/plan-hosts.ts";

/** Returns one step for each cluster. Dependents are drained first and returned last. Throws needs-cycle. */
function sequenceDrain(
  verb: "drain" | "return",
  hosts: readonly string[],
  clusters: readonly Cluster[],
  needs: Needs,
): PlannedRun[] {
  const host = hosts.join(", ");
  const sorted = sortClusters(clusters, needs);
  return (verb === "drain" ? sorted : sorted.toReversed()).map((cluster, i) => ({
    ...{ cluster: cluster.name, verb, host, batch: host, nodes: listNodesOn(cluster, hosts) },
    ...(i === 0 ? { opens: true, after: [] } : { after: [i - 1] }),
  }));
}

export const selectDrainRunOptions = (
  { verb, options }: RequestedWork,
  cluster: Cluster,
  nodes?: readonly string[],
): PlanOptions =>
  selectHostRunOptions(options, cluster, nodes, {
    origin: { is: "host-step", ...(verb === "drain" && { warnsOfBoot: true }) },
  });

/** Plans a drain or a return. `scope` must have passed through `resolveHosts`. Throws needs-cycle, and planning errors. */
export async function planDrain(context: JobContext, scope: JobScope): Promise<PlannedJob> {
  const { clusters, planner } = context;
  const { hosts = [] } = scope.options;
  const verb = scope.verb === "drain" ? "drain" : "return";
  const affected = scope.clusters.map((name) => clusters.get(name).cluster);
  const steps = sequenceDrain(verb, hosts, affected, needsAmong(clusters.known));
  const planning = steps.map(({ cluster, nodes }) =>
    planner.plan(
      cluster,
      verb,
      selectDrainRunOptions(scope, clusters.get(cluster).cluster, nodes),
      new Set(scope.clusters),
    ),
  );
  const draft = { steps, plans: await Promise.all(planning), warnings: [] };
  const ofHosts =
    verb === "drain" ? refuseHostsDown(context, scope, refuseOwnMajority(context, hosts, scope.options)) : [];
  return finishHostsPlan(context, scope, draft, ofHosts);
}
