/** What the judge of `--reboots` excuses. */
import type { Catalogue } from "./excuse.ts";

export const REBOOT_EXCUSES = {} satisfies Catalogue;
