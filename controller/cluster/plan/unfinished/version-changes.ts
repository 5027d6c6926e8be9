/** The record of the versions that tasks and patches have changed. The status and an undo read it. Pure. */

import type { Release } from "../rollout/rollout-types.ts";

/**
 * A job's change of one node's version. It is written with the job's first command for the node, and dropped if the node is then seen in
 * the same version.
 */
export interface VersionChange {
  readonly job: string;
  readonly node: string;
  readonly was: Release;
  /** Missing until the node has been seen up after the job's run. */
  readonly now?: Release;
}

type Releases = Readonly<Record<string, Release>>;

/** How many version changes are kept for each node. A node that is more changes ahead of the others raises no alarm. */
const CHANGES_KEPT = 4;

/**
 * Opens a version change for each node in `before`, which says what the nodes ran when the job was planned. A job that is resumed or undone
 * keeps its first reading.
 */
export function openVersionChanges(known: readonly VersionChange[], job: string, before: Releases): VersionChange[] {
  const isOwn = (change: VersionChange): boolean => change.job === job && Object.hasOwn(before, change.node);
  const first = new Map(known.filter(isOwn).map(({ node, was }) => [node, was]));
  const others = closeVersionChanges(
    known.filter((change) => !isOwn(change)),
    before,
  );
  return [...others, ...Object.entries(before).map(([node, was]) => ({ job, node, was: first.get(node) ?? was }))];
}

/** Completes the open version changes with `seen`, the releases that the nodes run now, and drops those whose version is unchanged. */
export function closeVersionChanges(known: readonly VersionChange[], seen: Releases): VersionChange[] {
  const changed = known.flatMap((change) => {
    const now = Object.hasOwn(seen, change.node) ? seen[change.node] : undefined;
    if (change.now || !now) return change;
    return now.version === change.was.version ? [] : { ...change, now };
  });
  return [...Map.groupBy(changed, ({ node }) => node).values()].flatMap((same) => same.slice(-CHANGES_KEPT));
}

/** The last release that the record knows for each node. */
export const listLastReleases = (known: readonly VersionChange[] = []): Releases =>
  Object.fromEntries(known.map(({ node, was, now }) => [node, now ?? was]));

/**
 * Lists the nodes that the job has moved to another release series, and that have not moved back. `present` says what the nodes run now,
 * where that is known.
 */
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

/** Lists the jobs that have moved one node away from a version that another node still runs. `versions` has the known versions by node. */
export function listMixingJobs(known: readonly VersionChange[] = [], versions: ReadonlyMap<string, string>): string[] {
  const running = new Set(versions.values());
  const mixing = known.filter(
    ({ node, was }) => (versions.get(node) ?? was.version) !== was.version && running.has(was.version),
  );
  return [...new Set(mixing.map(({ job }) => job))];
}
