/**
 * Serves the HTTP API and the web console. It allows nothing that gRPC does not: every answer comes from a call of the Fleet service.
 */

import type { Authentication } from "../../../shared/grpc/admission.ts";
import type { Certificates } from "../../../shared/identity/certificates.ts";
import type { Logger } from "../../../shared/log.ts";
import type { Api } from "../api-server.ts";
import type { SingleSignOn } from "../logins/single-sign-on.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { answerRequest } from "./answer-request.ts";
import { type BrowserCertificate, HttpConnections, type OpenServer, openServer } from "./connections/open-server.ts";
import { type Pages, pagesFolder, readPages } from "./pages.ts";
import { type Leading, sessionRoutes } from "./routes/session-routes.ts";
import { signOnRoutes } from "./routes/sign-on-routes.ts";
import { ROUTES } from "./routes/table.ts";
import { watchRoutes } from "./routes/watch-routes.ts";
import type { ConsoleAccess } from "./sessions/console-access.ts";
import { siteOf } from "./site.ts";
import { StreamCount } from "./streams/event-stream.ts";

export interface HttpOptions {
  /** ADDRESS:PORT, where port 0 picks a free one. */
  readonly listen: string;
  /** Undefined in a rehearsal, which serves plain HTTP on loopback. */
  readonly certificates: Certificates | undefined;
  readonly browserCertificate: BrowserCertificate | undefined;
  /** The address at which people open it, given the port. */
  readonly urlAt: (port: number) => string;
  readonly api: Pick<Api, "calls" | "rightsOf">;
  readonly access: ConsoleAccess;
  /** Left out where bearer tokens do not count. */
  readonly authenticate?: Authentication | undefined;
  readonly singleSignOn?: SingleSignOn | undefined;
  /** This controller's name. */
  readonly name: string;
  /** Marks every page of the console. */
  readonly isRehearsal?: boolean;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

export interface HttpServer {
  /** As a browser opens it, without a slash at its end. */
  readonly url: string;
  /** Resolves when the server has stopped. */
  readonly closed: Promise<void>;
  /** From now on it knows who leads. `leader`: the address of the leader's HTTP API, if another controller leads and is known. */
  begin(orchestrator: OrchestratorApi, leader: () => string | null): void;
}

/** Throws errors of binding. */
export async function openHttp(options: HttpOptions): Promise<HttpServer> {
  const { certificates, urlAt, api, access, name, log, signal } = options;
  let begun: { readonly orchestrator: OrchestratorApi; readonly leader: () => string | null } | null = null;
  const connections = new HttpConnections();
  const { server, port } = await openServer({
    ...options,
    answer: (request, response) => void answerRequest(answering, request, response),
  });
  connections.follow(server);
  const url = urlAt(port);
  const site = siteOf(url, port);
  const leading = (): Leading => {
    const leads = begun?.orchestrator.leading().leads ?? false;
    return { controller: name, leads, leader: leads ? "" : (begun?.leader() ?? "") };
  };
  const ofSessions = { access, url, cookie: site.setCookie, leading, rightsOf: api.rightsOf };
  const sessions = [...sessionRoutes(ofSessions), ...signOnRoutes(ofSessions, options.singleSignOn)];
  const watching = watchRoutes({ leading, certificates, orchestrator: () => begun?.orchestrator ?? null });
  let pages: Pages | null = null;
  const answering = {
    ...{ site, access, log, connections, stopping: signal, calls: api.calls, streams: new StreamCount() },
    authenticate: options.authenticate,
    routes: [...ROUTES, ...sessions, ...watching],
    leader: () => leading().leader || null,
    pages: () => {
      pages ??= readPages(pagesFolder(), options.isRehearsal);
      return pages;
    },
  };
  log.info({ url }, "serves the HTTP API");
  return {
    url,
    closed: closedAfter(server, connections, signal),
    begin: (orchestrator, leader) => {
      begun = { orchestrator, leader };
    },
  };
}

/** Streams end by the same signal. Browsers keep idle connections, which would never end. */
const GRACE_MS = 500;

function closedAfter(server: OpenServer, connections: HttpConnections, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const stop = () => {
      const force = setTimeout(() => connections.closeAll(), GRACE_MS);
      server.close(() => {
        clearTimeout(force);
        resolve();
      });
    };
    if (signal.aborted) stop();
    else signal.addEventListener("abort", stop, { once: true });
  });
}
