/** Finds a node that a cluster file has put on a host after its drain or patch was planned. No step would stop it. Pure. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { isVerbAmong, leavesDown } from "../../../shared/verbs.ts";
import { type FleetState, readState } from "../../health/advice/fleet-state.ts";
import { isRun, type Job, type JobStep } from "../../store/jobs/job.ts";
import { listDue } from "../../store/jobs/steps.ts";
import { append, type JobEffect, pauseAt, type Situation } from "../engine/policy.ts";

interface UnplannedNode {
  readonly step: JobStep;
  readonly why: string;
}

function findUnplannedNode(
  job: Job,
  clusters: readonly Cluster[],
  isStopped: (cluster: string, node: string) => boolean,
): UnplannedNode | undefined {
  const stepsByHost = new Map(
    listGuardedSteps(job).flatMap((step) => step.host?.split(", ").map((host) => [host, step] as const) ?? []),
  );
  if (stepsByHost.size === 0) return undefined;
  const runsByBatch = Map.groupBy(job.steps.filter(isRun), ({ batch }) => batch);
  for (const cluster of clusters)
    for (const { name, host } of cluster.nodes) {
      const step = stepsByHost.get(host);
      if (!step) continue;
      const runs = runsByBatch.get(step.batch) ?? [];
      const isPlanned = runs.some((run) => run.cluster === cluster.name && (run.nodes?.includes(name) ?? true));
      if (!isPlanned && !isStopped(cluster.name, name))
        return { step, why: `${name} of ${cluster.name} was declared after this plan, so no step stops it` };
    }
  return undefined;
}

/** Lists the steps whose hosts are checked now. A drain is also checked at its end, which people take as permission to reboot. */
function listGuardedSteps(job: Job): JobStep[] {
  if (leavesDown(job.verb) && job.steps.every(({ state }) => state === "done")) return job.steps.slice(-1);
  return listDue(job).filter((step) => isVerbAmong(step.verb, ["drain", "patch", "reboot"]));
}

export function pauseForUnplannedNode(job: Job, { clusters, observeNode }: Situation): JobEffect[] {
  if (job.status.is !== "running") return [];
  const declared = [...clusters.values()].map(({ cluster }) => cluster);
  const found = findUnplannedNode(job, declared, (cluster, node) => observeNode(cluster, node) === "stopped");
  return found ? [append(pauseAt(job, found.step, { rule: "cluster-changed", why: found.why }))] : [];
}

export function explainUnplannedNode(fleet: FleetState, job: Job): string | undefined {
  const declared = fleet.clusters.map(({ cluster }) => cluster);
  return findUnplannedNode(job, declared, (cluster, node) => {
    const now = fleet.readCluster(cluster);
    return now !== undefined && readState(now, node) === "stopped";
  })?.why;
}
