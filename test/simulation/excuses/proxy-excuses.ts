/** What the judge of `--proxies` excuses. */
import type { Catalogue } from "./excuse.ts";

export const PROXY_EXCUSES = {} satisfies Catalogue;
