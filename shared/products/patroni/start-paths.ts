/** The files and folders that a member's next start uses. */
import { dirname } from "node:path";
import type { InspectedHost } from "../../inspection/inspection.ts";

/** Absolute paths. An empty one stands for a setting that is not set. */
export interface StartPaths {
  /** These must exist: neither Patroni nor PostgreSQL creates them. */
  readonly reads: string[];
  /** One of these may be missing if its parent is writable. */
  readonly writes: string[];
  /** Those of `writes` that Patroni creates at each start, together with their parents. */
  readonly creates: string[];
  readonly certificates: string[];
  /** The pg_hba.conf, unless Patroni will replace it. */
  readonly hba: string[];
  /** The same file, if it has not changed since the last start of PostgreSQL. */
  readonly hbaAtStart: string[];
}

export function requireFolder(paths: StartPaths, folder: string): void {
  paths.reads.push(folder);
  paths.writes.push(folder);
}

/** Patroni creates a folder together with its parents, so only the first missing one needs a writable parent. */
export async function addCreatedFolder(host: InspectedHost, paths: StartPaths, folder: string): Promise<void> {
  const parent = dirname(folder);
  const isParentMissing = parent !== folder && (await host.stat(parent).catch(() => "out of reach")) === null;
  if (isParentMissing) return addCreatedFolder(host, paths, parent);
  paths.writes.push(folder);
  paths.creates.push(folder);
}
