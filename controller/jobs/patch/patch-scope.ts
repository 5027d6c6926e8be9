/** How the options of a patch apply to each of its clusters. Pure. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { PATCH_JOB } from "../../cluster/plan/drain/drained-nodes.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { type JobScope, listNodesOn } from "../../store/jobs/scope.ts";
import { selectHostRunOptions } from "../hosts/host-scope.ts";

/**
 * Lists the clusters whose present state refuses no other cluster's plan, because the job stops or starts them first. In a resumed patch
 * these are all of its clusters, because it also returns the hosts that it has left drained.
 */
export const listHandledClusters = ({ clusters, options }: JobScope): readonly string[] =>
  options.resumes ? clusters : (options.outage ?? []);

/** The hosts that a patch takes in the outage of a cluster. */
export function listOutageHosts({ options }: JobScope, clusters: readonly { readonly cluster: Cluster }[]): string[] {
  const stopped = clusters.filter(({ cluster }) => options.outage?.includes(cluster.name));
  return options.hosts?.filter((host) => stopped.some(({ cluster }) => listNodesOn(cluster, [host]).length > 0)) ?? [];
}

export function selectPatchRunOptions(
  { options }: Pick<JobScope, "options">,
  cluster: Cluster,
  nodes?: readonly string[],
): PlanOptions {
  const rebooted = nodes?.length ? nodes : listNodesOn(cluster, options.hosts ?? []);
  return selectHostRunOptions(options, cluster, nodes, {
    job: PATCH_JOB,
    origin: { is: "host-step", ...(options.reboot !== "never" && { rebooted }) },
  });
}
