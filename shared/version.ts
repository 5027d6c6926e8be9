import { readFileSync } from "node:fs";

const { version, gitHead } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")) as {
  version: string;
  /** The commit, added when Muster is bundled. */
  gitHead?: string;
};

/** Muster's version, from package.json. */
export const VERSION: string = version;

/** Tells builds of one version apart: 0.1.0+0d4bce8, or 0.1.0+source where the sources run as they are. */
export const BUILD: string = `${version}+${gitHead?.replace(/^([0-9a-f]{7})[0-9a-f]*/, "$1") || "source"}`;

/** The oldest minor version whose programs work with this one. Stored data of every release is still read. */
export const OLDEST_SUPPORTED = "0.6";

/** False for a test or a build without a version: nothing is known against it. */
export const isOutdated = (version: string): boolean =>
  /^\d+\.\d+\./.test(version) && version.localeCompare(OLDEST_SUPPORTED, "en", { numeric: true }) < 0;
