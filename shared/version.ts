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
