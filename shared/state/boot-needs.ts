/** What a `needs` probe reports about volumes and the next boot, beside its outcome. */
import type { dataFolder } from "../results/kind-results.ts";
import type { Result } from "../results/result.ts";

export const BOOT_CHECKS = ["mounted-at-boot", "created-at-boot"] as const;
export type BootCheck = (typeof BOOT_CHECKS)[number];

export interface BootFinding {
  readonly check: BootCheck;
  /** False: the agent cannot tell whether the boot brings the path back. */
  readonly known: boolean;
  readonly says: string;
}

export type DataFolder = Result<typeof dataFolder>;

export interface BootNeeds {
  /** Empty if the next boot brings every path back. */
  readonly boot: readonly BootFinding[];
  readonly data?: DataFolder;
}
