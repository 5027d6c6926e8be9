/** Collects all that is known of a cluster: its stored cluster record, what is stored about its hosts, and what only its hosts know. */

import type { Clock } from "../../shared/clock.ts";
import { type Cluster, listNodesOn } from "../../shared/cluster/cluster.ts";
import type { ObservationStore } from "../cluster/observations/observation-store.ts";
import { type ClusterRecord, EMPTY_CLUSTER_RECORD } from "../cluster/plan/plan-types.ts";
import type { OpenJob, RunningCommand } from "../cluster/plan/unfinished/changes.ts";
import { reviseChanges } from "../cluster/plan/unfinished/outdated-tasks.ts";
import { applyRenames } from "../cluster/plan/unfinished/renamed-nodes.ts";
import { nameRootJob } from "../cluster/run/model/evolve-changes.ts";
import { numberOf } from "../journal/chain.ts";
import type { ClusterRegistry } from "../store/cluster-registry.ts";
import { listDrainedHosts } from "../store/jobs/drained-hosts.ts";
import { isResting } from "../store/jobs/occupancy.ts";
import type { StoredState } from "../store/projection.ts";
import { addLostRuns, findOpenRun, type RunRegistry } from "./run-registry.ts";

interface ClusterRecordSources {
  readonly store: { readonly state: StoredState };
  readonly journal: { readonly id: string };
  readonly clusters: Pick<ClusterRegistry, "known">;
  readonly runs: Pick<RunRegistry, "last">;
  readonly observations: ObservationStore;
  readonly clock: Pick<Clock, "wall">;
}

export function readClusterRecord(
  { store: { state }, journal, clusters, runs, observations, clock }: ClusterRecordSources,
  name: string,
): ClusterRecord {
  const stored = applyRenames(state.clusterRecords.get(name) ?? EMPTY_CLUSTER_RECORD);
  const known = clusters.known.get(name);
  if (!known) return stored;
  const position = {
    id: journal.id,
    newest: state.newest.get(name) ?? 0,
    skipTo: state.restored?.skipTo ?? 0,
    isCutOff: state.restored !== null && runs.last(name)?.isCutOff === true,
  };
  const isOwnHost = (host: string): boolean => listNodesOn(known.cluster, host).length > 0;
  const hasRebooted = ({ host, boot }: RunningCommand): boolean =>
    boot !== undefined && boot !== (observations.agents.get(host)?.heartbeat.boot ?? boot);
  const drained = listDrainedHosts(state, clusters.known, name);
  const clusterRecord = {
    ...addLostRuns(stored, known, position, observations.agents),
    ...(drained.size > 0 && { drained }),
    patches: [...state.patches.values()].filter(({ host }) => isOwnHost(host)),
    commands: [...state.commands.values()].filter((one) =>
      one.target ? one.target.cluster === name : isOwnHost(one.host) && !hasRebooted(one),
    ),
    openJobs: listOpenJobs(state, name),
  };
  if (!clusterRecord.changes?.length) return clusterRecord;
  return reviseChanges({ ...clusterRecord, taskDigests: readTaskDigests(observations, known.cluster) }, clock.wall());
}

function readTaskDigests({ agents }: ObservationStore, { nodes }: Cluster): Map<string, Record<string, string>> {
  const digests = new Map<string, Record<string, string>>();
  for (const { host } of nodes) {
    const { tasks } = agents.get(host)?.heartbeat ?? {};
    if (tasks) digests.set(host, tasks.byAction);
  }
  return digests;
}

function listOpenJobs(state: StoredState, cluster: string): OpenJob[] {
  const run = findOpenRun(state, cluster);
  const jobs = [...state.jobs.open.values()].filter(({ clusters }) => clusters.includes(cluster));
  return [
    ...(run ? [run] : []).map((one) => ({
      id: one.id,
      verb: one.plan.verb,
      job: nameRootJob(one),
      isIdle: false,
      startedAtMs: one.startedAtMs,
      runsBefore: (numberOf(one.id).number ?? 1) - 1,
    })),
    ...jobs.map((job) => ({
      id: job.id,
      verb: job.verb,
      job: nameRootJob({ ...job, parentJob: null }),
      isIdle: job.status.is === "paused" || isResting(job, cluster),
      startedAtMs: job.startedAtMs,
      runsBefore: job.runsBefore?.[cluster] ?? 0,
    })),
  ];
}
