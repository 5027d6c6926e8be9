/** What a `needs` probe reports about volumes and the next boot, beside its outcome. */

export const BOOT_CHECKS = ["mounted-at-boot", "created-at-boot"] as const;
export type BootCheck = (typeof BOOT_CHECKS)[number];

export interface BootFinding {
  readonly check: BootCheck;
  /** False: the agent cannot tell whether the boot brings the path back. */
  readonly known: boolean;
  readonly says: string;
}

export interface DataFolder {
  readonly path: string;
  /** The folder has an entry other than lost+found and hidden ones. */
  readonly present: boolean;
  /** The mount point of its file system. */
  readonly volume: string;
  readonly inMemory: boolean;
  /** The folder is empty because the node's unit mounts its volume only when it starts. */
  readonly mountedByStart: boolean;
}

export interface BootNeeds {
  /** Empty if the next boot brings every path back. Older agents leave it out. */
  readonly boot?: readonly BootFinding[];
  readonly data?: DataFolder;
}
