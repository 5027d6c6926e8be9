/**
 * Answers one request: finds its route, checks where it comes from and who asks, reads it, and writes the answer. Every error leaves as a problem
 * document.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { TLSSocket } from "node:tls";
import { MusterError } from "../../../shared/errors.ts";
import { type Authentication, readBearerToken } from "../../../shared/grpc/admission.ts";
import { callerWith, nameOf } from "../../../shared/identity/caller.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { Logger } from "../../../shared/log.ts";
import { escapeControls } from "../../../shared/text.ts";
import type { LocalCalls } from "../local-calls.ts";
import type { HttpConnections } from "./connections/open-server.ts";
import type { Pages } from "./pages.ts";
import { HttpError, problemOf } from "./problem.ts";
import { findRoute, readInput } from "./read-input.ts";
import type { RequestContext, Route } from "./routes/route.ts";
import type { Asker, ConsoleAccess } from "./sessions/console-access.ts";
import type { Person } from "./sessions/signed-text.ts";
import { readCookie, type Site } from "./site.ts";
import { EventStream, type StreamCount } from "./streams/event-stream.ts";

export interface Answering {
  readonly site: Site;
  readonly access: ConsoleAccess;
  readonly authenticate: Authentication | undefined;
  readonly calls: LocalCalls;
  readonly routes: readonly Route[];
  readonly pages: () => Pages;
  readonly streams: StreamCount;
  readonly connections: HttpConnections;
  /** Address of the leader's HTTP API, if another controller leads and is known. */
  readonly leader: () => string | null;
  readonly log: Logger;
  /** Aborts when the server stops. */
  readonly stopping: AbortSignal;
}

const STRANGER: ProvedAsker = { caller: { is: "stranger" }, who: "", person: null };

const HEADERS: Readonly<Record<string, string>> = {
  "cache-control": "no-store",
  "content-security-policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; font-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  "x-frame-options": "DENY",
};

/** Never rejects. */
export async function answerRequest(
  server: Answering,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  for (const [name, value] of Object.entries(HEADERS)) response.setHeader(name, value);
  try {
    // Node limits those of HTTP/1.1 only.
    if (request.rawHeaders.reduce((sum, text) => sum + text.length, 0) > LIMITS.httpHeaderBytes)
      throw new HttpError(431, "bad-input", `the headers are longer than ${LIMITS.httpHeaderBytes} bytes`);
    // Only the path counts: the address before it is the caller's word.
    const asked = URL.parse(request.url ?? "/", "http://muster.invalid");
    if (!asked) throw new HttpError(400, "bad-input", "the request names no path");
    const { pathname, searchParams } = asked;
    if (`${pathname}/`.startsWith("/v1/") || server.routes.some(({ path }) => path === pathname))
      await answerRoute(server, request, response, pathname, searchParams);
    else answerPage(server, request, response, pathname);
  } catch (error) {
    answerError(server, request, response, error);
  }
}

async function answerRoute(
  server: Answering,
  request: IncomingMessage,
  response: ServerResponse,
  path: string,
  query: URLSearchParams,
): Promise<void> {
  // A health check must not fail because of a token that it does not need.
  const isOpen = server.routes.some((one) => one.open && one.path === path && one.method === request.method);
  const asker = await whoAsks(request, isOpen ? { ...server, authenticate: undefined } : server);
  server.site.check(request, asker?.person != null);
  // Nothing would tell a stream that its caller has left while the token was verified.
  if (request.socket.destroyed || (request as { stream?: { destroyed: boolean } }).stream?.destroyed) return;
  if (asker) server.connections.proved(request, response);
  const found = findRoute(server.routes, request.method ?? "", path);
  const { route } = found;
  if (!asker && !route.open) throw new MusterError("no-session", "nobody is logged in here");
  const gone = new AbortController();
  response.once("close", () => gone.abort("the caller is gone"));
  const context: RequestContext = {
    ...(asker ?? STRANGER),
    calls: server.calls,
    signal: AbortSignal.any([gone.signal, server.stopping]),
    header: (name) => String(request.headers[name] ?? ""),
  };
  const input = await readInput(found, query, request);
  if (route.answer.is === "stream") {
    const { caller, who } = context;
    using _ = server.streams.open("key" in caller ? caller.key : who);
    const to = new EventStream(response, /x-ndjson/.test(context.header("accept")) ? "ndjson" : "sse");
    // HEAD asks for no events. Over HTTP/2 nothing would say that its caller is gone.
    if (request.method !== "HEAD") await route.answer.stream(input, context, to);
    to.end();
    return;
  }
  const { status, body, headers = {} } = await route.answer.reply(input, context);
  const text = typeof body === "string" ? body : writeJson(body);
  if (text.length > LIMITS.responseBytes)
    throw new MusterError(
      "bad-input",
      `the answer is longer than ${LIMITS.responseBytes} bytes; ask for fewer clusters`,
    );
  response.writeHead(status, { "content-type": "application/json", ...headers });
  response.end(text);
}

function answerPage(
  { pages, site }: Answering,
  request: IncomingMessage,
  response: ServerResponse,
  path: string,
): void {
  site.check(request, false);
  const file = pages()(path);
  if (!file) throw new HttpError(404, "not-found", `there is no ${path.slice(0, 200)}`);
  if (request.method !== "GET" && request.method !== "HEAD")
    throw new HttpError(405, "bad-input", "a page can only be read", { allow: "GET, HEAD" });
  const packed = /\bgzip\b/.test(String(request.headers["accept-encoding"] ?? ""));
  response.writeHead(200, {
    "content-type": file.type,
    "cache-control": file.lasting ? "private, max-age=31536000, immutable" : "no-cache",
    vary: "accept-encoding",
    ...(packed ? { "content-encoding": "gzip" } : {}),
  });
  response.end(packed ? file.gzipped : file.bytes);
}

function answerError(
  { leader, log }: Answering,
  request: IncomingMessage,
  response: ServerResponse,
  error: unknown,
): void {
  if (response.destroyed || response.writableEnded) return;
  if (!(error instanceof MusterError) || error.code === "internal")
    log.error({ err: error, method: request.method, url: request.url?.split("?")[0]?.slice(0, 200) }, "request failed");
  const problem = problemOf(error, leader());
  // A stream that has begun: its reader connects again, and learns then what is wrong.
  if (response.headersSent) return void response.end();
  const headers = error instanceof HttpError ? error.headers : {};
  response.writeHead(problem.status, { ...headers, "content-type": "application/problem+json" });
  response.end(writeJson(problem));
}

/** It may go straight to a terminal. */
const writeJson = (value: unknown): string => `${escapeControls(JSON.stringify(value))}\n`;

/** `person`: of a session. Null for a certificate or a token. */
interface ProvedAsker extends Asker {
  readonly person: Person | null;
}

/**
 * Who makes a request: by a client certificate or a bearer token, as over gRPC, or by the session in a cookie.
 * Null: nobody has proved who they are. Throws MusterError for a token that does not count.
 */
async function whoAsks(
  request: IncomingMessage,
  { access, site, authenticate }: Answering,
): Promise<ProvedAsker | null> {
  const socket = request.socket as Partial<TLSSocket>;
  // Only a certificate that the fleet's authority has signed says anything.
  const caller = callerWith(socket.authorized ? socket.getPeerCertificate?.() : undefined);
  if (caller.is === "certified") return { caller, who: caller.identity.name, person: null };
  // A proxy in front of the console may add a token of its own to a browser's request.
  const session = access.read(readCookie(request.headers.cookie ?? "", site.cookie));
  const token = readBearerToken(request.headers.authorization ?? "");
  if (session || !token || !authenticate) return session;
  const bearer = await authenticate(token);
  return { caller: bearer, who: nameOf(bearer) ?? "", person: null };
}
