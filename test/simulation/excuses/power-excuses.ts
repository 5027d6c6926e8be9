/** What the judge of `--power` excuses. */
import type { Catalogue } from "./excuse.ts";

export const POWER_EXCUSES = {} satisfies Catalogue;
