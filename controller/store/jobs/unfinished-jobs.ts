/** Which ended jobs stay in memory beyond the newest, because the advice for their clusters still depends on them. Pure. */

import { changesHosts } from "../../../shared/verbs.ts";
import type { ClusterRecord, DrainRecord } from "../../cluster/plan/plan-types.ts";
import { isUnresolved, listApplied } from "../../cluster/plan/unfinished/changes.ts";
import { nameRootJob } from "../../cluster/run/model/evolve-changes.ts";
import type { HostChanges } from "./host-changes.ts";
import type { Job } from "./job.ts";
import { readJobNumber } from "./past-jobs.ts";

/** Of the jobs that share a root job, the first is kept, and this many of the newest. */
const MAX_ATTEMPTS_KEPT = 20;

export interface JobRecords extends Pick<HostChanges, "patches"> {
  readonly clusterRecords: ReadonlyMap<string, ClusterRecord>;
  readonly drained: ReadonlyMap<string, DrainRecord>;
  /** The stored cluster files, by cluster. */
  readonly files: ReadonlyMap<string, unknown>;
  readonly jobs: {
    /** The ended jobs, in the order of their ends. */
    readonly ended: ReadonlyMap<string, Job>;
    readonly newestOf: ReadonlyMap<string, readonly number[]>;
  };
}

/** Returns the id of the run or job that this job resumes or undoes, or else its own id. */
const findRootJobId = (job: Job): string => nameRootJob({ ...job, parentJob: null });

/** Lists the ended jobs that must stay in memory. The result grows with the fleet, and not with its history. */
export function listJobsInUse(records: JobRecords): Set<Job> {
  const { ended, newestOf } = records.jobs;
  const listClusters = ({ clusters }: Job): string[] => clusters.filter((name) => records.files.has(name));
  const isNewestOf = (job: Job, cluster: string): boolean => newestOf.get(cluster)?.[0] === readJobNumber(job.id);
  const leavesWork = (job: Job): boolean =>
    listClusters(job).some(
      (cluster) =>
        (isNewestOf(job, cluster) && needsSequel(job)) || hasUnfinishedTask(records.clusterRecords.get(cluster), job),
    ) ||
    (listClusters(job).length > 0 && leavesHostUnfinished(records, job));
  const kept = [...Map.groupBy(ended.values(), findRootJobId).values()]
    .filter((jobs) => jobs.some(leavesWork))
    .flatMap((jobs) => [...jobs.slice(0, 1), ...jobs.slice(-MAX_ATTEMPTS_KEPT)]);
  // Without its cluster's newest job, an older one would be taken for the latest work there.
  const clusters = new Set(kept.flatMap(listClusters));
  const newest = [...ended.values()].filter((job) =>
    job.clusters.some((cluster) => clusters.has(cluster) && isNewestOf(job, cluster)),
  );
  return new Set([...kept, ...newest]);
}

/** Whether more work follows the job: it can be resumed, or the next start has to switch hosts on. */
const needsSequel = ({ status, steps }: Job): boolean =>
  (status.is === "ended" && status.how !== "done") || steps.some(({ verb }) => verb === "power-off");

function hasUnfinishedTask(clusterRecord: ClusterRecord | undefined, job: Job): boolean {
  const changes = clusterRecord?.changes ?? [];
  const jobId = findRootJobId(job);
  const applied = listApplied(changes, jobId);
  const isPending = changes.some((change) => change.job === jobId && change.pending.length > 0);
  return applied.some(({ attempt }) => isPending || isUnresolved(attempt));
}

/** Whether the job is a patch that has left a host drained, or half patched. */
const leavesHostUnfinished = ({ patches, drained }: JobRecords, { id, verb, options }: Job): boolean =>
  changesHosts(verb) &&
  (options.hosts ?? []).some((host) => patches.get(host)?.job === id || drained.get(host)?.by === id);
