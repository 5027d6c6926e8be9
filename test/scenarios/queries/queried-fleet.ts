/** A simulated Ocient with labels, behind the real command line and a real HTTP server. */
import { onTestFinished } from "vitest";
import { openHttp } from "../../../controller/api/http/http-server.ts";
import { ConsoleAccess } from "../../../controller/api/http/sessions/console-access.ts";
import { rehearsalSigner } from "../../../controller/api/http/sessions/signer.ts";
import { systemClock } from "../../../shared/clock.ts";
import { silentLogger } from "../../../shared/log.ts";
import { Fleet } from "../../simulation/cases/fleet.ts";
import { TABLES } from "../../simulation/choices/rows.ts";
import { ask, cookieOf } from "../../support/http-client.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";
import { openCli } from "../drain/virtual-cli.ts";

export const FILE = `${TABLES.ocient.text}labels: { env: prod, site: a }\n`;

export async function openQueriedFleet() {
  const fleet = new Fleet(TABLES.ocient.definition, FILE, TABLES.ocient.build, true);
  const cli = await openCli(fleet);
  await fleet.plan("stop");
  return { ...cli, fleet };
}

export async function serveHttp({ session }: Awaited<ReturnType<typeof openQueriedFleet>>) {
  const [state, stop] = [createTemporaryFolder(), new AbortController()];
  const access = new ConsoleAccess({ signer: rehearsalSigner(state), state, clock: systemClock });
  const calls = {
    admit: () => {},
    call: session.call,
    watch: (method: never, request: never, _: unknown, signal: AbortSignal) => session.watch(method, request, signal),
  };
  const http = await openHttp({
    ...{ listen: "127.0.0.1:0", certificates: undefined, browserCertificate: undefined, access },
    api: { calls, rightsOf: () => ({ role: "admin", clusters: null }) } as never,
    ...{ urlAt: (port) => `http://127.0.0.1:${port}`, name: "ctl", log: silentLogger(), signal: stop.signal },
  });
  onTestFinished(async () => {
    stop.abort();
    await http.closed;
  });
  const { url } = http;
  const link = access.link({ who: "ann", identity: "", key: "" }).secret;
  const cookie = cookieOf(await ask(`${url}/v1/session`, { method: "POST", headers: { origin: url }, body: { link } }));
  return (path: string, init: RequestInit = {}) =>
    fetch(url + path, { ...init, headers: { origin: url, cookie, ...init.headers } });
}
