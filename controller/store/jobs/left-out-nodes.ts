/** Tells from the digests of a job whether a node that it leaves out has started since. Pure. */
import type { Job } from "./job.ts";

/** The digest of a running node whose boot is not known. */
export const RUNNING = "running";

/**
 * Whether a node has started between two digests. A digest is the boot id of a running node's host, and undefined for a node that is down.
 * A node counts as running for a while after its host has lost power, so another boot also shows that it was down.
 */
export const hasStartedSince = (before: string | undefined, now: string | undefined): boolean =>
  now !== undefined && now !== before && before !== RUNNING;

export const nameLeftOutKey = (cluster: string, node: string): string => `${cluster}/${node}`;

/** The left-out nodes that a pause has found running, and that were down when the job was asked for. */
export const listLeftOutStartedSince = ({ clusters, options, digests, firstDigests }: Job): string[] =>
  options.without.filter((node) =>
    clusters
      .map((name) => nameLeftOutKey(name, node))
      .some((key) => firstDigests && hasStartedSince(firstDigests[key], digests?.[key])),
  );
