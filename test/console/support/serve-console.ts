/** The real API and console in front of an in-memory orchestrator: no daemon, no journal. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openApi } from "../../../controller/api/api-server.ts";
import { openHttp } from "../../../controller/api/http/http-server.ts";
import { ConsoleAccess } from "../../../controller/api/http/sessions/console-access.ts";
import { rehearsalSigner } from "../../../controller/api/http/sessions/signer.ts";
import type { OrchestratorApi } from "../../../controller/api/orchestrator-api.ts";
import { systemClock } from "../../../shared/clock.ts";
import { silentLogger } from "../../../shared/log.ts";
import { temporarySocket } from "../../support/temporary-socket.ts";

export interface ServedConsole extends AsyncDisposable {
  /** Logs in once, at this page. */
  link(path: string, who?: string): string;
}

export async function serveConsole(office: OrchestratorApi, isRehearsal = false): Promise<ServedConsole> {
  const state = mkdtempSync(join(tmpdir(), "muster-test-"));
  const stop = new AbortController();
  const shared = { log: silentLogger(), signal: stop.signal };
  const api = await openApi({ ...shared, listen: temporarySocket(), fleet: null, natsServers: [] });
  api.begin(office);
  const access = new ConsoleAccess({ signer: rehearsalSigner(state), state, clock: systemClock });
  const http = await openHttp({
    ...{ listen: "127.0.0.1:0", certificates: undefined, browserCertificate: undefined, api, access },
    ...{ urlAt: (port) => `http://127.0.0.1:${port}`, name: "ctl-1", isRehearsal, ...shared },
  });
  http.begin(office, () => null);
  return {
    link: (path, who = "ann") => `${http.url}${path}#link=${access.link({ who, identity: "", key: "" }).secret}`,
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await Promise.all([http.closed, api.closed]);
      rmSync(state, { recursive: true, force: true });
    },
  };
}
