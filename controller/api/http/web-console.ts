/** The console of one controller: its links exist before its server, because the API that makes them starts first. */
import { hostname } from "node:os";
import { systemClock } from "../../../shared/clock.ts";
import type { ControllerConfig } from "../../../shared/config/controller.ts";
import { formatEveryAddress, reachedAt } from "../../../shared/grpc/server.ts";
import type { Certificates } from "../../../shared/identity/certificates.ts";
import type { Logger } from "../../../shared/log.ts";
import type { Api } from "../api-server.ts";
import type { ConsoleLink } from "../handlers/member-handler.ts";
import type { OpenLogins } from "../logins/open-logins.ts";
import { type HttpServer, openHttp } from "./http-server.ts";
import { ConsoleAccess } from "./sessions/console-access.ts";
import { describePerson } from "./sessions/signed-text.ts";
import { rehearsalSigner } from "./sessions/signer.ts";

/** Where people on other hosts open it. */
const ANYWHERE = formatEveryAddress(7411);
/** In a rehearsal, which serves plain HTTP. */
const LOOPBACK = "127.0.0.1:0";

export interface WebConsole {
  readonly link: ConsoleLink;
  /** Null if the port cannot be had: a controller must lead all the same. */
  open(api: Api, log: Logger, signal: AbortSignal): Promise<HttpServer | null>;
}

/** Null where it is off: plain HTTP would let every user of the host read sessions. `ways`: null in a rehearsal. */
export function webConsole(
  { http, name, state, rehearsal }: ControllerConfig,
  certificates: Certificates | undefined,
  ways: OpenLogins | null,
): WebConsole | null {
  if (!http || !(certificates || rehearsal)) return null;
  const { signer = rehearsalSigner(state), logins, authenticate, singleSignOn } = ways ?? {};
  const access = new ConsoleAccess({ signer, state, clock: systemClock, logins });
  const listen = http.listen ?? (certificates ? ANYWHERE : LOOPBACK);
  const scheme = certificates ? "https" : "http";
  const urlAt = (port: number) =>
    http.url?.replace(/\/$/, "") ??
    `${scheme}://${reachedAt(`${listen.slice(0, listen.lastIndexOf(":"))}:${port}`, hostname())}`;
  let url = urlAt(Number(listen.slice(listen.lastIndexOf(":") + 1)));
  return {
    link: (caller, who) => {
      const { secret, untilMs } = access.link(describePerson(caller, who));
      return { link: `${url}/#link=${secret}`, untilMs };
    },
    open: async (api, log, signal) => {
      try {
        const browserCertificate = http.tls;
        const server = await openHttp({
          ...{ listen, certificates, browserCertificate, urlAt, api, access, name, log, signal },
          ...{ authenticate, singleSignOn },
          isRehearsal: rehearsal !== undefined,
        });
        url = server.url;
        return server;
      } catch (err) {
        log.error({ err, listen }, "cannot serve the HTTP API; everything else continues");
        return null;
      }
    },
  };
}
