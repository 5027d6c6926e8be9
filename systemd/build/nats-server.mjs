import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ensureServer, ensureServerFrom } from "./debian-server.mjs";
import { NotReady, say } from "./not-ready.mjs";
import { capture } from "./run.mjs";

export const SERVER = { name: "nats-server", from: "nats-server", inside: "usr/sbin", named: "MUSTER_NATS_SERVER" };

/** Debian's suites with the version that each has at least, best first. Only the first gets fixes from its makers. */
export const SUITES = { forky: "2.15.1", trixie: "2.10.27" };
/** Otherwise every command would wait for a suite that cannot be reached. */
const TRY_AGAIN_MS = 24 * 3_600_000;

/**
 * Path of the best nats-server that this machine has or can download. Searches the same places as
 * controller/rehearsal/find-nats-server.ts.
 */
export async function ensureNatsServer(root) {
  const found = await ensureServer(root, SERVER);
  if (process.env[SERVER.named]) return found;
  for (const [suite, version] of Object.entries(SUITES)) {
    if (!(await isOlder(found, version))) break;
    const fetched = await trySuite(root, suite, version);
    if (fetched) return fetched;
  }
  return found;
}

async function trySuite(root, suite, version) {
  const failure = join(root, `.tools/no-nats-server-from-${suite}`);
  const failedMs = statSync(failure, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (Date.now() - failedMs > TRY_AGAIN_MS) {
    try {
      return await ensureServerFrom(root, SERVER, suite, (program) => isOlder(program, version));
    } catch (error) {
      if (!(error instanceof NotReady)) throw error;
      writeFileSync(failure, `${error.message}\n`);
    }
  }
  say(`nats-server ${version} could not be fetched, so an older one is used. To try again today, delete ${failure}`);
  return null;
}

async function isOlder(program, wanted) {
  const [version] = /\d+\.\d+\.\d+/.exec((await capture(program, ["--version"])).stdout) ?? [];
  return version !== undefined && version.localeCompare(wanted, "en", { numeric: true }) < 0;
}
