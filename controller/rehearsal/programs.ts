/**
 * Finds a program, or what a rehearsal loads, by its place: the source file in a clone; in an installation, what systemd/bundle.ts has made of it.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { MusterError } from "../../shared/errors.ts";

/** The test suite bundles the programs first and names their folder, so that tests start what hosts run. */
const ROOT = process.env.MUSTER_PROGRAMS ?? fileURLToPath(new URL("../..", import.meta.url));

/** The definitions that the started programs know already checked. Any others they would have to read and check at each start. */
export const PRODUCTS = join(ROOT, "shared/products");

/** `source`: below the project's root. Null if there is none. */
export function programFile(source: string): string | null {
  // A host with a controller need not have the agent itself.
  const bundled = source.replace(/^agent\//, "controller/rehearsal/agent/").replace(/\.ts$/, ".js");
  return [source, bundled].map((file) => join(ROOT, file)).find((file) => existsSync(file)) ?? null;
}

export function neededProgram(source: string): string {
  const file = programFile(source);
  if (file === null) throw new MusterError("internal", `${source} is missing in this installation of Muster`);
  return file;
}
