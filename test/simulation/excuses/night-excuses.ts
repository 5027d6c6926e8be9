/** What the judge of `--nights` excuses. */
import type { Catalogue } from "./excuse.ts";

export const NIGHT_EXCUSES = {} satisfies Catalogue;
