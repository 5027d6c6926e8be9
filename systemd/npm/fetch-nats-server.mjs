/** Prints the path of a nats-server for the rehearsals of an npm installation: the tarball's if it runs here, else one that apt downloads. */
import { fileURLToPath } from "node:url";
import { ensureServer, ensureServerFrom } from "../build/debian-server.mjs";
import { SERVER, SUITES } from "../build/nats-server.mjs";
import { capture } from "../build/run.mjs";
import { makeCacheFolder } from "./cache-folder.mjs";

const PACKED = fileURLToPath(new URL("../../.tools/usr/sbin/nats-server", import.meta.url));

try {
  console.log((await capture(PACKED, ["--version"])).code === 0 ? PACKED : await downloadServer(makeCacheFolder()));
} catch (error) {
  console.error(error.message.split(" Do one of these")[0]);
  process.exitCode = 1;
}

/** A suite needs neither root nor current package lists; the last way also works on Ubuntu. */
async function downloadServer(cache) {
  for (const suite of Object.keys(SUITES)) {
    const fetched = await ensureServerFrom(cache, SERVER, suite, () => false).catch(() => null);
    if (fetched) return fetched;
  }
  return await ensureServer(cache, SERVER);
}
