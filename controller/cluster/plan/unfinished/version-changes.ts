/** The record of the versions that tasks and patches have changed. The status and an undo read it. Pure. */

import type { Release } from "../rollout/rollout-types.ts";

/** It is written with the job's first command for the node, and dropped if the node is then seen in the same version. */
export interface VersionChange {
  readonly job: string;
  readonly node: string;
  readonly was: Release;
  /** Missing until the node has been seen up after the job's run. */
  readonly now?: Release;
}

type Releases = Readonly<Record<string, Release>>;

/** For each node. A node that is further ahead of the others than this raises no alarm. */
const CHANGES_KEPT = 4;

/** `before`: what the nodes ran when the job's plan was made. A job that goes on, or is undone, keeps its first reading. */
export function openVersionChanges(known: readonly VersionChange[], job: string, before: Releases): VersionChange[] {
  const isOwn = (change: VersionChange): boolean => change.job === job && Object.hasOwn(before, change.node);
  const first = new Map(known.filter(isOwn).map(({ node, was }) => [node, was]));
  const others = closeVersionChanges(
    known.filter((change) => !isOwn(change)),
    before,
  );
  return [...others, ...Object.entries(before).map(([node, was]) => ({ job, node, was: first.get(node) ?? was }))];
}

/** `seen`: what the nodes run now. */
export function closeVersionChanges(known: readonly VersionChange[], seen: Releases): VersionChange[] {
  const changed = known.flatMap((change) => {
    const now = Object.hasOwn(seen, change.node) ? seen[change.node] : undefined;
    if (change.now || !now) return change;
    return now.version === change.was.version ? [] : { ...change, now };
  });
  return [...Map.groupBy(changed, ({ node }) => node).values()].flatMap((same) => same.slice(-CHANGES_KEPT));
}

/** By node: the last release of which the record knows. */
export const listLastReleases = (known: readonly VersionChange[] = []): Releases =>
  Object.fromEntries(known.map(({ node, was, now }) => [node, now ?? was]));

/** The nodes that the job has taken into another release series, and that are not back. `present`: what the nodes run, if known. */
export function listSeriesChanges(
  known: readonly VersionChange[] = [],
  job = "",
  present: Releases = {},
): Required<VersionChange>[] {
  return known.flatMap((change) => {
    const now = Object.hasOwn(present, change.node) ? present[change.node] : change.now;
    return change.job === job && now && now.series !== change.was.series ? { ...change, now } : [];
  });
}

/** The jobs that have moved one node away from a version that another still runs. `versions`: by node, those that are known. */
export function listMixingJobs(known: readonly VersionChange[] = [], versions: ReadonlyMap<string, string>): string[] {
  const running = new Set(versions.values());
  const mixing = known.filter(
    ({ node, was }) => (versions.get(node) ?? was.version) !== was.version && running.has(was.version),
  );
  return [...new Set(mixing.map(({ job }) => job))];
}
